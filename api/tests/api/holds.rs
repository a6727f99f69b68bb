//! A server with its own payments holds tickets, and then confirms or releases them. The stories have the rules.

use holdfast_events::order_number::order_number;
use holdfast_ledger::storage::tables::Table;
use holdfast_testkit::client::{Client, TestResponse, new_email};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::{Show, all_pages, each, rejected, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

/// Publishes two standing tickets at 40 dollars. The show's client has a key with the scope `sell`.
async fn sold_by_a_server() -> (Show, Client) {
    let mut show = Show::standing(SHARED_URL, 40, 2).await;
    let owner = show.organiser.clone();
    show.organiser = show.organiser.key(&["sell"]).await;
    (show, owner)
}

async fn hold(show: &mut Show) -> String {
    show.send("POST", "/issue", json!({"quantity": 2, "hold": true, "externalId": "basket-1"})).await.is(201).id()
}

async fn confirm(show: &mut Show, order: &str) -> TestResponse {
    show.send("POST", "/issue", json!({"orderId": order, "method": "external"})).await
}

#[tokio::test(start_paused = true)]
async fn a_hold_has_no_codes_until_it_is_confirmed() {
    let (mut show, _) = sold_by_a_server().await;
    let order = hold(&mut show).await;
    let found = show.send("GET", "/orders?q=basket-1", Value::Null).await.is(200).body;
    let facts = ["id", "status", "hold", "externalId", "total"].map(|member| &found[0][member]);
    assert_eq!(json!(facts), json!([order, "created", true, "basket-1", 80]));
    assert_eq!(show.send("GET", "/orders", Value::Null).await.is(200).body, json!([]), "the list has only sales");
    let tickets = format!("/orders/{order}/tickets");
    rejected(&show.send("GET", &tickets, Value::Null).await, 409, "order_not_issued", None);

    let (mut retrying, email) = (show.organiser.with("idempotency-key", "paid-1"), new_email());
    let body = json!({"orderId": order, "method": "external", "externalId": "invoice-7", "email": email});
    let sold = retrying.post(&show.path("/issue"), body.clone()).await.is(200).body;
    assert_eq!(json!([sold["status"], sold["method"], sold["email"]]), json!(["complete", "external", email]));
    assert_eq!(retrying.post(&show.path("/issue"), body).await.is(200).header("idempotency-replayed"), "true");
    assert_eq!(show.send("GET", &tickets, Value::Null).await.is(200).body.as_array().unwrap().len(), 2);
    assert_eq!(show.send("GET", "/orders?q=invoice-7", Value::Null).await.is(200).body[0]["id"], order);
    assert_eq!(show.send("GET", "/orders?q=basket-1", Value::Null).await.is(200).body, json!([]));
    let till = &show.send("GET", "/box-office", Value::Null).await.is(200).body["byMethod"][0];
    assert_eq!(json!([till["method"], till["taken"]]), json!(["external", 80]));
    rejected(&show.organiser.delete(&format!("/api/orders/{order}")).await, 409, "order_complete", None);
}

#[tokio::test(start_paused = true)]
async fn only_staff_with_the_scope_sell_extend_or_release_a_hold() {
    let (mut show, mut owner) = sold_by_a_server().await;
    let order = hold(&mut show).await;
    let path = format!("/api/orders/{order}");
    let extend = format!("{path}/extend");
    rejected(&owner.key(&["buy"]).await.send("POST", &extend, None).await, 403, "scope_missing", None);
    rejected(&Client::new().await.send("POST", &extend, None).await, 401, "not_owner", None);
    show.organiser.send("POST", &extend, None).await.is(200);
    rejected(&owner.key(&["buy"]).await.delete(&path).await, 403, "scope_missing", None);
    rejected(&Client::new().await.delete(&path).await, 401, "not_owner", None);
    show.organiser.delete(&path).await.is(204);
    show.organiser.delete(&path).await.is(204);
    rejected(&confirm(&mut show, &order).await, 409, "order_cancelled", None);
    assert_eq!(show.stock().await, [2, 0, 0]);

    let own = owner.order(&Client::new().await.ticket("20").await).await;
    rejected(&show.organiser.delete(&format!("/api/orders/{own}")).await, 403, "scope_missing", None);
    rejected(
        &show.organiser.send("POST", &format!("/api/orders/{own}/extend"), None).await,
        403,
        "scope_missing",
        None,
    );
}

#[tokio::test(start_paused = true)]
async fn a_late_confirmation_gets_409_if_a_buyer_was_faster() {
    let (mut show, _) = sold_by_a_server().await;
    let late = hold(&mut show).await;
    clock::advance(clock::LOCK).await;
    let mut buyer = Client::new().await;
    buyer.until(&show.path(""), |show| show.body["free"] == 2).await;
    let faster = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    rejected(&confirm(&mut show, &late).await, 409, "order_expired", None);
    assert_eq!(confirm(&mut show, &faster).await.is(200).body["total"], 40, "a buyer's own order is confirmed too");
    assert_eq!(show.stock().await, [1, 0, 1]);
}

#[tokio::test(start_paused = true)]
async fn a_request_is_one_step() {
    let (mut show, _) = sold_by_a_server().await;
    let order = hold(&mut show).await;
    for (body, field) in [
        (json!({"quantity": 1}), "method"),
        (json!({"quantity": 1, "hold": true, "method": "cash"}), "hold"),
        (json!({"quantity": 1, "hold": true, "externalId": "x".repeat(101)}), "externalId"),
        (json!({"quantity": 1, "hold": true, "replace": true}), "replace"),
        (json!({"orderId": order, "method": "cash", "externalId": "basket-1", "replace": true}), "replace"),
        (json!({"orderId": order}), "method"),
        (json!({"orderId": order, "method": "complimentary"}), "method"),
        (json!({"orderId": order, "method": "cash", "quantity": 1}), "orderId"),
    ] {
        assert_eq!(show.send("POST", "/issue", body).await.is(400).body["errors"][0]["field"], field);
    }
}

#[tokio::test(start_paused = true)]
async fn a_group_gets_the_fewest_rows_between_the_same_aisles() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 40})).await;
    let rows = [("A", 4), ("B", 7), ("C", 7)].map(|(row, seats)| segment(&stalls, "Front", row, seats));
    show.send("POST", "/seats", json!({"segments": rows})).await.is(200);
    let mut seats = async |quantity: u32| {
        show.send("GET", &format!("/box-office/seats?categoryId={stalls}&quantity={quantity}"), Value::Null).await
    };
    assert_eq!(each(&seats(4).await.is(200).body, "row"), ["A"]);
    let group = seats(12).await.is(200).body;
    assert_eq!(json!([each(&group, "row"), group[1]["seats"]]), json!([["B", "C"], ["1", "2", "3", "4", "5"]]));
    rejected(&seats(19).await, 409, "no_adjacent_seats", None);
    let unknown = format!("/box-office/seats?categoryId={}&quantity=2", show.id);
    rejected(&show.send("GET", &unknown, Value::Null).await, 404, "category_not_found", None);
}

#[tokio::test(start_paused = true)]
async fn a_reference_is_found_although_it_is_another_orders_number() {
    let mut show = Show::standing(SHARED_URL, 40, 9).await;
    let (older, numbered) = (hold(&mut show).await, hold(&mut show).await);
    let number = order_number(&numbered);
    let paid = json!({"orderId": older, "method": "external", "externalId": number, "email": "fan1975@example.com"});
    show.send("POST", "/issue", paid).await.is(200);
    let newer = show.send("POST", "/issue", json!({"quantity": 1, "hold": true, "externalId": number})).await.id();
    for limit in 1..=3 {
        let found = async |query: &str| {
            json!(each(&all_pages(&show.organiser, &show.path(&format!("/orders?limit={limit}&{query}"))).await, "id"))
        };
        assert_eq!(found(&format!("q={number}")).await, json!([newer, numbered, older]));
        assert_eq!(found(&format!("externalId={number}")).await, json!([newer, older]));
        for other in ["externalId=1975", "externalId=basket", "externalId="] {
            assert_eq!(found(other).await, json!([]));
        }
    }
    rejected(&show.send("GET", "/orders?externalId=1&q=1", Value::Null).await, 400, "ambiguous", Some("externalId"));
}

#[tokio::test(start_paused = true)]
async fn a_server_names_its_customers_language_and_a_counter_does_not() {
    let mut show = Show::standing(SHARED_URL, 40, 9).await;
    let server = show.organiser.key(&["sell"]).await;
    let issue = async |client: &Client, language: &str, body: Value| {
        client.with("content-language", language).post(&show.path("/issue"), body).await
    };
    let held = issue(&server, "de", json!({"quantity": 1, "hold": true})).await.is(201);
    assert_eq!(held.body["language"], "de");
    assert_eq!(issue(&server, "es", json!({"orderId": held.id(), "method": "cash"})).await.body["language"], "es");
    for (client, named, language) in [(&server, "de", Some("de")), (&server, "xx", None), (&show.organiser, "de", None)]
    {
        let sold = issue(client, named, json!({"quantity": 1, "method": "cash"})).await.is(201);
        assert_eq!(sold.body["language"].as_str(), language);
    }
}

#[tokio::test(start_paused = true)]
async fn a_server_corrects_a_name_and_finds_its_reference_in_the_books() {
    let (mut show, mut owner) = sold_by_a_server().await;
    let order = hold(&mut show).await;
    confirm(&mut show, &order).await.is(200);
    let path = format!("/api/orders/{order}/name");
    for name in [json!("Ada"), Value::Null] {
        show.organiser.put(&path, json!({"name": name})).await.is(204);
        assert_eq!(show.send("GET", &format!("/orders/{order}"), Value::Null).await.is(200).body["name"], name);
    }
    for mut other in [owner.key(&["buy"]).await, Client::new().await.key(&["sell"]).await] {
        rejected(&other.put(&path, json!({"name": "Eve"})).await, 403, "not_owner", None);
    }
    assert_eq!(owner.get("/api/sales/bookings").await.is(200).body[0]["externalId"], "basket-1");
}

#[tokio::test(start_paused = true)]
async fn a_hold_and_its_confirmation_read_their_show_a_few_times() {
    let world = World::fresh().await;
    let mut show = Show::standing(&world.url, 40, 2).await;
    show.organiser = show.organiser.key(&["sell"]).await;
    let before = world.rows_read_from(Table::Shows);
    let order = hold(&mut show).await;
    confirm(&mut show, &order).await.is(200);
    let read = world.rows_read_from(Table::Shows) - before;
    assert_eq!(read, 7);
}

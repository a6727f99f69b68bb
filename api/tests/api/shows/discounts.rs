//! Discount codes, and the second steps of a discounted order.

use holdfast_ledger::command::Command;
use holdfast_testkit::client::{Client, NO_SUCH_ID};
use holdfast_testkit::refunds::capture;
use holdfast_testkit::shows::{Show, each, rejected, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::box_office::hire;

const DISCOUNTS: &str = "/api/organisers/me/discounts";

/// Publishes a show with standing tickets at $40, and gives its organiser a discount of 25 % with the code `Owl`.
async fn show_with_discount(limit: u32) -> (Show, String) {
    let mut organiser = Client::new().await;
    organiser.put("/api/organisers/me", json!({"name": "Riverside"})).await.is(200);
    let mut show = Show::draft(&organiser, json!({})).await;
    let prices = json!([{"name": "Reduced", "price": 20}]);
    show.category(json!({"name": "Floor", "price": 40, "capacity": 9, "taxRate": "20", "prices": prices})).await;
    show.publish().await;
    let discount = json!({"name": "Friends", "percent": 25, "codes": ["Owl"], "limit": limit});
    let id = organiser.post(DISCOUNTS, discount).await.is(201).id();
    (show, format!("{DISCOUNTS}/{id}"))
}

async fn taken(show: &mut Show, discount: &str) -> Value {
    show.organiser.get(discount).await.is(200).body["codes"][0]["taken"].clone()
}

#[tokio::test(start_paused = true)]
async fn a_discount_is_created_once_and_only_its_organiser_reads_it() {
    let mut organiser = Client::new().await;
    let body = json!({"name": "Speakers", "amount": "12.50", "currency": "EUR", "generate": 30, "limit": 1});
    let mut keyed = organiser.with("idempotency-key", "speakers");
    let created = keyed.post(DISCOUNTS, body.clone()).await.is(201);
    assert_eq!(keyed.post(DISCOUNTS, body).await.is(201).body, created.body);
    assert_eq!((&created.body["amount"], each(&created.body["codes"], "code").len()), (&json!(12.5), 30));
    assert_eq!(organiser.get(DISCOUNTS).await.is(200).body, json!([created.body]));
    let (path, mut other) = (created.header("location"), Client::new().await);
    rejected(&other.get(path).await, 404, "discount_not_found", None);
    rejected(&other.send("PATCH", path, Some(json!({"limit": 9}))).await, 404, "discount_not_found", None);

    let known = created.body["codes"][7]["code"].as_str().unwrap().to_lowercase();
    for (sent, status, code, field) in [
        (json!({"percent": 5, "codes": ["new", known]}), 409, "code_exists", "codes[1]"),
        (json!({"percent": 5, "codes": [" "]}), 400, "invalid", "codes[0]"),
        (json!({"percent": 5, "codes": []}), 400, "invalid", "codes"),
        (json!({"percent": 5, "codes": ["a"], "generate": 1}), 400, "ambiguous", "codes"),
        (json!({"percent": 5, "generate": 1001}), 400, "invalid", "generate"),
        (json!({"percent": 0, "generate": 1}), 400, "invalid", "percent"),
        (json!({"generate": 1}), 400, "required", "percent"),
        (json!({"percent": 5, "generate": 1, "productionId": NO_SUCH_ID}), 404, "production_not_found", "productionId"),
    ] {
        let mut body = sent;
        body["name"] = json!("Crew");
        rejected(&organiser.post(DISCOUNTS, body).await, status, code, Some(field));
    }
    let most =
        json!({"name": "All", "percent": "12,5 %", "codes": Vec::from_iter((0..1000).map(|at| format!("{at:x>40}")))});
    assert_eq!(organiser.post(DISCOUNTS, most).await.is(201).body["percent"], "12.5");
}

#[tokio::test(start_paused = true)]
async fn a_show_and_an_order_have_the_price_before_and_after() {
    let (mut show, discount) = show_with_discount(1).await;
    let mut buyer = Client::new().await;
    let plain = buyer.get(&show.path("")).await.body;
    assert_eq!((&plain["acceptsCodes"], plain.to_string().contains("iscount")), (&json!(true), false));
    let seen = buyer.get(&show.path("?code=OWL")).await.is(200).body;
    assert_eq!(seen["discount"], json!({"name": "Friends", "left": 1}));
    let floor = &seen["categories"][0];
    assert_eq!([&floor["price"], &floor["discountedPrice"], &floor["currentPrice"]["discountedPrice"]], [40, 30, 30]);

    let order = show.order(&buyer, json!({"quantity": 3, "priceNames": ["Reduced"], "code": "owl"})).await.is(201);
    let line = |line: &Value| json!([line["price"], line["priceBefore"], line["discount"]]).to_string();
    let mut lines: Vec<String> = order.body["tickets"].as_array().unwrap().iter().map(line).collect();
    lines.sort();
    assert_eq!(lines, ["[20,null,null]", r#"[30,40,"Friends"]"#, "[40,null,null]"]);
    let seen = buyer.get(&show.path("?code=owl")).await.body;
    assert_eq!(
        (&seen["discount"]["closed"], &seen["categories"][0]["discountedPrice"]),
        (&json!("limit"), &Value::Null)
    );
    let late = show.order(&Client::new().await, json!({"quantity": 1, "code": "owl"})).await;
    rejected(&late, 409, "price_not_available", None);
    rejected(
        &show.organiser.send("PATCH", &discount, Some(json!({"limit": 0}))).await,
        409,
        "limit_too_low",
        Some("limit"),
    );

    buyer.delete(&format!("/api/orders/{}", order.id())).await.is(204);
    assert_eq!(taken(&mut show, &discount).await, 0);
    show.organiser.send("PATCH", &discount, Some(json!({"until": "2020-01-01T00:00:00Z"}))).await.is(200);
    assert_eq!(show.order(&buyer, json!({"quantity": 1, "code": "owl"})).await.is(409).body["reason"], "ended");
    assert_eq!(buyer.get(&show.path("")).await.body["acceptsCodes"], Value::Null);
}

#[tokio::test(start_paused = true)]
async fn receipts_bookings_and_refunds_have_the_price_that_was_paid() {
    let (mut show, discount) = show_with_discount(5).await;
    let mut buyer = Client::new().await;
    let order = show.order(&buyer, json!({"quantity": 1, "code": "owl"})).await.is(201).id();
    capture(&mut buyer, &order).await;
    show.send("POST", &format!("/orders/{order}/refund"), json!({})).await.is(202);
    let documents = buyer.until(&format!("/api/orders/{order}/receipts"), |list| list.body[1].is_object()).await.body;
    let bookings = show.organiser.get("/api/sales/bookings").await.is(200).body;
    for line in [&documents[0], &documents[1], &bookings[0], &bookings[1]].map(|it| &it["lines"][0]) {
        assert_eq!(json!([line["discount"], line["gross"], line["tax"]]), json!(["Friends", 30, 5]));
    }
    assert_eq!(json!([documents[0]["method"], documents[0]["online"]]), json!(["card", true]));
    assert_eq!(taken(&mut show, &discount).await, 0);
}

#[tokio::test(start_paused = true)]
async fn the_box_office_and_holds_take_a_code() {
    let (mut show, discount) = show_with_discount(2).await;
    let wrong = show.send("POST", "/issue", json!({"quantity": 1, "method": "cash", "code": "lark"})).await;
    rejected(&wrong, 409, "price_not_available", None);
    let issue = json!({"quantity": 1, "price": 40, "method": "cash", "code": "owl"});
    assert_eq!(show.send("POST", "/issue", issue).await.is(201).body["total"], 30);
    let hold = show.send("POST", "/issue", json!({"quantity": 2, "hold": true, "code": "owl"})).await.is(201).id();
    let again = show.send("POST", "/issue", json!({"orderId": hold, "method": "external", "code": "owl"})).await;
    rejected(&again, 400, "ambiguous", Some("orderId"));
    assert_eq!(
        show.send("POST", "/issue", json!({"orderId": hold, "method": "external"})).await.is(200).body["total"],
        70
    );
    assert_eq!(taken(&mut show, &discount).await, 2);
}

#[tokio::test(start_paused = true)]
async fn programs_compare_prices_before_the_discount_and_the_public_sees_none() {
    let (mut show, _) = show_with_discount(9).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 60})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 2)]})).await.is(200);
    let seat = show.send("GET", "/seats", Value::Null).await.body[0]["seats"][0]["ticketId"].clone();
    let (mut buyer, mut other) = (Client::new().await, Client::new().await);
    rejected(
        &show.order(&buyer, json!({"quantity": 1, "maxPrice": 30, "code": "owl"})).await,
        409,
        "above_max_price",
        None,
    );
    let at = |price: u32| json!({"tickets": [{"ticketId": seat, "price": price}], "code": "owl"});
    assert_eq!(buyer.post("/api/orders", at(45)).await.is(409).code(), "price_changed");
    assert_eq!(buyer.post("/api/orders", at(60)).await.is(201).body["total"], 45);
    let public = other.get(&format!("/api/tickets/{}", seat.as_str().unwrap())).await.is(200);
    assert_eq!((&public.body["price"], public.text.contains("Friends")), (&json!(60), false));
}

#[tokio::test(start_paused = true)]
async fn a_discount_is_corrected_and_its_tickets_keep_their_price() {
    let (mut show, discount) = show_with_discount(9).await;
    let mut buyer = Client::new().await;
    let one = json!({"quantity": 1, "code": "owl"});
    let first = show.order(&buyer, one.clone()).await.is(201).id();
    for (change, total) in [
        (json!({"name": "Members", "percent": 5}), 38),
        (json!({"amount": 4, "currency": "USD"}), 36),
        (json!({"amount": 3}), 37),
        (json!({"categories": ["Balcony"]}), 40),
    ] {
        show.organiser.send("PATCH", &discount, Some(change)).await.is(200);
        assert_eq!(show.order(&Client::new().await, one.clone()).await.is(201).body["total"], total);
    }
    let kept = buyer.get(&format!("/api/orders/{first}")).await.body;
    assert_eq!(json!([kept["total"], kept["tickets"][0]["discount"]]), json!([30, "Friends"]));
    for (change, status, code, field) in [
        (json!({"percent": 101}), 400, "invalid", "percent"),
        (json!({"percent": 5, "amount": 5}), 400, "ambiguous", "percent"),
        (json!({"currency": "EUR"}), 400, "invalid", "currency"),
        (json!({"productionId": NO_SUCH_ID}), 404, "production_not_found", "productionId"),
    ] {
        rejected(&show.organiser.send("PATCH", &discount, Some(change)).await, status, code, Some(field));
    }
}

#[tokio::test(start_paused = true)]
async fn a_discount_of_a_deleted_draft_is_sent_back_whole() {
    let mut organiser = Client::new().await;
    let draft = Show::draft(&organiser, json!({})).await;
    let production = organiser.get(&draft.path("")).await.body["productionId"].clone();
    let new = json!({
        "name": "Gala", "amount": "2.50", "currency": "EUR", "generate": 1, "productionId": production,
        "categories": ["Floor"],
    });
    let created = organiser.post(DISCOUNTS, new).await.is(201);
    organiser.delete(&draft.path("")).await.is(204);
    let mut whole = created.body.clone();
    whole["limit"] = json!(3);
    let path = created.header("location");
    assert_eq!(organiser.send("PATCH", path, Some(whole.clone())).await.is(200).body, whole);
    whole["amount"] = json!(3);
    organiser.send("PATCH", path, Some(whole)).await.is(200);
}

#[tokio::test(start_paused = true)]
async fn codes_are_added_once_and_one_is_ended() {
    let (mut show, discount) = show_with_discount(9).await;
    let (add, end) = (format!("{discount}/codes"), format!("{discount}/codes/end"));
    let mut keyed = show.organiser.with("idempotency-key", "more");
    let added = keyed.post(&add, json!({"generate": 2})).await.is(200).body;
    assert_eq!(keyed.post(&add, json!({"generate": 2})).await.is(200).body, added);
    rejected(&show.organiser.post(&add, json!({"codes": ["lark", "owl"]})).await, 409, "code_exists", Some("codes[1]"));
    rejected(&show.organiser.post(&end, json!({"codes": ["owl", "lark"]})).await, 400, "invalid", Some("codes[1]"));
    let ended = show.organiser.post(&end, json!({"codes": ["owl"]})).await.is(200).body;
    assert_eq!(json!(each(&ended["codes"], "ended")), json!([true, null, null]));
    let mut buyer = Client::new().await;
    assert_eq!(buyer.get(&show.path("?code=owl")).await.body["discount"]["closed"], "ended");
    let order = json!({"quantity": 1, "code": added["codes"][2]["code"]});
    assert_eq!(show.order(&buyer, order).await.is(201).body["total"], 30);
}

#[tokio::test(start_paused = true)]
async fn a_show_for_a_replacing_order_counts_only_the_tickets_that_stay() {
    let (mut show, _) = show_with_discount(2).await;
    let prices = json!([{"name": "Early", "price": 30, "limit": 2}]);
    let pass = show.category(json!({"name": "Pass", "price": 50, "capacity": 9, "prices": prices})).await;
    let mut buyer = Client::new().await;
    let order = show.order(&buyer, json!({"quantity": 2, "categoryId": pass, "code": "owl"})).await.is(201).id();
    let read = async |client: &mut Client, query: &str| {
        let seen = client.get(&show.path(query)).await.is(200).body;
        json!([seen["discount"]["left"], seen["categories"][1]["currentPrice"]["price"], seen["lowestPrice"]])
    };
    let (replacing, used_up) = ("?code=owl&replace=true", json!([0, 50, 40]));
    assert_eq!(read(&mut buyer, replacing).await, json!([2, 30, 30]));
    assert_eq!(read(&mut buyer, "?code=owl").await, used_up);
    assert_eq!(read(&mut Client::new().await, replacing).await, used_up);
    buyer.post("/api/payments", json!({"orderId": order, "token": "tok_visa"})).await.is(201);
    assert_eq!(read(&mut buyer, replacing).await, used_up);
}

#[tokio::test(start_paused = true)]
async fn only_staff_who_may_list_codes_get_that_of_a_ticket() {
    let (mut show, _) = show_with_discount(9).await;
    let mut buyer = Client::new().await;
    let order = show.order(&buyer, json!({"quantity": 1, "code": "owl"})).await.is(201).id();
    capture(&mut buyer, &order).await;
    assert!(!buyer.get(&format!("/api/orders/{order}")).await.is(200).text.contains("Owl"));
    let (cashier, _) = hire(&mut show, "box_office").await;
    for (mut reader, code) in [(show.organiser.clone(), json!("Owl")), (cashier, Value::Null)] {
        let seen = reader.get(&show.path(&format!("/orders/{order}"))).await.is(200).body;
        assert_eq!(seen["tickets"][0]["discountCode"], code);
        assert_eq!(reader.get(&show.path("/guests")).await.is(200).body[0]["discountCode"], code);
    }
}

#[tokio::test(start_paused = true)]
async fn a_page_of_discounts_ends_after_20000_codes() {
    let world = World::fresh().await;
    let mut organiser = Client::signed_up(&world.url).await;
    let user = organiser.user_id().await.parse().unwrap();
    world.as_system(Command::SetOrganiser { user, approved: true, shows_max: None }).await;
    for number in 0..21 {
        let discount =
            json!({"name": number.to_string(), "percent": 5, "generate": if number == 0 { 1 } else { 1_000 }});
        organiser.post(DISCOUNTS, discount).await.is(201);
    }
    let first = organiser.get(DISCOUNTS).await.is(200);
    assert_eq!(each(&first.body, "name").len(), 20);
    let rest = organiser.get(&format!("{DISCOUNTS}?cursor={}", first.header("x-next-cursor"))).await.is(200);
    assert_eq!(each(&rest.body, "name"), ["0"]);
}

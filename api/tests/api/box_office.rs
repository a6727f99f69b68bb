//! The box office: issuing tickets, its totals, and the orders of a show.

use futures_util::future::join_all;
use holdfast_testkit::client::{Client, PASSWORD, TestResponse, new_email};
use holdfast_testkit::gates::{Gate, tonight};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::refunds::capture;
use holdfast_testkit::shows::{Show, each, rejected, segment};
use serde_json::{Value, json};

/// Publishes a show of tonight with four seats at 40 dollars, or 10 for a child. Returns the seats' ids too.
async fn theatre() -> (Show, Vec<Value>) {
    let mut show = Show::draft(&Client::new().await, json!({"startsAt": tonight(), "ticketsPerBuyerMax": 2})).await;
    let stalls =
        show.category(json!({"name": "Stalls", "price": 40, "prices": [{"name": "Child", "price": 10}]})).await;
    let added = show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 4)]})).await;
    assert!(added.status < 300, "{added:?}");
    show.publish().await;
    let plan = show.send("GET", "/seats", Value::Null).await.is(200).body;
    (show, each(&plan[0]["seats"], "ticketId").into_iter().cloned().collect())
}

async fn issue(show: &mut Show, body: Value) -> TestResponse {
    show.send("POST", "/issue", body).await
}

async fn read(show: &mut Show, rest: &str) -> Value {
    show.send("GET", rest, Value::Null).await.is(200).body
}

/// Returns a new member of the show's staff, and their address.
pub async fn hire(show: &mut Show, role: &str) -> (Client, String) {
    let (mut member, email) = (Client::anonymous(SHARED_URL), new_email());
    member.post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201);
    show.organiser.put("/api/organisers/me", json!({"name": "Town Hall"})).await.is(200);
    let invited = show.organiser.post("/api/organisers/me/staff", json!({"email": email, "role": role})).await.is(201);
    member.post("/api/organisers/staff/accept", json!({"token": invited.body["token"]})).await.is(200);
    (member, email)
}

#[tokio::test(start_paused = true)]
async fn retries_and_concurrent_requests_with_one_key_issue_once() {
    let (mut show, _) = theatre().await;
    let (till, path) = (show.organiser.with("idempotency-key", "sale-1"), show.path("/issue"));
    let send = async || till.clone().post(&path, json!({"quantity": 3, "method": "cash", "name": "Ada"})).await;
    let responses = join_all((0..5).map(|_| send())).await;
    let order = send().await.is(201);
    assert_eq!(order.header("idempotency-replayed"), "true");
    assert!(responses.iter().all(|it| it.status == 201 && it.id() == order.id()), "{responses:?}");
    let facts = ["status", "method", "name", "total", "paymentId"].map(|member| &order.body[member]);
    assert_eq!(json!(facts), json!(["complete", "cash", "Ada", 120, null]));
    assert_eq!(show.stock().await, [1, 0, 3]);
}

#[tokio::test(start_paused = true)]
async fn bad_requests_and_seats_that_others_have_issue_nothing() {
    let (mut show, seats) = theatre().await;
    Client::new().await.order(seats[0].as_str().unwrap()).await;
    let locked = issue(&mut show, json!({"ticketIds": [seats[1], seats[0]], "method": "cash"})).await;
    assert_eq!((locked.code(), &locked.body["ticketId"]), ("ticket_reserved", &seats[0]), "{locked:?}");
    for (body, field) in [
        (json!({"quantity": 1, "method": "card"}), "method"),
        (json!({"quantity": 0, "method": "cash"}), "quantity"),
        (json!({"quantity": 1, "ticketIds": [seats[1]], "method": "cash"}), "ticketIds"),
        (json!({"quantity": 1, "method": "cash", "email": "nobody"}), "email"),
        (json!({"quantity": 1, "method": "cash", "name": "x".repeat(101)}), "name"),
    ] {
        assert_eq!(issue(&mut show, body).await.is(400).body["errors"][0]["field"], field);
    }
    let changed = issue(&mut show, json!({"quantity": 1, "price": 35, "method": "cash"})).await;
    assert_eq!(changed.is(409).code(), "counter_price_changed");
    issue(&mut show, json!({"quantity": 4, "method": "cash"})).await.is(409);
    Client::new().await.post(&show.path("/issue"), json!({"quantity": 1, "method": "cash"})).await.is(403);
    assert_eq!(show.stock().await, [3, 1, 0]);
}

#[tokio::test(start_paused = true)]
async fn the_totals_count_each_method_and_member_of_staff_and_only_managers_refund() {
    let (mut show, seats) = theatre().await;
    let (mut till, email) = hire(&mut show, "box_office").await;
    let parts = json!([{"ticketIds": [seats[0]]}, {"ticketIds": [seats[1]], "priceName": "Child", "price": 10}]);
    let order = till.post(&show.path("/issue"), json!({"parts": parts, "method": "cash"})).await.is(201).id();
    issue(&mut show, json!({"quantity": 1, "method": "terminal"})).await.is(201);
    assert_eq!(issue(&mut show, json!({"quantity": 1, "method": "complimentary"})).await.is(201).body["total"], 0);

    let (refund, child) = (format!("/orders/{order}/refund"), json!({"ticketIds": [seats[1]]}));
    till.post(&show.path(&refund), child.clone()).await.is(403);
    let refunded = show.send("POST", &refund, child.clone()).await.is(202).body;
    let facts =
        [&refunded["refunds"][0]["status"], &refunded["refunds"][0]["channel"], &refunded["tickets"][1]["offSale"]];
    assert_eq!(json!(facts), json!(["done", "box_office", true]));
    show.send("POST", &format!("/orders/{order}/relist"), child).await.is(200);
    assert_eq!(show.stock().await, [1, 0, 3]);

    let totals = till.get(&show.path("/box-office")).await.is(200).body;
    let sums = |rows: &Value| json!(["method", "tickets", "taken", "repaid"].map(|member| each(rows, member)));
    let by_method = json!([["complimentary", "cash", "terminal"], [1, 2, 1], [0, 50, 40], [0, 10, 0]]);
    assert_eq!(sums(&totals["byMethod"]), by_method);
    let own = totals["byStaff"].as_array().unwrap().iter().filter(|row| row["staffEmail"] == email);
    assert_eq!(sums(&own.cloned().collect()), json!([["cash"], [2], [50], [0]]));
    assert_eq!(read(&mut show, "/box-office?from=2099-01-01T00:00:00Z").await["byMethod"], json!([]));
}

#[tokio::test(start_paused = true)]
async fn a_cancellation_refunds_cards_and_lists_cash_until_it_is_repaid() {
    let ((mut show, _), mut buyer) = (theatre().await, Client::new().await);
    let by_card = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    capture(&mut buyer, &by_card).await;
    let in_cash = issue(&mut show, json!({"quantity": 2, "method": "cash"})).await.is(201).id();
    show.send("POST", "/cancel", Value::Null).await.is(202);
    buyer.until(&format!("/api/orders/{by_card}"), |order| order.body["refunded"] == 40).await;
    let path = show.path("/orders?repayment=due");
    let due = show.organiser.until(&path, |list| list.body != json!([])).await.body;
    assert_eq!(json!([each(&due, "id"), each(&due[0]["refunds"], "amount")]), json!([[in_cash], [80]]));
    assert!(due[0]["refunded"].is_null(), "{due}");
    for _ in 0..2 {
        let repaid = show.send("POST", &format!("/orders/{in_cash}/repaid"), Value::Null).await.is(200);
        assert_eq!(repaid.body["refunded"], 80);
    }
    assert_eq!(read(&mut show, "/orders?repayment=due").await, json!([]));
    assert_eq!(read(&mut show, "/box-office").await["byMethod"][0]["repaid"], 80);
}

#[tokio::test(start_paused = true)]
async fn staff_and_gates_find_a_buyer_by_name_until_the_account_is_erased() {
    let ((mut show, _), mut buyer) = (theatre().await, Client::new().await);
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    let name = format!("/api/orders/{order}/name");
    show.organiser.put(&name, json!({"name": "Mallory"})).await.is(403);
    buyer.put(&name, json!({"name": " Zoë  O'Brien "})).await.is(204);
    capture(&mut buyer, &order).await;
    issue(&mut show, json!({"quantity": 1, "method": "cash", "name": "Zoe Adams"})).await.is(201);
    let (first, gate) = (read(&mut show, "/orders?q=zoe").await, Gate::of(&show.organiser, &show.id, "North").await);
    assert_eq!(each(&first, "name"), ["Zoe Adams", "Zoë O'Brien"]);
    for search in ["obr+zo", order.as_str(), &first[1]["email"].as_str().unwrap().replace('+', "%2B")] {
        assert_eq!(each(&read(&mut show, &format!("/orders?q={search}")).await, "id"), [order.as_str()], "{search}");
    }
    assert_eq!(each(&gate.get("guests?q=obrien").await.is(200).body, "name"), ["Zoë O'Brien"]);
    assert!(gate.get("door-list").await.is(200).text.contains("O'Brien"));
    buyer.get(&show.path("/orders")).await.is(403);
    let codes = show.send("GET", &format!("/orders/{order}/tickets"), Value::Null).await;
    rejected(&codes, 409, "order_not_issued", None);

    assert!(buyer.send("DELETE", "/api/users/me", Some(json!({ "password": PASSWORD }))).await.status < 300);
    rejected(&show.organiser.put(&name, json!({"name": "Zoë O'Brien"})).await, 404, "user_not_found", None);
    assert_eq!(each(&read(&mut show, "/orders?q=zoe").await, "name"), ["Zoe Adams"]);
    assert!(!gate.get("door-list").await.is(200).text.contains("O'Brien"));
}

#[tokio::test(start_paused = true)]
async fn a_first_address_keeps_a_printed_ticket_valid_and_a_correction_replaces_it() {
    let (mut show, _) = theatre().await;
    let order = issue(&mut show, json!({"quantity": 2, "method": "invoice"})).await.is(201).id();
    let (tickets, address) = (format!("/orders/{order}/tickets"), format!("/orders/{order}/email"));
    let (printed, gate) = (read(&mut show, &tickets).await, Gate::of(&show.organiser, &show.id, "North").await);
    show.send("PUT", &address, json!({"email": new_email()})).await.is(200);
    assert_eq!(gate.verdict(&printed[0], "first").await, "in");
    let email = new_email();
    assert_eq!(show.send("PUT", &address, json!({ "email": email })).await.is(200).body["email"], email);
    assert_eq!(gate.verdict(&printed[1], "second").await, "transferred");
    assert_eq!(gate.verdict(&read(&mut show, &tickets).await[1], "third").await, "in");
    show.send("POST", &format!("/orders/{order}/resend"), Value::Null).await.is(200);
}

#[tokio::test(start_paused = true)]
async fn the_links_of_an_issued_ticket_open_for_the_key_that_has_issued_it() {
    let (mut show, seats) = theatre().await;
    let (mut key, mut stranger) = (show.organiser.key(&["sell"]).await, Client::new().await);
    let order = key.post(&show.path("/issue"), json!({"ticketIds": [seats[0]], "method": "cash"})).await.is(201).id();
    let ticket = key.get(&show.path(&format!("/orders/{order}/tickets"))).await.is(200).body[0].clone();
    let [qr, file] = ["qr", "file"].map(|member| ticket[member].as_str().unwrap());
    assert_eq!(key.get(qr).await.is(200).header("content-type"), "image/svg+xml");
    assert_eq!(key.get(file).await.is(200).text, ticket["token"]);
    stranger.get(qr).await.is(403);

    let seat = seats[1].as_str().unwrap();
    let bought = stranger.order(seat).await;
    stranger.pay(&bought, "tok_visa").await.is(201);
    let of_buyer = key.get(&show.path(&format!("/orders/{bought}/tickets/{seat}.svg"))).await;
    assert_eq!(of_buyer.code(), "order_not_issued");
    key.get(&show.path(&format!("/orders/{order}/tickets/{seat}.svg"))).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn a_line_names_its_category_and_its_price_as_they_were_at_the_lock() {
    let (mut show, seats) = theatre().await;
    let stalls = read(&mut show, "").await["categories"][0]["id"].clone();
    let names = |line: &Value| json!([line["categoryId"], line["categoryName"], line["priceName"]]);
    let mut buyer = Client::new().await;
    let lines = json!([{"ticketId": seats[0], "priceName": "Child"}, {"ticketId": seats[1]}]);
    let locked = buyer.post("/api/orders", json!({"tickets": lines})).await.is(201);
    let wanted = [json!([stalls, "Stalls", "Child"]), json!([stalls, "Stalls", null])];
    assert_eq!([0, 1].map(|at| names(&locked.body["tickets"][at])), wanted);

    buyer.pay(&locked.id(), "tok_visa").await.is(201);
    let renamed = json!({"name": "Front", "price": 40, "prices": []});
    show.send("PUT", &format!("/categories/{}", stalls.as_str().unwrap()), renamed).await.is(200);
    let order = buyer.get(&format!("/api/orders/{}", locked.id())).await.is(200).body;
    let (held, sales) = (buyer.get("/api/users/me/tickets").await.body, show.organiser.get("/api/sales").await.body);
    for lines in [&order["tickets"], &held, &sales] {
        assert_eq!([0, 1].map(|at| names(&lines[at])), wanted);
    }
    let loose = buyer.post("/api/orders", json!({"ticketId": show.organiser.ticket("5").await})).await.is(201);
    assert_eq!(names(&loose.body["ticket"]), json!([null, null, null]));
}

#[tokio::test(start_paused = true)]
async fn an_exchange_moves_the_takings_and_leaves_the_receipt_as_it_was_issued() {
    let (mut show, seats) = theatre().await;
    let (mut clerk, _) = hire(&mut show, "box_office").await;
    let mut later = Show::draft(&show.organiser, json!({"productionId": show.id})).await;
    let floor = later.category(json!({"name": "Floor", "price": 5, "capacity": 1})).await;
    later.publish().await;
    let order = issue(&mut show, json!({"ticketIds": seats[..2], "method": "cash"})).await.is(201).id();
    let (path, receipts) = (show.path(&format!("/orders/{order}/exchange")), format!("/api/orders/{order}/receipts"));
    let receipt = show.organiser.get(&receipts).await.is(200).body[0].clone();
    let mut exchange = async |old: &[Value], to: &Value| clerk.post(&path, json!({"ticketIds": old, "to": to})).await;
    let (taken, best) =
        (json!({"showId": show.id, "ticketIds": [seats[1]]}), json!({"showId": later.id, "categoryId": floor}));
    rejected(&exchange(&seats[..2], &taken).await, 400, "invalid", Some("to.ticketIds"));
    assert_eq!(exchange(&seats[..1], &taken).await.is(409).code(), "ticket_sold");
    assert_eq!(exchange(&seats[..2], &best).await.is(409).code(), "sold_out");
    let new = exchange(&seats[..1], &best).await.is(200).body["tickets"][0].clone();
    assert_eq!(json!([new["showId"], new["price"]]), json!([later.id, 40]));
    assert_eq!(json!([new["categoryId"], new["categoryName"]]), json!([floor, "Floor"]));
    for date in [&mut show, &mut later] {
        assert_eq!(read(date, "/takings").await["totals"][0]["earned"], 40);
    }
    later.send("POST", &format!("/orders/{order}/refund"), json!({})).await.is(202);
    let documents = show.organiser.get(&receipts).await.is(200).body;
    assert_eq!((&documents[0], &documents[1]["lines"][0]["ticketId"]), (&receipt, &new["id"]));
    assert_eq!([show.stock().await, later.stock().await], [[3, 0, 1], [1, 0, 0]]);
}

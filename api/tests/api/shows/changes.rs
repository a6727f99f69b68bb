//! Cancelling and moving a show, and writing to its buyers.

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::Roles;
use holdfast_testkit::client::Client;
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use serde_json::{Value, json};

use super::{START, Show, details, each, rejected};

const LATER: &str = "2099-07-04T02:10:00.000Z";

/// Lets a buyer pay for tickets, and returns the path of the order once its payment is captured.
async fn bought(show: &Show, buyer: &mut Client, quantity: u32) -> String {
    let order = show.order(buyer, json!({ "quantity": quantity })).await.is(201).id();
    let payment = buyer.pay(&order, "tok_visa").await.is(201).id();
    buyer.until(&format!("/api/payments/{payment}"), |payment| payment.body["status"] == "captured").await;
    format!("/api/orders/{order}")
}

async fn codes(holder: &mut Client) -> Vec<Value> {
    each(&holder.get("/api/users/me/tickets").await.is(200).body, "code").into_iter().cloned().collect()
}

async fn is_valid(code: &Value) -> bool {
    let checked = Client::anonymous(SHARED_URL).post("/api/tickets/verify", json!({ "token": code })).await;
    checked.is(200).body["valid"] == true
}

/// Gives the sender's first ticket to a new user, whom it returns.
async fn give_away(sender: &mut Client) -> Client {
    let ticket = sender.get("/api/users/me/tickets").await.body[0]["ticketId"].clone();
    let token = sender.post("/api/transfers", json!({ "ticketIds": [ticket] })).await.is(201).body["token"].clone();
    let mut friend = Client::new().await;
    friend.post("/api/transfers/accept", json!({ "token": token })).await.is(200);
    friend
}

#[tokio::test(start_paused = true)]
async fn a_cancellation_refunds_what_its_dry_run_names() {
    let mut show = Show::standing(SHARED_URL, 20, 9).await;
    let (mut bob, mut carol, mut dave) = (Client::new().await, Client::new().await, Client::new().await);
    let orders =
        [bought(&show, &mut bob, 2).await, bought(&show, &mut bob, 1).await, bought(&show, &mut carol, 1).await];
    let mut friend = give_away(&mut carol).await;
    let unpaid = show.order(&dave, json!({"quantity": 2})).await.is(201).id();
    let held = [codes(&mut bob).await, codes(&mut friend).await].concat();

    let dry_run = show.send("POST", "/cancel", json!({"dryRun": true})).await.is(200).body;
    let ids = orders.each_ref().map(|path| path.trim_start_matches("/api/orders/"));
    let amounts = json!([{"currency": "USD", "amount": 80, "amountMinor": 8_000}]);
    let named = json!({
        "orders": 3, "orderIds": ids, "tickets": 4, "soldTickets": 4, "people": 3, "lockedTickets": 2, "amounts": amounts,
    });
    assert_eq!(dry_run, named);
    assert_eq!(show.send("POST", "/cancel?dryRun=true", Value::Null).await.is(200).body, named);
    rejected(&show.send("POST", "/cancel?dry_run=true", Value::Null).await, 400, "malformed_query", Some("query"));
    rejected(&show.send("POST", "/cancel", json!({"dry": true})).await, 400, "unknown_field", Some("dry"));
    assert!(held.len() == 4 && is_valid(&held[0]).await, "nothing has changed");

    let job = show.send("POST", "/cancel", Value::Null).await.is(202).body;
    for code in &held {
        assert!(!is_valid(code).await);
    }
    assert_eq!(show.send("POST", "/cancel", Value::Null).await.is(202).body["id"], job["id"]);
    let shown = dave.get(&show.path("")).await.is(200).body;
    assert_eq!((&shown["status"], &shown["closed"]), (&json!("cancelled"), &json!("cancelled")));
    rejected(&show.order(&dave, json!({"quantity": 1})).await, 409, "show_cancelled", None);
    rejected(&show.send("POST", "/move", json!({"startsAt": LATER})).await, 409, "show_cancelled", None);
    let path = show.path("/jobs");
    let progress = show.organiser.until(&path, |it| it.body["refunds"][0]["done"]["amountMinor"] == 8_000).await.body;
    assert_eq!((&progress["jobs"][0]["status"], &progress["jobs"][0]["notices"]), (&json!("done"), &json!(3)));
    assert_eq!(dave.get(&format!("/api/orders/{unpaid}")).await.body["status"], "cancelled");
    assert_eq!(carol.get(&orders[2]).await.body["status"], "refunded");
}

#[tokio::test(start_paused = true)]
async fn the_preview_of_a_large_cancellation_has_totals_unless_it_is_to_be_exact() {
    let mut show = Show::standing(SHARED_URL, 20, 99).await;
    let preview = async |show: &mut Show, query| show.send("GET", query, Value::Null).await.is(200).body;
    let amounts = |amount: u32| json!([{"currency": "USD", "amount": amount, "amountMinor": amount * 100}]);
    show.send("POST", "/issue", json!({"quantity": 50, "method": "cash"})).await.is(201);
    assert_eq!(preview(&mut show, "/cancel").await["orders"], 1);
    show.send("POST", "/issue/file", json!({"text": "barcode,name,price\nB0000001,Ada King,7"})).await.is(200);
    let totals =
        json!({"tickets": 51, "soldTickets": 51, "lockedTickets": 0, "amounts": amounts(1_000), "lacksImports": true});
    assert_eq!(preview(&mut show, "/cancel").await, totals);
    let exact = preview(&mut show, "/cancel?exact=true").await;
    assert_eq!((&exact["orders"], &exact["amounts"]), (&json!(2), &amounts(1_007)));
}

#[tokio::test(start_paused = true)]
async fn only_operators_cancel_the_shows_of_others() {
    let (mut ann, mut operator) = (Client::new().await, Client::operator().await);
    let mut reader = Client::with_roles(Roles { operator_read: true, ..Roles::default() }).await;
    let seat = json!({"title": "Seat", "price": 20, "eventName": details()["name"], "startsAt": START});
    let ticket = ann.post("/api/tickets", seat.clone()).await.is(201).body;
    let id = ticket["showId"].as_str().unwrap();
    let (cancel, jobs) = (format!("/api/shows/{id}/cancel"), format!("/api/shows/{id}/jobs"));
    rejected(&ann.post(&cancel, json!({})).await, 403, "not_owner", None);
    rejected(&reader.post(&cancel, json!({"dryRun": true})).await, 403, "not_owner", None);
    rejected(&ann.get(&jobs).await, 403, "not_owner", None);

    operator.post(&cancel, json!({"message": "The hall is flooded."})).await.is(202);
    let job = reader.until(&jobs, |it| it.body["jobs"][0]["status"] == "done").await.body["jobs"][0].clone();
    assert_eq!(job["message"], "The hall is flooded.");
    assert_eq!(ann.get(&format!("/api/tickets/{}", ticket["id"].as_str().unwrap())).await.body["status"], "withdrawn");
    rejected(&ann.post("/api/tickets", seat).await, 409, "show_cancelled", None);
    let audit = super::all_pages(&operator, "/api/operator/audit?limit=100").await;
    assert!(audit.as_array().unwrap().iter().any(|row| row["action"] == "cancel_show" && row["subject"] == id));

    let mut draft = Show::draft(&ann, json!({})).await;
    rejected(&draft.send("POST", "/cancel", Value::Null).await, 409, "show_not_published", None);
}

#[tokio::test(start_paused = true)]
async fn a_move_keeps_the_codes_and_refunds_earlier_payers_on_request() {
    let mut show = Show::standing(SHARED_URL, 20, 9).await;
    let (mut bob, mut carol) = (Client::new().await, Client::new().await);
    let order = bought(&show, &mut bob, 2).await;
    let mut friend = give_away(&mut bob).await;
    for (body, field) in [
        (json!({"dryRun": true}), "startsAt"),
        (json!({"startsAt": START}), "startsAt"),
        (json!({"startsAt": "2001-07-03T19:10"}), "startsAt"),
        (json!({"startsAt": LATER, "refundsUntil": "2001-07-03T19:10"}), "refundsUntil"),
        (json!({"startsAt": LATER, "refundsUntil": "2001-07-03T19:10", "dryRun": true}), "refundsUntil"),
    ] {
        rejected(&show.send("POST", "/move", body).await, 400, "invalid", Some(field));
    }
    let moving = json!({"startsAt": "2099-07-03T19:10", "refundsUntil": "2099-01-01T00:00:00Z"});
    let dry_run = show.send("POST", "/move?dryRun=true", moving.clone()).await.is(200).body;
    assert_eq!((&dry_run["people"], &dry_run["amounts"][0]["amount"]), (&json!(2), &json!(20)), "{dry_run}");
    assert_eq!(bob.get(&show.path("")).await.body["startsAt"], START);

    let (mut keyed, path) = (show.organiser.with("idempotency-key", "move"), show.path("/move"));
    let job = keyed.post(&path, moving.clone()).await.is(202).id();
    assert_eq!(keyed.post(&path, moving).await.is(202).id(), job);
    let shown = bob.get(&show.path("")).await.body;
    assert_eq!((&shown["startsAt"], &shown["moved"]["startsAt"]), (&json!(LATER), &json!(START)));
    assert_eq!(shown["moved"]["refundsEndAt"], "2099-01-01T00:00:00.000Z");
    assert!(is_valid(&codes(&mut bob).await[0]).await && is_valid(&codes(&mut friend).await[0]).await);

    let later = bought(&show, &mut carol, 1).await;
    assert_eq!(carol.get(&later).await.body["ticket"]["changedAfterSale"], Value::Null);
    let asked = carol.post(&format!("{later}/refund-request"), json!({})).await;
    assert!(asked.status < 300 && carol.get(&later).await.body["refundRequest"]["answer"].is_null(), "{asked:?}");
    let lines = bob.get(&order).await.body["tickets"].clone();
    let kept = bob.get("/api/users/me/tickets").await.body[0]["ticketId"].clone();
    assert!(lines.as_array().unwrap().iter().any(|line| line["id"] == kept && line["changedAfterSale"] == true));
    let asked = bob.post(&format!("{order}/refund-request"), json!({ "ticketIds": [kept] })).await;
    assert!(asked.status < 300, "{asked:?}");
    bob.until(&order, |order| order.body["refunded"] == 20).await;
    assert!(is_valid(&codes(&mut friend).await[0]).await);
}

#[tokio::test(start_paused = true)]
async fn messages_are_bounded_in_length_and_number() {
    let mut show = Show::standing(SHARED_URL, 20, 2).await;
    bought(&show, &mut Client::new().await, 2).await;
    for (message, code) in [(" \n".into(), "required"), ("é".repeat(2_001), "too_long")] {
        rejected(&show.send("POST", "/messages", json!({ "message": message })).await, 400, code, Some("message"));
    }
    let job = show.send("POST", "/messages", json!({"message": " Doors at 7.\r\n\r\n<b>Bring</b>  a coat. "})).await;
    assert_eq!(job.is(202).body["message"], "Doors at 7.\n\n<b>Bring</b> a coat.");
    for _ in 1..10 {
        show.send("POST", "/messages", json!({"message": "é".repeat(2_000)})).await.is(202);
    }
    let over = show.send("POST", "/messages", json!({"message": "Again"})).await;
    rejected(&over, 409, "too_many_messages", None);
    assert!(over.text.contains("at most 10"), "{over:?}");
    let path = show.path("/jobs");
    let jobs = show.organiser.until(&path, |it| it.body["jobs"][0]["status"] == "done").await.body["jobs"].clone();
    assert_eq!(each(&jobs, "notices"), [1; 10]);
}

#[tokio::test(start_paused = true)]
async fn the_rules_after_a_sale_follow_a_move() {
    let rules = json!({
        "city": " Los  Angeles ", "organiserName": "The Hall", "resaleAllowed": false,
        "refundsEndAt": "2099-06-20T02:10:00Z", "transfersEndAt": "2099-06-27T01:10:00Z",
    });
    let mut show = Show::draft(&Client::new().await, rules).await;
    let shown = show.send("PATCH", "", json!({"startsAt": LATER})).await.is(200).body;
    let fields = ["city", "organiserName", "resaleAllowed", "refundsEndAt", "transfersEndAt"].map(|name| &shown[name]);
    let wanted = json!(["Los Angeles", "The Hall", false, "2099-06-27T02:10:00.000Z", "2099-07-04T01:10:00.000Z"]);
    assert_eq!(json!(fields), wanted);
    let shown = show.send("PATCH", "", json!({"city": null, "resaleAllowed": null, "refundsEndAt": null})).await.body;
    assert_eq!(json!(["city", "resaleAllowed", "refundsEndAt"].map(|name| &shown[name])), json!([null, true, null]));
}

/// Publishes a show with these details, which name the start of its sale.
async fn selling_from(organiser: &Client, members: Value) -> Show {
    let mut show = Show::draft(organiser, members).await;
    show.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
    show.publish().await;
    show
}

#[tokio::test(start_paused = true)]
async fn a_late_sale_follows_the_start_by_default() {
    const LATE: &str = "2099-06-25T02:10:00.000Z";
    const EARLY: &str = "2099-06-25T02:09:00.000Z";
    let organiser = Client::new().await;
    let follow = |starts: &str| json!({"startsAt": starts});
    for (sale, method, path, change, expected) in [
        (LATE, "POST", "/move", follow(LATER), json!("2099-07-02T02:10:00.000Z")),
        (LATE, "PATCH", "", follow("2099-06-20T02:10:00Z"), json!("2099-06-18T02:10:00.000Z")),
        (EARLY, "POST", "/move", follow(LATER), json!(EARLY)),
        (LATE, "POST", "/move", json!({"startsAt": LATER, "saleFollowsStart": false}), json!(LATE)),
        (LATE, "PATCH", "", json!({"startsAt": LATER, "saleFollowsStart": false}), json!(LATE)),
        (LATE, "PATCH", "", json!({"startsAt": LATER, "saleFollowsStart": true, "saleStartsAt": LATE}), json!(LATE)),
        (LATE, "PATCH", "", json!({"startsAt": LATER, "saleFollowsStart": true, "saleStartsAt": null}), Value::Null),
    ] {
        let mut show = selling_from(&organiser, json!({"saleStartsAt": sale})).await;
        show.send(method, path, change.clone()).await.is(if method == "POST" { 202 } else { 200 });
        assert_eq!(show.send("GET", "", Value::Null).await.body["saleStartsAt"], expected, "{sale} {change}");
    }

    let [begun, tomorrow] = [clock::now_ms() - 60_000, clock::now_ms() + 86_400_000].map(rfc3339);
    let mut show = selling_from(&organiser, json!({"startsAt": tomorrow, "saleStartsAt": begun})).await;
    assert_eq!(show.send("PATCH", "", follow(LATER)).await.is(200).body["saleStartsAt"], json!(begun));
}

#[tokio::test(start_paused = true)]
async fn other_dates_keep_their_sales_when_one_follows_its_start() {
    const SALE: &str = "2099-06-26T02:10:00.000Z";
    let organiser = Client::new().await;
    let mut first = selling_from(&organiser, json!({"saleStartsAt": SALE})).await;
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    let mut second = selling_from(&organiser, json!({"saleStartsAt": SALE, "productionId": production})).await;
    let change = json!({"startsAt": LATER, "saleFollowsStart": true, "description": "Loud"});
    assert_eq!(
        first.send("PATCH", "?allDates=true", change).await.is(200).body["saleStartsAt"],
        "2099-07-03T02:10:00.000Z"
    );
    let other = second.send("GET", "", Value::Null).await.body;
    assert_eq!([&other["saleStartsAt"], &other["description"]], [SALE, "Loud"]);
}

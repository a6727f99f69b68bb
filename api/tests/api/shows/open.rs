//! Loose tickets form open shows, in which a seat is sold once and a statement keeps the past.

use holdfast_ledger::command::Command;
use holdfast_testkit::client::Client;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::{START, all_pages, details, each, rejected};

fn seat(event: &Value, seat: u32, price: u32) -> Value {
    json!({"title": "Seat", "price": price, "eventName": event, "venue": "Town Hall", "startsAt": START,
        "section": "Stalls", "row": "A", "seat": seat.to_string()})
}

#[tokio::test(start_paused = true)]
async fn an_open_show_has_all_its_tickets_and_each_seat_once() {
    let (mut ann, mut bob, event) = (Client::new().await, Client::new().await, details()["name"].clone());
    for batch in [1..=600, 601..=1_200] {
        ann.post("/api/tickets/bulk", batch.map(|number| seat(&event, number, 2_000 - number)).collect()).await.is(200);
    }
    rejected(&bob.post("/api/tickets", seat(&event, 7, 5)).await, 409, "seat_taken", Some("seat"));
    let own = bob.post("/api/tickets", seat(&event, 1_201, 3_000)).await.is(201);
    let path = format!("/api/shows/{}", own.body["showId"].as_str().unwrap());
    let show = bob.get(&path).await.is(200).body;
    assert_eq!((&show["kind"], &show["free"], &show["lowestPrice"]), (&json!("open"), &json!(1_201), &json!(800)));
    let tickets = all_pages(&bob, &format!("{path}/tickets?limit=100")).await;
    assert_eq!(each(&tickets, "price"), (800..2_000).chain([3_000]).collect::<Vec<_>>());
    assert_eq!(each(&bob.get(&format!("{path}/tickets?seller=me")).await.body, "id"), [&own.body["id"]]);
    assert_eq!(bob.get("/api/shows?seller=me").await.body[0]["own"]["free"], 1);
    rejected(&ann.send("PATCH", &path, Some(json!({"name": "Mine"}))).await, 403, "not_owner", None);

    World::shared().await.as_system(Command::BanUser { user: bob.user_id().await.parse().unwrap() }).await;
    assert_eq!(ann.get(&format!("/api/tickets/{}", own.id())).await.body["sellerGone"], true);
    assert_eq!(ann.get(&path).await.body["free"], 1_200);
}

#[tokio::test(start_paused = true)]
async fn a_seat_that_changes_during_the_lock_rejects_the_next_payment_once() {
    let (mut seller, mut buyer, event) = (Client::new().await, Client::new().await, details()["name"].clone());
    let ticket = seller.post("/api/tickets", seat(&event, 1, 400)).await.is(201).id();
    let order = buyer.order(&ticket).await;
    seller.put(&format!("/api/tickets/{ticket}"), seat(&event, 30, 400)).await.is(200);
    let line = buyer.get(&format!("/api/orders/{order}")).await.body["ticket"].clone();
    assert_eq!((&line["was"]["seat"], &line["seat"]), (&json!("1"), &json!("30")));
    let mut retrying = buyer.with("idempotency-key", "first");
    for _ in 0..2 {
        rejected(&retrying.pay(&order, "tok_visa").await, 409, "ticket_changed", None);
    }
    buyer.pay(&order, "tok_visa").await.is(201);
    seller.put(&format!("/api/tickets/{ticket}"), seat(&event, 31, 400)).await.is(200);
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await.body["ticket"]["changedAfterSale"], true);
    assert_eq!(each(&seller.get("/api/sales").await.body, "seat"), ["30"], "the statement has it as it was sold");
}

#[tokio::test(start_paused = true)]
async fn sellers_of_one_order_lose_together_what_went_back() {
    let (mut ann, mut cy, mut buyer) = (Client::new().await, Client::new().await, Client::new().await);
    let tickets = [ann.ticket("60").await, cy.ticket("40").await].map(|ticket| json!({ "ticketId": ticket }));
    let order = buyer.post("/api/orders", json!({ "tickets": tickets })).await.is(201).id();
    let payment = buyer.pay(&order, "tok_visa").await.is(201).id();
    buyer.until(&format!("/api/payments/{payment}"), |payment| payment.body["status"] == "captured").await;
    let refund = Command::RecordExternalRefund { payment: payment.parse().unwrap(), amount_refunded_minor: 5_000 };
    let actor = holdfast_ledger::command::Actor::Service(holdfast_ledger::command::Service::Payments);
    assert!(World::shared().await.app().propose(actor, None, refund).await.unwrap().is_ok());
    for (seller, share) in [(&mut ann, 30), (&mut cy, 20)] {
        let sale = seller.get("/api/sales").await.is(200).body[0].clone();
        assert_eq!((&sale["refunded"], &sale["ticketRefunded"]), (&json!(50), &json!(share)));
        assert_eq!(each(&sale["refunds"], "amount"), [share]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_refunded_sale_stays_in_the_statement_when_its_seat_is_sold_again() {
    let (mut seller, mut buyer) = (Client::new().await, Client::new().await);
    let ticket = seller.ticket("90").await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    World::shared().await.refund(&order).await;
    buyer.until(&format!("/api/orders/{order}"), |order| order.body["status"] == "refunded").await;
    seller.post(&format!("/api/tickets/{ticket}/relist"), json!({"price": 70})).await.is(200);
    let again = buyer.order(&ticket).await;
    buyer.pay(&again, "tok_visa").await.is(201);
    let sales = seller.get("/api/sales").await.is(200).body;
    assert_eq!(each(&sales, "price"), [90, 70]);
    assert_eq!(each(&sales, "ticketRefunded"), [&json!(90), &Value::Null]);
    assert_eq!(each(&buyer.get("/api/users/me/tickets").await.body, "orderId"), [&json!(again)]);
}

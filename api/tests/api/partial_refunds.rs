//! Refunds of single tickets and of amounts, sellers' decisions on requests, and statements that add up.

use holdfast_testkit::client::{Client, NO_SUCH_ID};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::refunds::{TwoSellers, capture};
use serde_json::{Value, json};

use crate::shows::{Show, each, rejected};

#[tokio::test(start_paused = true)]
async fn an_amount_goes_back_once_and_the_tickets_stay_valid() {
    let mut sale = TwoSellers::paid().await;
    sale.operator = sale.operator.with("idempotency-key", "nine dollars");
    for _ in 0..2 {
        assert_eq!(each(&sale.refund(json!({ "amount": "9" })).await.is(202).body["refunds"], "amount"), [9]);
    }
    let order = sale.refunded(9).await;
    assert_eq!((&order["status"], &order["refunds"][0]["status"]), (&json!("complete"), &json!("done")));
    assert_eq!(each(&order["tickets"], "refundable"), [45, 36]);
    let held = sale.buyer.get(&format!("/api/orders/{}/tickets", sale.order)).await.is(200).body;
    assert_eq!(each(&held, "ticketId").len(), 2);
    assert_eq!(sale.earned_minor().await, [4_500, 3_600], "the sellers lose together what went back");
}

#[tokio::test(start_paused = true)]
async fn one_ticket_goes_back_and_only_its_seller_pays() {
    let mut sale = TwoSellers::paid().await;
    let [anns, carls] = sale.tickets.clone();
    sale.refund(json!({ "ticketIds": [anns] })).await.is(202);
    let order = sale.refunded(50).await;
    assert_eq!(each(&order["tickets"], "refund"), [&json!("returned"), &Value::Null]);
    assert_eq!(sale.earned_minor().await, [0, 4_000]);
    let at_gate = json!({ "orderId": sale.order });
    let [ann, carl] = &mut sale.sellers;
    assert_ne!(ann.post(&format!("/api/tickets/{anns}/admit"), at_gate.clone()).await.status, 201);
    carl.post(&format!("/api/tickets/{carls}/admit"), at_gate).await.is(201);

    // The seat is sold again. Its first sale and the refund stay in the books.
    ann.post(&format!("/api/tickets/{anns}/relist"), json!({ "price": 30 })).await.is(200);
    let again = sale.buyer.order(&anns).await;
    capture(&mut sale.buyer, &again).await;
    assert_eq!(each(&ann.get("/api/sales").await.is(200).body, "earned"), [0, 30]);
    let totals = ann.get("/api/sales/totals").await.is(200).body;
    assert_eq!(["sold", "refunded", "earned"].map(|sum| &totals[0][sum]), [80, 50, 30]);
    sale.refund(json!({})).await.is(202);
    assert_eq!(sale.refunded(90).await["status"], "refunded");
    assert_eq!(sale.buyer.get(&format!("/api/tickets/{anns}")).await.body["status"], "sold");
}

#[tokio::test(start_paused = true)]
async fn a_refund_that_is_unclear_or_too_large_moves_no_money() {
    let mut sale = TwoSellers::paid().await;
    let ticket = sale.tickets[0].clone();
    for (part, field) in [
        (json!({ "amount": null }), "amount"),
        (json!({ "amount": "" }), "amount"),
        (json!({ "amount": 0 }), "amount"),
        (json!({ "amount": -5 }), "amount"),
        (json!({ "amount": "0.001" }), "amount"),
        (json!({ "amount": 5, "ticketIds": [ticket] }), "amount"),
        (json!({ "ticketIds": null }), "ticketIds"),
        (json!({ "ticketIds": [] }), "ticketIds"),
        (json!({ "ticketIds": [ticket, ticket] }), "ticketIds"),
    ] {
        rejected(&sale.refund(part).await, 400, "invalid", Some(field));
    }
    rejected(&sale.refund(json!({ "ticketIds": [NO_SUCH_ID] })).await, 404, "ticket_not_found", None);
    sale.refund(json!({ "ticketIds": [ticket] })).await.is(202);
    rejected(&sale.refund(json!({ "ticketIds": [ticket] })).await, 409, "already_refunded", None);
    let too_large = sale.refund(json!({ "amount": "40.01" })).await;
    rejected(&too_large, 409, "refund_too_large", None);
    assert_eq!(too_large.body["refundable"], 40);
    assert_eq!(each(&sale.refunded(50).await["refunds"], "amount"), [50]);
}

#[tokio::test(start_paused = true)]
async fn each_seller_answers_for_their_own_tickets() {
    let mut sale = TwoSellers::paid().await;
    let (ask, response) =
        (format!("/api/orders/{}/refund-request", sale.order), format!("/api/refund-requests/{}", sale.order));
    sale.buyer.post(&ask, json!({ "reason": "We are ill" })).await.is(201);
    let [ann, carl] = &mut sale.sellers;
    let waiting = carl.get("/api/refund-requests").await.is(200).body;
    assert_eq!((&waiting[0]["amount"], &waiting[0]["reason"]), (&json!(40), &json!("We are ill")));
    assert_eq!(each(&waiting[0]["tickets"], "id"), [&sale.tickets[1]]);
    rejected(&sale.buyer.post(&format!("{response}/grant"), json!({})).await, 403, "not_owner", None);
    ann.post(&format!("{response}/refuse"), json!({ "reason": "Too late" })).await.is(204);
    rejected(&ann.post(&format!("{response}/grant"), json!({})).await, 409, "refund_not_asked", None);
    carl.post(&format!("{response}/grant"), json!({})).await.is(204);
    assert_eq!(carl.get("/api/refund-requests").await.is(200).body, json!([]));
    let request = sale.refunded(40).await["refundRequest"].clone();
    assert_eq!(
        (&request["answerReason"], &request["refusedTicketIds"]),
        (&json!("Too late"), &json!([sale.tickets[0]]))
    );
    rejected(&sale.buyer.post(&ask, json!({ "ticketIds": [sale.tickets[0]] })).await, 409, "refund_refused", None);
}

#[tokio::test(start_paused = true)]
async fn no_request_is_taken_after_the_shows_deadline() {
    let (mut show, mut buyer) = (Show::standing(SHARED_URL, 20, 5).await, Client::new().await);
    let order = show.order(&buyer, json!({ "quantity": 1 })).await.is(201).id();
    capture(&mut buyer, &order).await;
    let ask = format!("/api/orders/{order}/refund-request");
    show.send("PATCH", "", json!({ "refundsEndAt": "2020-01-01T00:00:00Z" })).await.is(200);
    rejected(&buyer.post(&ask, json!({})).await, 409, "refund_deadline_passed", None);
    show.send("PATCH", "", json!({ "refundsEndAt": "2099-01-01T00:00:00Z" })).await.is(200);
    assert_eq!(buyer.post(&ask, json!({})).await.is(201).body["refundRequest"]["answer"], Value::Null);
}

#[tokio::test(start_paused = true)]
async fn a_free_ticket_goes_back_without_the_provider() {
    let (mut show, buyer) = (Show::standing(SHARED_URL, 0, 5).await, Client::new().await);
    let order = show.order(&buyer, json!({ "quantity": 2 })).await.is(201);
    let part = json!({ "ticketIds": [order.body["tickets"][0]["id"]] });
    let path = format!("/api/operator/orders/{}/refund", order.id());
    let refunded = Client::operator().await.post(&path, part).await.is(202).body;
    assert_eq!((&refunded["status"], &refunded["refunds"][0]["status"]), (&json!("complete"), &json!("done")));
    assert_eq!(show.stock().await, [4, 0, 1]);
}

#[tokio::test(start_paused = true)]
async fn a_resale_leaves_the_organiser_what_the_provider_holds() {
    let mut show = Show::standing(SHARED_URL, 50, 5).await;
    let (mut reseller, mut buyer) = (Client::new().await, Client::new().await);
    let first = show.order(&reseller, json!({ "quantity": 1 })).await.is(201);
    capture(&mut reseller, &first.id()).await;
    let resale = format!("/api/tickets/{}/resale", first.body["tickets"][0]["id"].as_str().unwrap());
    let second = buyer.order(&reseller.post(&resale, json!({ "price": 35 })).await.is(201).id()).await;
    capture(&mut buyer, &second).await;
    reseller.until(&format!("/api/orders/{}", first.id()), |order| order.body["refunded"] == 35).await;

    let money = show.send("GET", "/takings", Value::Null).await.is(200).body;
    assert_eq!(["sold", "refunded", "earned"].map(|sum| &money["totals"][0][sum]), [85, 35, 50]);
    assert_eq!(money["refunds"][0]["done"], json!({ "refunds": 1, "amount": 35, "amountMinor": 3_500 }));
    let sum = |rows: Value| each(&rows, "earnedMinor").into_iter().filter_map(Value::as_i64).sum::<i64>();
    for path in [show.path("/takings/hours"), "/api/sales/days".into(), "/api/sales/shows".into()] {
        assert_eq!(sum(show.organiser.get(&path).await.is(200).body), 5_000, "{path}");
    }
    let sales = show.organiser.get("/api/sales").await.is(200).body;
    assert_eq!(
        (each(&sales, "earned"), &sales[0]["refunds"][0]["cause"]),
        (vec![&json!(15), &json!(35)], &json!("resale"))
    );
    assert_eq!(buyer.get(&show.path("/takings")).await.is(200).body, json!({ "totals": [], "refunds": [] }));
}

#[tokio::test(start_paused = true)]
async fn operators_read_the_takings_of_the_whole_shop() {
    let (mut seller, mut buyer, mut operator) = (Client::new().await, Client::new().await, Client::operator().await);
    // No other test sells in this currency.
    let ticket = seller.post("/api/tickets", json!({ "title": "Seat", "price": 300, "currency": "CZK" })).await.is(201);
    let order = buyer.post("/api/orders", json!({ "ticketId": ticket.id() })).await.is(201);
    capture(&mut buyer, &order.id()).await;
    let since = order.body["createdAt"].as_str().unwrap();
    let takings = operator.get(&format!("/api/operator/takings?since={since}")).await.is(200).body;
    let own = takings.as_array().unwrap().iter().find(|row| row["currency"] == "CZK").expect("the sale is counted");
    assert_eq!((&own["sales"], &own["sold"]), (&json!(1), &json!(300)));
    rejected(&operator.get("/api/operator/takings?since=2020-01-01T00:00:00Z").await, 400, "invalid", Some("since"));
}

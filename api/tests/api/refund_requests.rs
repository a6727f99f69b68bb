//! Buyers request refunds on the order, and operators decide there.

use holdfast_testkit::client::{Client, NO_SUCH_ID, a_ticket_and_a_buyer};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

const OPEN: &str = "/api/operator/refund-requests?limit=100";

/// Creates a buyer with a paid order. Returns the order's id, too.
async fn paid() -> (Client, String) {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    (buyer, order)
}

/// Returns whether an order is in the operators' list of open requests.
fn is_listed(list: &Value, order: &str) -> bool {
    list.as_array().expect("a list").iter().any(|one| one["id"] == order)
}

#[tokio::test(start_paused = true)]
async fn a_refusal_has_a_reason_that_the_buyer_reads() {
    let (mut buyer, order) = paid().await;
    let (path, desk) = (format!("/api/orders/{order}"), format!("/api/operator/orders/{order}"));
    let (ask, refuse) = (format!("{path}/refund-request"), format!("{desk}/refuse-refund"));
    let mut operator = Client::operator().await;
    assert!(buyer.get(&path).await.is(200).body.get("refundRequest").is_none());
    let early = operator.post(&refuse, json!({"reason": "No"})).await.is(409);
    assert_eq!(early.code(), "refund_not_asked");

    let asked = buyer.post(&ask, json!({"reason": " I fell\nill "})).await.is(201).body;
    let request = &asked["refundRequest"];
    assert!(request["askedAt"].is_string() && request.get("answer").is_none(), "{request}");
    assert_eq!((&asked["status"], &request["reason"]), (&json!("complete"), &json!("I fell ill")));
    assert_eq!(buyer.post(&ask, json!({})).await.is(409).code(), "refund_asked");
    assert!(is_listed(&operator.get(OPEN).await.is(200).body, &order));

    assert_eq!(buyer.post(&refuse, json!({"reason": "Yes"})).await.is(403).code(), "forbidden");
    operator.post(&refuse, json!({})).await.fails(400, "Give the buyer a reason", Some("reason"));
    let rejected = operator.post(&refuse, json!({"reason": "The game is today"})).await.is(200).body;
    assert_eq!(rejected["refundRequest"]["answer"], "refused");
    let shown = buyer.get(&path).await.is(200).body;
    assert_eq!(shown["refundRequest"]["answerReason"], "The game is today");
    assert_eq!(shown["status"], "complete", "the tickets stay the buyer's");
    assert!(!is_listed(&operator.get(OPEN).await.is(200).body, &order));
    assert_eq!(buyer.post(&ask, json!({})).await.is(409).code(), "refund_refused");
    assert_eq!(operator.post(&refuse, json!({"reason": "No"})).await.is(409).code(), "refund_not_asked");
}

#[tokio::test(start_paused = true)]
async fn a_grant_compares_what_its_caller_expects() {
    let (mut buyer, order) = paid().await;
    let asked = buyer.post(&format!("/api/orders/{order}/refund-request"), json!({})).await.is(201).body;
    let (total, ticket) = (&asked["total"], &asked["tickets"][0]["id"]);
    let (mut operator, grant) = (Client::operator().await, format!("/api/refund-requests/{order}/grant"));
    for expected in [json!(5), json!({"amount": "much"}), json!({"ticketIds": [1]}), json!({"total": 5})] {
        operator.post(&grant, json!({"expected": expected})).await.is(400);
    }
    for expected in [json!({"amount": 0.01}), json!({"ticketIds": []}), json!({"amount": total, "ticketCount": 2})] {
        let changed = operator.post(&grant, json!({"expected": expected})).await.is(409);
        assert_eq!(changed.code(), "not_as_expected");
        assert_eq!((&changed.body["amount"], &changed.body["ticketCount"]), (total, &json!(1)));
    }
    let mut operator = operator.with("prefer", "return=representation");
    let granted = operator.post(&grant, json!({"expected": {"amount": total, "ticketIds": [ticket]}})).await.is(200);
    assert_eq!(&granted.body["refund"]["amount"], total);
}

#[tokio::test(start_paused = true)]
async fn a_refund_grants_the_request() {
    let (buyer, order) = paid().await;
    let path = format!("/api/orders/{order}");
    let mut buyer = buyer.with("idempotency-key", "once");
    for is_repeat in [false, true] {
        let asked = buyer.post(&format!("{path}/refund-request"), json!({})).await.is(201);
        assert_eq!(asked.header("idempotency-replayed") == "true", is_repeat);
        assert!(asked.body["refundRequest"].get("reason").is_none(), "none was given");
    }
    World::shared().await.refund(&order).await;
    let back = buyer.until(&path, |response| response.body["status"] == "refunded").await.body;
    assert_eq!(back["refundRequest"]["answer"], "granted");
    assert!(!is_listed(&Client::operator().await.get(OPEN).await.is(200).body, &order));
}

#[tokio::test(start_paused = true)]
async fn only_the_buyer_of_a_paid_order_asks() {
    let (mut buyer, order) = paid().await;
    let ask = format!("/api/orders/{order}/refund-request");
    assert_eq!(Client::new().await.post(&ask, json!({})).await.is(401).code(), "not_owner");
    buyer.post(&format!("/api/orders/{NO_SUCH_ID}/refund-request"), json!({})).await.is(404);
    for (body, code) in [
        (json!({"why": "x"}), "unknown_field"),
        (json!({"reason": 7}), "invalid"),
        (json!({"reason": "x".repeat(501)}), "too_long"),
        (json!({"reason": "Send it to 4242 4242 4242 4242"}), "raw_card_number"),
    ] {
        assert_eq!(buyer.post(&ask, body).await.is(400).code(), code);
    }
    let (ticket, mut other) = a_ticket_and_a_buyer(SHARED_URL).await;
    let unpaid = other.order(&ticket).await;
    let early = other.post(&format!("/api/orders/{unpaid}/refund-request"), json!({})).await.is(409);
    assert_eq!(early.code(), "not_refundable");
}

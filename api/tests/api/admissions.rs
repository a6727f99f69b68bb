//! Tickets at the door: each is admitted once.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Dispute;
use holdfast_testkit::client::{Client, NO_SUCH_ID};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::sold::{Sold, verify};
use holdfast_testkit::world::World;
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn a_second_admission_says_when_and_where_the_first_was() {
    let Sold { mut seller, mut buyer, order, admit, token } = Sold::new().await;
    let at_gate = |gate: &str| json!({ "orderId": order, "gate": gate });
    for stranger in [&mut buyer, &mut Client::new().await] {
        assert_eq!(stranger.post(&admit, at_gate("A")).await.is(401).code(), "not_owner");
    }
    assert_eq!(verify(&token).await["valid"], true);
    let admitted = seller.post(&admit, at_gate(" Gate  B ")).await.is(201).body;
    assert_eq!((&admitted["orderId"], &admitted["gate"]), (&json!(order), &json!("Gate B")));

    let again = seller.post(&admit, at_gate("Gate C")).await.is(409);
    assert_eq!((again.code(), &again.body["gate"]), ("already_admitted", &json!("Gate B")));
    assert!(again.body["admittedAt"].is_string() && again.body["admittedAt"] == admitted["admittedAt"], "{again:?}");
    let checked = verify(&token).await;
    assert_eq!((&checked["valid"], &checked["reason"]), (&json!(false), &json!("admitted")));
    assert_eq!((&checked["gate"], &checked["admittedAt"]), (&json!("Gate B"), &admitted["admittedAt"]));
}

#[tokio::test(start_paused = true)]
async fn operators_and_programs_that_sell_let_people_in() {
    let Sold { order, admit, .. } = Sold::new().await;
    let body = json!({ "orderId": order });
    let admitted = Client::operator().await.post(&admit, body.clone()).await.is(201).body;
    assert!(admitted.get("gate").is_none(), "{admitted}");

    let Sold { mut seller, order, admit, .. } = Sold::new().await;
    let body = json!({ "orderId": order });
    for (scope, status) in [("buy", 403), ("sell", 201)] {
        let key = seller.post("/api/users/me/keys", json!({"name": "Door", "scopes": [scope]})).await.is(201).body;
        let token = format!("Bearer {}", key["token"].as_str().expect("a token"));
        let mut program = Client::anonymous(SHARED_URL).with("authorization", token);
        program.post(&admit, body.clone()).await.is(status);
    }
}

#[tokio::test(start_paused = true)]
async fn nobody_is_let_in_without_a_paid_order() {
    let Sold { mut seller, order, admit, .. } = Sold::new().await;
    assert_eq!(seller.post(&admit, json!({ "orderId": NO_SUCH_ID })).await.is(404).code(), "order_not_found");
    seller.post(&admit, json!({})).await.fails(400, "Send the order of the ticket", Some("orderId"));
    let long = json!({ "orderId": order, "gate": "x".repeat(41) });
    assert_eq!(seller.post(&admit, long).await.is(400).code(), "too_long");
    World::shared().await.refund(&order).await;
    seller.until("/api/sales", |response| response.body[0]["orderStatus"] == "refunded").await;
    assert_eq!(seller.post(&admit, json!({ "orderId": order })).await.is(409).code(), "order_refunded");
}

/// The buyer has won a chargeback, so the ticket is as void as after a refund.
#[tokio::test(start_paused = true)]
async fn nobody_is_let_in_after_a_lost_dispute() {
    let Sold { mut seller, mut buyer, order, admit, token } = Sold::new().await;
    let body = json!({ "orderId": order });
    let payment = buyer.get(&format!("/api/orders/{order}")).await.is(200).body["paymentId"].clone();
    let payment = payment.as_str().expect("the order's payment");
    let path = format!("/api/payments/{payment}");
    buyer.until(&path, |response| response.body["status"] == "captured").await;
    let disputed = |status: Dispute| Command::RecordDispute { payment: payment.parse().unwrap(), status };
    World::shared().await.as_system(disputed(Dispute::Opened)).await;
    assert_eq!(verify(&token).await["valid"], true, "the bank has not decided");
    World::shared().await.as_system(disputed(Dispute::Lost)).await;
    assert_eq!(verify(&token).await["reason"], "refunded");
    assert_eq!(buyer.get(&path).await.is(200).body["dispute"], "lost");
    assert_eq!(buyer.get(&format!("/api/orders/{order}/tickets")).await.is(409).code(), "order_refunded");
    assert_eq!(seller.post(&admit, body.clone()).await.is(409).code(), "order_refunded");
    assert_eq!(Client::new().await.post(&admit, body).await.is(401).code(), "not_owner");
}

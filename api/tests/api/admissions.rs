//! Tickets at the door: each is admitted once.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Dispute;
use serde_json::{Value, json};

use crate::client::{Client, NO_SUCH_ID};
use crate::pages::Browser;
use crate::server::World;

/// A ticket that was sold, and its people.
struct Sold {
    seller: Client,
    buyer: Client,
    order: String,
    /// The address that lets its holder in.
    admit: String,
    /// The signed ticket.
    token: String,
}

impl Sold {
    async fn new() -> Sold {
        let mut seller = Client::new().await;
        let ticket = seller.ticket("20").await;
        Sold::by(seller, &ticket).await
    }

    /// Sells this ticket.
    async fn by(seller: Client, ticket: &str) -> Sold {
        let mut buyer = Client::new().await;
        let order = buyer.order(ticket).await;
        buyer.pay(&order, "tok_visa").await.is(201);
        let signed = buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body;
        let token = signed[0]["token"].as_str().expect("a signed ticket").to_string();
        Sold { seller, buyer, order, admit: format!("/api/tickets/{ticket}/admit"), token }
    }
}

async fn verify(token: &str) -> Value {
    let mut nobody = Client::anonymous(&World::shared().url);
    nobody.post("/api/tickets/verify", json!({ "token": token })).await.is(200).body
}

#[tokio::test]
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

#[tokio::test]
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
        let mut program = Client::anonymous(&World::shared().url).with("authorization", token);
        program.post(&admit, body.clone()).await.is(status);
    }
}

#[tokio::test]
async fn nobody_is_let_in_without_a_paid_order() {
    let Sold { mut seller, order, admit, .. } = Sold::new().await;
    assert_eq!(seller.post(&admit, json!({ "orderId": NO_SUCH_ID })).await.is(404).code(), "order_not_found");
    seller.post(&admit, json!({})).await.fails(400, "Send the order of the ticket", Some("orderId"));
    let long = json!({ "orderId": order, "gate": "x".repeat(41) });
    assert_eq!(seller.post(&admit, long).await.is(400).code(), "too_long");
    World::shared().refund(&order).await;
    seller.until("/api/sales", |response| response.body[0]["orderStatus"] == "refunded").await;
    assert_eq!(seller.post(&admit, json!({ "orderId": order })).await.is(409).code(), "order_refunded");
}

/// The buyer has won a chargeback, so the ticket is as void as after a refund.
#[tokio::test]
async fn nobody_is_let_in_after_a_lost_dispute() {
    let Sold { mut seller, mut buyer, order, admit, token } = Sold::new().await;
    let body = json!({ "orderId": order });
    let payment = buyer.get(&format!("/api/orders/{order}")).await.is(200).body["paymentId"].clone();
    let payment = payment.as_str().expect("the order's payment");
    let path = format!("/api/payments/{payment}");
    buyer.until(&path, |response| response.body["status"] == "captured").await;
    let disputed = |status: Dispute| Command::RecordDispute { payment: payment.parse().unwrap(), status };
    World::shared().as_system(disputed(Dispute::Opened)).await;
    assert_eq!(verify(&token).await["valid"], true, "the bank has not decided");
    World::shared().as_system(disputed(Dispute::Lost)).await;
    assert_eq!(verify(&token).await["reason"], "refunded");
    assert_eq!(buyer.get(&path).await.is(200).body["dispute"], "lost");
    assert_eq!(buyer.get(&format!("/api/orders/{order}/tickets")).await.is(409).code(), "order_refunded");
    assert_eq!(seller.post(&admit, body.clone()).await.is(409).code(), "order_refunded");
    assert_eq!(Client::new().await.post(&admit, body).await.is(401).code(), "not_owner");
}

#[tokio::test]
async fn a_check_by_the_seller_counts_and_others_do_not() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [("title", "Front row"), ("price", "20"), ("currency", "USD")];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let ticket = made.split('?').next().unwrap().trim_start_matches("/tickets/");
    let Sold { token, .. } = Sold::by(Client::new().await, ticket).await;
    let (guest, _) = Browser::signed_up().await;
    for browser in [&Browser::new(), &guest, &guest] {
        let checked = browser.submit("/verify", "/verify", &[("token", &token)]).await.is(200);
        checked.has("This ticket is valid").has("Checking does not use a ticket up");
    }
    // Opening a link admits nobody, because browsers prefetch links.
    let link = format!("/verify?token={token}");
    seller.get(&link).await.is(200).has("This ticket is valid").has("id=\"admit\"").has_not("\"verdict good\"");
    guest.get(&link).await.is(200).has("This ticket is valid").has_not("id=\"admit\"");

    // The screen does not turn green before the holder is admitted.
    let long = "x".repeat(41);
    let rejected = seller.submit("/verify", "/verify", &[("token", &token), ("gate", &long)]).await.is(400);
    rejected.has("Use at most 40 characters").has(&format!("value=\"{token}\"")).has_not("id=\"valid\"");

    let at_gate = [("token", token.as_str()), ("gate", "Gate B")];
    let admitted = seller.submit("/verify", "/verify", &at_gate).await.is(200);
    admitted
        .has("This ticket is valid")
        .has("The ticket is used now")
        .has("value=\"Gate B\"")
        .has("class=\"verdict good\"")
        .has("<p class=\"seat\">Front row</p>")
        .has_not(&format!("value=\"{token}\""));
    for browser in [&seller, &guest] {
        let again = browser.submit("/verify", "/verify", &at_gate).await.is(200);
        again
            .has("class=\"verdict bad\" role=\"alert\" id=\"invalid\"")
            .has("Already used, at <time")
            .has(", Gate B</h2>")
            .has("Front row");
    }
}

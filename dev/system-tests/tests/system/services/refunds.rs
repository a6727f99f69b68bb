//! Tests of returned money: refunds by an operator, refunds made at the provider, and chargebacks.

use holdfast_cli::client::ApiRequest;
use serde_json::{Value, json};

use super::{Shop, intent_of, until};
use crate::support::people::Locked;

/// Checks a signed ticket as the door does.
async fn at_the_door(shop: &Shop, token: &str) -> Value {
    let ask = ApiRequest::post("/api/tickets/verify", json!({ "token": token }));
    shop.people.client.send(ask).await.expect("a response").expect(200, "the check").expect("checked")
}

/// Returns the first signed ticket of an order.
async fn token_of(shop: &Shop, bought: &Locked) -> String {
    let ask = ApiRequest::get(format!("/api/orders/{}/tickets", bought.order)).by(&bought.buyer);
    let tickets = shop.people.client.send(ask).await.expect("a response").expect(200, "the tickets").expect("shown");
    tickets[0]["token"].as_str().expect("a signed ticket").to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refund_counts_when_it_has_arrived() {
    let shop = Shop::open().await;
    let slow = shop.sold("pm_card_pendingRefund").await;
    shop.people.refund(&slow.order).await;
    let waiting = shop.payment_until(&slow, "on its way", |payment| payment["refund"] == "pending").await;
    assert_eq!((&waiting["status"], &slow.shown().await["status"]), (&json!("captured"), &json!("complete")));
    slow.until("refunded").await;
    assert_eq!(shop.requests(|row| row["endpoint"] == "refund" && row["replayed"] == false).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refund_that_comes_back_later_is_shown_and_repeated() {
    let shop = Shop::open().await;
    let sold = shop.sold("pm_card_refundFail").await;
    for tries in 1..=2 {
        shop.people.refund(&sold.order).await;
        sold.settled("refunded").await;
        assert_eq!(sold.shown().await["status"], "refunded");
        let failed = shop.payment_until(&sold, "come back", |payment| payment["refund"] == "failed").await;
        assert_eq!(failed["refundFailure"], "expired_or_canceled_card");
        let asked = shop.requests(|row| row["endpoint"] == "refund" && row["replayed"] == false).await.len();
        assert_eq!(asked, tries, "each try is another request to Stripe");
    }
    assert_eq!(shop.troubled().await, *std::slice::from_ref(&sold.order));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_part_that_comes_back_counts_as_paid_again() {
    let shop = Shop::open().await;
    let sold = shop.sold("pm_card_refundFail").await;
    let intent = intent_of(&sold).await;
    shop.stripe.control("refund", &[("payment_intent", &intent), ("amount", "500")]).await;
    until("a part is recorded", async || sold.shown().await["refunded"] == 5).await;
    let failed = shop.payment_until(&sold, "come back", |payment| payment["refund"] == "failed").await;
    assert_eq!(failed["refundFailure"], "expired_or_canceled_card");
    let shown = sold.shown().await;
    assert_eq!((&shown["status"], &shown["refunded"]), (&json!("complete"), &Value::Null));
}

#[tokio::test(flavor = "multi_thread")]
async fn refunds_at_stripe_reach_the_order_and_the_door() {
    let shop = Shop::open().await;
    let sold = shop.sold("pm_card_visa").await;
    let (intent, token) = (intent_of(&sold).await, token_of(&shop, &sold).await);
    shop.stripe.control("refund", &[("payment_intent", &intent), ("amount", "500")]).await;
    until("a part is recorded", async || sold.shown().await["refunded"] == 5).await;
    assert_eq!(sold.shown().await["status"], "complete");
    assert_eq!(at_the_door(&shop, &token).await["valid"], true);
    shop.stripe.control("refund", &[("payment_intent", &intent)]).await;
    sold.until("refunded").await;
    let checked = at_the_door(&shop, &token).await;
    assert_eq!((&checked["valid"], &checked["reason"]), (&json!(false), &json!("refunded")));
    let (is_clean, report) = shop.reconcile().await;
    assert!(is_clean, "{report}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refund_waits_for_a_dispute_and_is_paid_when_that_is_won() {
    let shop = Shop::open().await;
    let disputed = shop.sold("pm_card_createDispute").await;
    shop.payment_until(&disputed, "disputed", |payment| payment["dispute"] == "opened").await;
    assert_eq!(shop.troubled().await, *std::slice::from_ref(&disputed.order));
    shop.people.refund(&disputed.order).await;
    until("the refund waits", async || disputed.shown().await["refunds"][0]["waitsFor"] == "dispute").await;
    let intent = intent_of(&disputed).await;
    shop.stripe.control("decide", &[("payment_intent", &intent), ("status", "won")]).await;
    shop.payment_until(&disputed, "won", |payment| payment["dispute"] == "won").await;
    disputed.until("refunded").await;
    assert_eq!(shop.requests(|row| row["code"] == "charge_disputed").await.len(), 1);
    let (is_clean, report) = shop.reconcile().await;
    assert!(is_clean, "{report}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_authorisation_that_ends_before_the_capture_cancels_the_order() {
    let shop = Shop::open().await;
    shop.refuse_captures("9").await;
    let (locked, reply) = shop.buy("pm_card_visa").await;
    assert_eq!(reply.status, 201, "{reply:?}");
    locked.settled("capture_failed").await;
    let (intent, token) = (intent_of(&locked).await, token_of(&shop, &locked).await);
    shop.stripe.control("cancel", &[("payment_intent", &intent)]).await;
    locked.until("cancelled").await;
    assert_eq!(at_the_door(&shop, &token).await["valid"], false);
}

impl Shop {
    async fn refund_amount(&self, sold: &Locked, amount: &str) {
        let ask = ApiRequest::post(format!("/api/operator/orders/{}/refund", sold.order), json!({ "amount": amount }));
        self.people.as_operator(ask).await.expect(202, "the refund").expect("owed");
    }
}

/// Stripe makes the refund and responds with an error. When it is reachable again, the key is more than a day old.
#[tokio::test(flavor = "multi_thread")]
async fn a_part_is_refunded_once_after_a_lost_response_and_a_forgotten_key() {
    let shop = Shop::open().await;
    let sold = shop.sold("pm_card_visa").await;
    shop.stripe.control("fault", &[("endpoint", "refund"), ("status", "500"), ("effect", "1")]).await;
    shop.stripe.control("outage", &[("after", "refund")]).await;
    shop.refund_amount(&sold, "7.50").await;
    let refunds = async || shop.requests(|row| row["endpoint"] == "refund" && row["status"] != 503).await;
    until("Stripe has made the refund", async || !refunds().await.is_empty()).await;
    assert_eq!(sold.shown().await["refunds"][0]["status"], "requested");

    shop.stripe.control("clock", &[("hours", "25")]).await;
    shop.stripe.control("outage", &[]).await;
    until("it is recorded", async || sold.shown().await["refunded"] == 7.5).await;
    let (order, sent) = (sold.shown().await, refunds().await);
    assert_eq!((sent.len(), &sent[0]["params"]["metadata[refund]"]), (1, &order["refunds"][0]["id"]));
    assert!(sent[0]["key"].as_str().unwrap().contains(order["refunds"][0]["id"].as_str().unwrap()));
    let (is_clean, report) = shop.reconcile().await;
    assert!(is_clean && report["capturedMinor"]["USD"] == 1_250, "{report}");
}

/// Stripe stores an error under the key, so the next attempt needs another one.
#[tokio::test(flavor = "multi_thread")]
async fn a_part_is_refunded_under_a_new_key_after_a_stored_error() {
    let shop = Shop::open().await;
    let sold = shop.sold("pm_card_visa").await;
    shop.stripe.control("fault", &[("endpoint", "refund"), ("status", "500")]).await;
    shop.refund_amount(&sold, "5").await;
    until("it is recorded", async || sold.shown().await["refunded"] == 5).await;
    let made = shop.requests(|row| row["endpoint"] == "refund" && row["status"] == 200).await;
    assert_eq!((made.len(), &made[0]["params"]["metadata[attempt]"]), (1, &json!("1")));
}

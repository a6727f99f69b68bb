//! Tests of the keys and the address with which the payments service starts.

use serde_json::json;

use super::{Shop, agree, intent_of};
use crate::support::TestDir;
use crate::support::stand_in::StandIn;

/// Opens a shop without a payments service, whose key for Stripe is this one.
async fn shop_with(secret_key: &str) -> Shop {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let shop = Shop::closed(dir, stripe).await;
    shop.use_key(secret_key).await;
    shop
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_addresses_and_keys_of_two_modes_are_rejected_at_the_start() {
    let mut shop = shop_with("sk_test_1").await;
    let nats = shop.deployment.broker.url();
    for (flag, value, reason) in [
        ("--public-url", "tickets.example", "--public-url: tickets.example"),
        ("--stripe-publishable-key", "pk_live_1", "--stripe-publishable-key: a key for live mode"),
    ] {
        let flags = [shop.provider(), vec![flag.into(), value.into()]].concat();
        assert!(shop.deployment.add_service("payments", 1, &nats, &flags).await.is_err(), "{flag}");
        let log = std::fs::read_to_string(shop.dir.path().join("payments-1.log")).expect("a log");
        assert!(log.contains(reason), "{log}");
    }
    shop.pay_with(&["--public-url", "https://tickets.example", "--stripe-publishable-key", "pk_test_1"]).await;
    shop.sold("pm_card_visa").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_public_url_buyers_return_to_the_node() {
    let mut shop = shop_with("sk_test_1").await;
    shop.pay_with(&[]).await;
    assert_eq!(shop.log("--public-url is missing: buyers return"), 1, "the service says so at its start");
    let locked = shop.lock("20", "USD").await;
    locked.pay("pm_card_authenticationRequired");
    locked.payment_until("sent to their bank", |payment| payment["nextAction"]["url"].is_string()).await;
    let page = agree(&shop, &intent_of(&locked).await).await;
    assert_eq!(page, format!("{}/orders/{}", shop.deployment.cluster.urls()[0], locked.order));
    locked.settled("captured").await;
}

/// With a live key buyers return to https:// only, and the nodes of this shop have no certificates.
#[tokio::test(flavor = "multi_thread")]
async fn live_cards_are_declined_at_once_if_the_bank_cannot_ask() {
    let mut shop = shop_with("sk_live_1").await;
    shop.stripe.control("disable", &[]).await;
    shop.pay_with(&[]).await;
    for warning in ["--public-url is missing: cards", "does not let this account charge"] {
        assert_eq!(shop.log(warning), 1, "{warning}");
    }
    let locked = shop.lock("20", "USD").await;
    let reply = locked.pay("authenticationRequired").await.expect("a response");
    assert_eq!((reply.status, &reply.body["attemptsLeft"]), (402, &json!(2)), "{reply:?}");
    assert_eq!(locked.payment().await["failure"], "authentication_required");
    assert_eq!(locked.shown().await["status"], "created", "the buyer keeps their ticket");
    assert_eq!(locked.pay("anotherCard").await.expect("a response").status, 201);
    locked.settled("captured").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restricted_key_without_the_right_to_events_works() {
    let mut shop = shop_with("rk_test_1").await;
    let forbidden = [("endpoint", "events"), ("status", "403"), ("times", "1000")];
    shop.stripe.control("fault", &forbidden).await;
    shop.pay_with(&["--public-url", "https://tickets.example"]).await;
    let sold = shop.sold("pm_card_visa").await;
    // The webhook tells of the refund.
    shop.stripe.control("refund", &[("payment_intent", &intent_of(&sold).await)]).await;
    sold.until("refunded").await;
    assert_eq!(shop.log("the account's events cannot be read"), 1);
}

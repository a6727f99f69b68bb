//! Tests of charges when Stripe fails, forgets or repeats itself, or gets a wrong request.

use std::time::Duration;

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::{Shop, agree, intent_of, until};
use crate::support::TestDir;
use crate::support::stand_in::StandIn;

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_charged_for_an_order_that_ran_out() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &["--account-rate", "100"]).await;
    let address = stripe.address().to_string();
    let mut shop = Shop::closed(dir, stripe).await;
    shop.pay_with(&[]).await;
    shop.short_locks().await;
    let locked = shop.lock("150", "USD").await;
    // Stripe is down until nobody waits for the money any more.
    let away = std::mem::replace(&mut shop.stripe, StandIn::start(shop.dir.path(), "stripe", &[]).await);
    away.stop();
    locked.pay("pm_card_visa");
    locked.until("cancelled").await;
    shop.stripe = StandIn::start(shop.dir.path(), "stripe", &["--listen", &address]).await;
    locked.settled("voided").await;
    assert_eq!(locked.shown().await["status"], "cancelled");
    let held = shop.charges(&locked.order).await.into_iter().filter(|(status, _)| status == "requires_capture").count();
    assert_eq!(held + shop.requests(|row| row["endpoint"] == "confirm").await.len(), 0, "nothing is begun");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failure_at_any_step_costs_neither_ticket_nor_money() {
    let shop = Shop::open().await;
    for (endpoint, status, effect) in [
        ("create", "500", "0"),
        ("create", "500", "1"),
        ("confirm", "500", "0"),
        ("confirm", "500", "1"),
        ("confirm", "409", "0"),
        ("capture", "500", "1"),
        ("capture", "424", "0"),
        ("capture", "429", "0"),
    ] {
        let fault = [("endpoint", endpoint), ("status", status), ("effect", effect)];
        shop.stripe.control("fault", &fault).await;
        let (locked, _) = shop.buy("pm_card_visa").await;
        locked.settled("captured").await;
        let taken = shop.charges(&locked.order).await.into_iter().filter(|(status, _)| status == "succeeded").count();
        assert_eq!(taken, 1, "{endpoint} {status} {effect}");
    }
    // A day later Stripe has forgotten all keys, and nobody is charged again.
    shop.stripe.control("clock", &[("hours", "25")]).await;
    tokio::time::sleep(Duration::from_secs(2)).await;
    let (is_clean, report) = shop.reconcile().await;
    assert!(is_clean && report["captured"] == 8, "{report}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejected_capture_is_tried_again_under_a_new_key() {
    let shop = Shop::open().await;
    for is_asked_by_operator in [false, true] {
        shop.refuse_captures("1").await;
        let (locked, reply) = shop.buy("pm_card_visa").await;
        assert_eq!(reply.status, 201, "{reply:?}");
        locked.settled("capture_failed").await;
        if is_asked_by_operator {
            let path = format!("/api/operator/payments/{}/capture", reply.body["id"].as_str().expect("an id"));
            shop.people
                .as_operator(ApiRequest::post(path, json!({})))
                .await
                .expect(202, "the capture")
                .expect("asked for");
        }
        locked.settled("captured").await;
        let is_of_order = |key: &str| key.starts_with(&locked.order);
        let captures =
            shop.requests(|row| row["endpoint"] == "capture" && row["key"].as_str().is_some_and(is_of_order)).await;
        assert_ne!(captures[0]["key"], captures[1]["key"], "{captures:?}");
    }
    assert!(shop.troubled().await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn two_clusters_on_one_account_never_meet() {
    let one = Shop::open().await;
    let dir = TestDir::new();
    let log = TestDir::new();
    let mut other = Shop::closed(dir, StandIn::start(log.path(), "stripe", &[]).await).await;
    // The second shop uses the first one's account.
    other.stripe.url.clone_from(&one.stripe.url);
    other.pay_with(&["--public-url", "https://other.example"]).await;
    for _ in 0..4 {
        for shop in [&one, &other] {
            let sold = shop.sold("pm_card_visa").await;
            assert!(!sold.order.is_empty());
        }
    }
    let statement = one.stripe.control("statement", &[]).await;
    let taken = statement.as_array().expect("rows").iter().filter(|row| row["status"] == "succeeded").count();
    assert_eq!(taken, 8, "{statement}");
    for shop in [&one, &other] {
        let (is_clean, report) = shop.reconcile().await;
        assert!(is_clean, "{report}");
        assert_eq!((report["captured"].as_u64(), report["others"].as_u64()), (Some(4), Some(4)));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn our_own_mistakes_decline_no_payment() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::closed(dir, stripe).await;
    // A live key with a card of test mode: Stripe rejects the request, and not the card.
    shop.use_key("sk_live_1").await;
    shop.pay_with(&["--public-url", "https://tickets.example"]).await;
    let locked = shop.lock("20", "USD").await;
    locked.pay("pm_card_visa");
    until("an operator is informed", async || shop.log("an operator has to look") > 0).await;
    assert_eq!(locked.shown().await["status"], "awaiting:payment", "the buyer keeps their ticket");
    shop.payment_until(&locked, "refused", |payment| payment["fault"].is_string()).await;
    assert_eq!(shop.troubled().await, *std::slice::from_ref(&locked.order));
    assert_eq!(shop.log("an operator has to look"), 1, "it is reported once");
    // Once the key is right, the same payment goes through.
    std::fs::write(shop.dir.path().join("stripe.key"), "sk_test_1").expect("written");
    shop.deployment.payments[0].stop();
    shop.deployment.payments[0].restart().await.expect("it starts");
    locked.settled("captured").await;
    assert!(shop.troubled().await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_at_their_bank_is_found_under_another_public_url() {
    let mut shop = Shop::open().await;
    let locked = shop.lock("20", "USD").await;
    locked.pay("pm_card_authenticationRequired");
    let intent = intent_of(&locked).await;
    locked.payment_until("sent to their bank", |payment| payment["nextAction"]["url"].is_string()).await;
    shop.deployment.payments[0].stop();
    shop.pay_with(&["--public-url", "https://new.example"]).await;
    assert_eq!(agree(&shop, &intent).await, format!("https://tickets.example/orders/{}", locked.order));
    tokio::time::timeout(Duration::from_secs(20), locked.settled("captured"))
        .await
        .expect("the webhook brings it at once");
}

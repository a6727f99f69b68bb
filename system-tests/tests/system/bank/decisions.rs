//! Tests of declines, slow authorisations and refunds.

use std::time::Duration;

use serde_json::json;

use super::{Money, Shop};
use crate::support::stripe::Stripe;
use crate::support::{TIMEOUT, http};

/// The buyer has time to begin to pay.
const LOCK_MS: u64 = 6_000;

async fn house_with_bank() -> Shop {
    let dir = tempfile::tempdir().expect("a directory");
    let bank = Stripe::bank(dir.path()).await;
    Shop::start(dir, bank).await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_last_declined_card_frees_the_ticket_and_costs_nothing() {
    let dir = tempfile::tempdir().expect("a directory");
    let stripe = Stripe::start(dir.path()).await;
    let shop = Shop::start(dir, stripe).await;
    shop.people.rule(json!({ "payment_attempts_max": 1 })).await;
    let declined = shop.people.lock_one().await;
    let reply = declined.pay("tok_chargeDeclined").await.expect("a response");
    assert_eq!((reply.status, reply.code()), (402, "payment_declined"), "{reply:?}");
    declined.until("cancelled").await;
    let next = shop.people.lock(&declined.ticket).await;
    assert_eq!(next.pay("tok_visa").await.expect("paid").status, 201);
    next.settled("captured").await;
    shop.audit(&[(&declined, Money::Declined), (&next, Money::Taken)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_declined_buyer_keeps_the_ticket_and_pays_with_the_third_card() {
    let shop = house_with_bank().await;
    let buyer = shop.people.lock_one().await;
    for (card, attempts_left) in [("tok_chargeDeclined", 2), ("tok_chargeDeclinedLostCard", 1)] {
        let reply = buyer.pay(card).await.expect("a response");
        assert_eq!((reply.status, &reply.body["attemptsLeft"]), (402, &json!(attempts_left)), "{reply:?}");
        assert_eq!(buyer.shown().await["status"], "created");
    }
    assert_eq!(buyer.pay("tok_visa").await.expect("paid").status, 201);
    buyer.settled("captured").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_bank_inside_the_grace_does_not_cost_the_ticket() {
    let shop = house_with_bank().await;
    shop.people.rule(json!({ "lock_ttl_ms": LOCK_MS, "payment_grace_ms": 120_000 })).await;
    let asked = shop.people.lock_one().await;
    // The end of the lock without the grace, counted from a moment after it began.
    let lock_is_over = tokio::time::Instant::now() + Duration::from_millis(LOCK_MS);
    asked.pay("tok_3dsNever");
    let waits = asked.payment_until("sent to their bank", |payment| payment["nextAction"]["url"].is_string()).await;
    let url = waits["nextAction"]["url"].as_str().expect("where the bank asks").to_string();
    tokio::time::sleep_until(lock_is_over).await;
    assert_eq!(asked.shown().await["status"], "awaiting:payment", "the grace keeps the ticket");
    let response = http(TIMEOUT).post(&url).form(&[("answer", "yes")]).send().await.expect("the bank answers");
    assert!(response.status().is_success(), "{url}: {}", response.status());
    asked.until("complete").await;
    asked.settled("captured").await;
    shop.audit(&[(&asked, Money::Taken)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_operator_gives_the_money_back_once() {
    let shop = house_with_bank().await;
    let (kept, given_back) = (shop.people.lock_one().await, shop.people.lock_one().await);
    for bought in [&kept, &given_back] {
        assert_eq!(bought.pay("tok_visa").await.expect("paid").status, 201);
        bought.settled("captured").await;
    }
    shop.people.refund(&given_back.order).await;
    given_back.settled("refunded").await;
    assert_eq!(given_back.shown().await["status"], "refunded");
    shop.audit(&[(&kept, Money::Taken), (&given_back, Money::GivenBack)]).await;
}

//! Tests of authorisations that arrive after the lock has ended. The order is completed only if no other buyer has the
//! ticket.

use serde_json::json;

use super::{Money, Shop};
use crate::support::TestDir;
use crate::support::WAIT;
use crate::support::people::Locked;
use crate::support::stripe::{Caught, Moment, Step, Stripe};

/// Long enough to begin a payment, and short enough to wait for its end.
const LOCK_MS: u64 = 6_000;

/// Returns a buyer whose lock expired while the authorisation was pending. The provider has not responded yet.
async fn out_of_time(shop: &Shop<Stripe>) -> (Locked, Caught) {
    shop.people.rule(json!({ "lock_ttl_ms": LOCK_MS, "payment_grace_ms": 1 })).await;
    let late = shop.people.lock_one().await;
    let trap = shop.stripe.trap_for(&late.order, Step::Confirm, Moment::Arrived);
    late.pay("tok_visa");
    let caught = tokio::time::timeout(WAIT, trap).await.expect("the bank is asked").expect("the proxy runs");
    late.until("cancelled").await;
    // The next buyer has enough time.
    shop.people.rule(json!({ "lock_ttl_ms": 900_000, "payment_grace_ms": 120_000 })).await;
    (late, caught)
}

async fn shop() -> Shop<Stripe> {
    let dir = TestDir::new();
    let stripe = Stripe::start(dir.path()).await;
    Shop::start(dir, stripe).await
}

#[tokio::test(flavor = "multi_thread")]
async fn late_authorisations_of_sold_tickets_are_voided() {
    let shop = shop().await;
    let (late, caught) = out_of_time(&shop).await;
    let other = shop.people.lock(&late.ticket).await;
    assert_eq!(other.pay("tok_visa").await.expect("paid").status, 201);
    other.settled("captured").await;
    drop(caught);
    late.settled("voided").await;
    assert_eq!(
        (late.shown().await["status"].as_str(), other.shown().await["status"].as_str()),
        (Some("cancelled"), Some("complete"))
    );
    shop.audit(&[(&late, Money::LetGo), (&other, Money::Taken)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn late_authorisations_of_free_tickets_complete() {
    let shop = shop().await;
    let (late, caught) = out_of_time(&shop).await;
    drop(caught);
    late.until("complete").await;
    late.settled("captured").await;
    shop.audit(&[(&late, Money::Taken)]).await;
}

//! Tests of several instances of the payments service, which divide the payments and Stripe's rate limit.

use futures_util::future::join_all;
use futures_util::{StreamExt, stream};
use serde_json::{Value, json};

use super::{Shop, metric, until};
use crate::support::TestDir;
use crate::support::people::Locked;
use crate::support::stand_in::StandIn;

const PUBLIC_URL: [&str; 2] = ["--public-url", "https://tickets.example"];
/// Live keys know no test cards, but the fake goes by the card's name all the same.
const CARD: &str = "visa";
/// The buyers who pay at the same time.
const AT_ONCE: usize = 100;

impl Shop {
    /// Opens a shop with a live key and Stripe's own limits.
    async fn live(nodes: usize, instances: usize, flags: &[&str]) -> Shop {
        let dir = TestDir::new();
        let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
        let mut shop = Shop::with_nodes(dir, stripe, nodes, &[]).await;
        shop.use_key("sk_live_1").await;
        for _ in 0..instances {
            shop.pay_with(&[&PUBLIC_URL, flags].concat()).await;
        }
        shop.counts_instances(instances).await;
        shop
    }

    /// Waits until the last `count` instances know that they are so many.
    async fn counts_instances(&self, count: usize) {
        for instance in self.deployment.payments.iter().rev().take(count) {
            let is_known = async || metric(instance, "holdfast_payments_instances", &[]).await == count as f64;
            until("each instance knows of the others", is_known).await;
        }
    }

    async fn locks(&self, count: usize) -> Vec<Locked> {
        stream::iter(0..count).map(|_| self.lock("20", "USD")).buffer_unordered(8).collect().await
    }

    /// Lets all buyers pay, and waits until Stripe has their money.
    async fn charge(&self, locks: &[Locked]) {
        let captures = async || self.accepted("capture").await;
        let before = captures().await;
        let pay = async |locked: &Locked| drop(locked.pay(CARD).await.expect("a response"));
        stream::iter(locks).for_each_concurrent(AT_ONCE, pay).await;
        until("all money is taken", async || captures().await >= before + locks.len()).await;
    }

    async fn accepted(&self, endpoint: &str) -> usize {
        self.requests(|row| row["endpoint"] == endpoint && row["status"] == 200).await.len()
    }

    async fn is_reconciled(&self, locks: &[Locked], earlier: usize) {
        stream::iter(locks).for_each_concurrent(8, |locked| locked.settled("captured")).await;
        let report: Value = self.reconcile().await.1;
        assert_eq!(
            (&report["differences"], &report["captured"]),
            (&json!([]), &json!(earlier + locks.len())),
            "{report}"
        );
    }
}

/// Lets 60 buyers pay, and returns the captures of each instance.
async fn captures_by_instance(shop: &Shop) -> Vec<f64> {
    let locks = shop.locks(60).await;
    shop.charge(&locks).await;
    shop.is_reconciled(&locks, 0).await;
    let requests = join_all(["create", "confirm", "capture"].map(|endpoint| shop.accepted(endpoint))).await;
    // On a busy machine, an instance may help with a payment that has waited for long.
    assert!(requests.iter().all(|count| (60..75).contains(count)), "{requests:?}");
    let captures = |instance| metric(instance, "holdfast_payments_steps_total", &["capture", "recorded"]);
    join_all(shop.deployment.payments.iter().map(captures)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn instances_with_their_own_rates_divide_the_payments_and_repeat_hardly_any_request() {
    let captures = captures_by_instance(&Shop::live(1, 3, &["--provider-rate", "8"]).await).await;
    assert!(captures.iter().all(|count| *count >= 5.0), "{captures:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn one_instance_uses_the_shared_limits_and_a_standby_takes_over_when_it_is_killed() {
    let mut shop = Shop::live(3, 3, &[]).await;
    let captures = captures_by_instance(&shop).await;
    let active = captures.iter().position(|count| *count >= 45.0).unwrap_or_else(|| panic!("{captures:?}"));
    let locks = shop.locks(20).await;
    drop(shop.deployment.payments.remove(active));
    shop.charge(&locks).await;
    shop.counts_instances(2).await;
    shop.is_reconciled(&locks, 60).await;
}

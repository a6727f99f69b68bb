//! A shop of the last release is upgraded during a sale, while refunds, challenges, late money and a payout are open.

use std::os::unix::fs::symlink;

use holdfast_cli::client::ApiRequest;
use holdfast_ledger::version::Versions;
use holdfast_measure::wait::until;
use serde_json::{Value, json};

use super::{Drill, Setting, USUAL};
use crate::members::done;
use crate::support::methods::offer_methods;
use crate::support::people::PRICE_MINOR;
use crate::support::shop::reconcile;
use crate::support::stripe::{Moment, Step};
use crate::support::{TestDir, program};

/// The seller's part of one ticket, after the fee of 10 %.
const PAYOUT_MINOR: u64 = PRICE_MINOR * 9 / 10;
/// The sale must outlast the upgrade, also with optimised binaries.
const TICKETS: usize = 40_000;

impl Drill {
    /// Returns the balance of the one seller who has an account at the provider.
    async fn balance(&self) -> Value {
        let balances = self.people.as_operator(ApiRequest::get("/api/operator/balances")).await.body;
        balances.as_array().unwrap().iter().find(|row| row["account"] == "ready").cloned().unwrap_or_default()
    }

    /// Sells one ticket, and requests the transfer of its price.
    async fn request_payout(&mut self) {
        let locked = self.people.lock_one().await;
        locked.pay("tok_visa");
        self.settled(&locked, Step::Capture).await;
        until("the sale is due", async || self.balance().await["due"] == PAYOUT_MINOR / 100).await;
        let payout = json!({ "sellerId": self.balance().await["sellerId"], "currency": "USD", "channel": "provider" });
        let reply = self.people.as_operator(ApiRequest::post("/api/operator/payouts", payout)).await;
        assert!(reply.status < 300, "{reply:?}");
    }

    /// Waits until the ledger has this many payouts, and requires the same of the provider.
    async fn until_paid_out(&self, count: u64) {
        until("the payout is booked", async || self.balance().await["paidOut"] == count * PAYOUT_MINOR / 100).await;
        let transfers = self.stripe.control("transfers", &[]).await;
        let amounts: Vec<_> = transfers.as_array().unwrap().iter().map(|row| row["amount"].clone()).collect();
        assert_eq!(amounts, vec![PAYOUT_MINOR; count as usize]);
    }

    async fn replace_services(&mut self) {
        let replace = async |drill: &mut Drill| {
            // The new service takes over a payment whose intent the old one has created, but not recorded.
            let (locked, created) = drill.brought_to(Step::Create, Moment::Done).await;
            drill.deployment.payments[0].pause().expect("it runs");
            let payments = drill.deployment.payments[0].twin().await.expect("it starts");
            let notifications = drill.deployment.notifications[0].twin().await.expect("it starts");
            drill.settled(&locked, Step::Create).await;
            drill.deployment.payments[0].resume().expect("it runs");
            drop(created);
            drill.load.wait_for(20).await;
            std::mem::replace(&mut drill.deployment.payments[0], payments).stop();
            std::mem::replace(&mut drill.deployment.notifications[0], notifications).stop();
            // The refund keeps this sale out of the seller's next payout.
            drill.people.refund(&locked.order).await;
            drill.settled(&locked, Step::Refund).await;
        };
        self.with_open_money(Moment::Done, replace).await;
        let sent = self.mail.taken().len();
        until("the new service sends emails", async || self.mail.taken().len() >= sent + 20).await;
    }

    async fn replace_nodes(&mut self) {
        for (node, late) in [Moment::Arrived, Moment::Done, Moment::Arrived].into_iter().enumerate() {
            let replace = async |drill: &mut Drill| {
                let cluster = &mut drill.deployment.cluster;
                assert_eq!(cluster.stop(node).expect("it stops"), Some(0));
                cluster.restart(node).expect("it starts");
                cluster.wait_for_voters().await.expect("all vote again");
            };
            self.with_open_money(late, replace).await;
        }
    }
}

/// The released build pays one payout and requests a second, which the provider holds back until after the raise.
async fn upgrade(order: &str, replace_all: impl AsyncFnOnce(&mut Drill)) {
    let dir = TestDir::new();
    let installed = dir.path().join("holdfast");
    symlink(std::env::var_os("HOLDFAST_RELEASED").expect("the path of a released binary"), &installed).expect("a link");
    let mut drill = Drill::of_build(installed.clone(), Setting { payments: 1, tickets: TICKETS, ..USUAL }).await;
    let version = |drill: &Drill| done(&drill.deployment.cluster, 0, &["version"])["version"].clone();
    assert_ne!(version(&drill), Versions::SHIPPED.max);
    drill.people.payout_policy(json!({ "enabled": true, "feePercent": "10", "delayDays": 0 })).await;
    drill.people.onboard(&drill.stripe.behind, "US").await;
    drill.request_payout().await;
    drill.until_paid_out(1).await;
    drill.stripe.control("fault", &[("endpoint", "transfer"), ("hold", "1")]).await;
    drill.request_payout().await;
    until("the transfer is in flight", async || drill.stripe.control("held", &[]).await["held"] == true).await;
    offer_methods(&drill.people).await;
    // The buyer leaves this challenge open until after the raise.
    let stuck = drill.pay_by_form(&[("type", "card"), ("card", "pm_card_threeDSecure2Required")]).await;
    let payment = stuck.payment_until("begun", |payment| payment["intentId"].is_string()).await;
    let is_challenged = |intent: &Value| intent["id"] == payment["intentId"] && intent["status"] == "requires_action";
    let books = async || drill.stripe.control("books", &[]).await;
    until("the challenge is open", async || books().await["intents"].as_array().unwrap().iter().any(is_challenged))
        .await;

    std::fs::remove_file(&installed).expect("removed");
    symlink(program(), &installed).expect("a link");
    replace_all(&mut drill).await;
    drill.with_open_money(Moment::Done, async |drill| drop(done(&drill.deployment.cluster, 0, &["raise"]))).await;
    assert_eq!(version(&drill), Versions::SHIPPED.max);
    drill.people.release(&stuck.order).await;
    drill.settled(&stuck, Step::Cancel).await;

    let balance = drill.balance().await;
    assert!(!balance["requested"].is_null(), "the payout still waits: {balance}");
    drill.stripe.control("release", &[]).await;
    // The transfer's backoff has grown for as long as the upgrade took. A restarted service retries at once.
    drill.deployment.payments[0].stop();
    drill.deployment.payments[0].restart().await.expect("it starts");
    drill.until_paid_out(2).await;
    drill.request_payout().await;
    drill.until_paid_out(3).await;
    let (agrees, report) = reconcile(&drill.deployment, &drill.dir, &drill.stripe.url, &[]).await;
    println!("{report}");
    assert!(agrees && report["differences"] == json!([]) && report["transfers"] == 3);
    drill.end("upgrade", order).await.assert_clean();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a released binary: make upgrade-test"]
async fn a_released_cluster_gets_the_new_services_first() {
    let replace_all = async |drill: &mut Drill| {
        drill.replace_services().await;
        drill.replace_nodes().await;
    };
    upgrade("the services, the nodes, and the raise", replace_all).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a released binary: make upgrade-test"]
async fn a_released_cluster_gets_the_new_services_last() {
    let replace_all = async |drill: &mut Drill| {
        drill.replace_nodes().await;
        drill.replace_services().await;
    };
    upgrade("the nodes, the services, and the raise", replace_all).await;
}

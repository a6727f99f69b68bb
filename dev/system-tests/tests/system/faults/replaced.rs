//! Processes are replaced: services without a disk, as pods are, and those of a released build.

use std::os::unix::fs::symlink;

use holdfast_ledger::version::Versions;
use serde_json::json;

use super::{Drill, Setting, USUAL};
use crate::members::done;
use crate::support::shop::reconcile;
use crate::support::stripe::{Moment, Step};
use crate::support::{TestDir, program};

#[tokio::test(flavor = "multi_thread")]
async fn new_instances_with_an_empty_broker_neither_repeat_nor_lose_an_email() {
    // Rejected emails may still wait for their retries when the instances stop.
    let mut drill = Drill::start(Setting { mails_refused: 10, ..USUAL }).await;
    drill.load.wait_for(20).await;
    holdfast_measure::wait::until("emails are sent", async || drill.mail.taken().len() >= 10).await;
    let deployment = &mut drill.deployment;
    deployment.notifications[0].stop();
    deployment.broker.kill();
    deployment.broker.wipe().expect("its store is removed");
    deployment.broker.restart().await.expect("the broker starts");
    deployment.notifications[0].restart().await.expect("it starts");
    let second = deployment.notifications[0].twin().await.expect("it starts");
    deployment.notifications.push(second);
    let outcome = drill.end("all replaced", "the broker and the notifications service lose their data").await;
    outcome.assert_clean();
    assert_eq!(outcome.mails_repeated, 0);
}

impl Drill {
    /// Makes a change while two refunds are open: the provider has made one of them, and has not seen the other.
    async fn with_open_refunds(&mut self, change: impl AsyncFnOnce(&mut Drill)) {
        let (unseen, first) = self.brought_to(Step::Refund, Moment::Arrived).await;
        let (made, second) = self.brought_to(Step::Refund, Moment::Done).await;
        change(self).await;
        first.drop_answer();
        second.drop_answer();
        self.settled(&unseen, Step::Refund).await;
        self.settled(&made, Step::Refund).await;
        self.load.wait_for(20).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a released binary: make upgrade-test"]
async fn a_released_cluster_gets_the_new_services_first() {
    let dir = TestDir::new();
    let installed = dir.path().join("holdfast");
    symlink(std::env::var_os("HOLDFAST_RELEASED").expect("the path of a released binary"), &installed).expect("a link");
    let mut drill = Drill::of_build(installed.clone(), Setting { payments: 1, ..USUAL }).await;
    std::fs::remove_file(&installed).expect("removed");
    symlink(program(), &installed).expect("a link");
    let deployment = &mut drill.deployment;
    for old in deployment.payments.iter_mut().chain(&mut deployment.notifications) {
        let new = old.twin().await.expect("it starts");
        drill.load.wait_for(20).await;
        std::mem::replace(old, new).stop();
    }
    let (sent, mail) = (drill.mail.taken().len(), &drill.mail);
    drill.load.wait_for(20).await;
    holdfast_measure::wait::until("the new service sends emails", async || mail.taken().len() >= sent + 20).await;
    for node in 0..3 {
        let replace = async |drill: &mut Drill| {
            let cluster = &mut drill.deployment.cluster;
            assert_eq!(cluster.stop(node).expect("it stops"), Some(0));
            cluster.restart(node).expect("it starts");
            cluster.wait_for_voters().await.expect("all vote again");
        };
        drill.with_open_refunds(replace).await;
    }
    drill.with_open_refunds(async |drill| drop(done(&drill.deployment.cluster, 0, &["raise"]))).await;
    assert_eq!(done(&drill.deployment.cluster, 0, &["version"])["version"], Versions::SHIPPED.max);
    let (agrees, report) = reconcile(&drill.deployment, &drill.dir, &drill.stripe.url, &[]).await;
    println!("{report}");
    assert!(agrees && report["differences"] == json!([]));
    drill.end("update", "the services and then the nodes are replaced, and the version is raised").await.assert_clean();
}

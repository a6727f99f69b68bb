//! Services without a disk are replaced, as pods are.

use std::os::unix::fs::symlink;

use super::{Drill, Setting, USUAL};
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
        assert_eq!(deployment.cluster.stop(node).expect("it stops"), Some(0));
        deployment.cluster.restart(node).expect("it starts");
        deployment.cluster.wait_for_voters().await.expect("all vote again");
        drill.load.wait_for(20).await;
    }
    drill.end("update", "the services are replaced, and then the nodes").await.assert_clean();
}

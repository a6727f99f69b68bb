//! Services without a disk are replaced, as pods are.

use super::{Drill, Setting, USUAL};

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

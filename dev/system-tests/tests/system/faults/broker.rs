//! Faults of the broker.

use super::{Drill, Outcome, Setting, USUAL};
use crate::support::old_broker;

/// Number of purchases while the broker is unavailable, and after it came back.
const BETWEEN: u64 = 15;

pub async fn killed(setting: Setting) -> Outcome {
    let mut drill = Drill::start(setting).await;
    for _ in 0..3 {
        drill.deployment.broker.kill();
        drill.load.wait_for(BETWEEN).await;
        drill.deployment.broker.restart().await.expect("the broker starts");
        drill.load.wait_for(BETWEEN).await;
    }
    drill.end("broker killed", format!("{}: SIGKILL three times under load", setting.server)).await
}

pub async fn halted(setting: Setting) -> Outcome {
    let drill = Drill::start(setting).await;
    for _ in 0..2 {
        drill.deployment.broker.pause().expect("it runs");
        drill.load.wait_for(BETWEEN).await;
        drill.deployment.broker.resume().expect("it runs");
        drill.load.wait_for(BETWEEN).await;
    }
    drill.end("broker halted", format!("{}: SIGSTOP twice under load", setting.server)).await
}

pub async fn wiped(setting: Setting) -> Outcome {
    let mut drill = Drill::start(setting).await;
    drill.load.wait_for(BETWEEN).await;
    drill.deployment.broker.kill();
    drill.deployment.broker.wipe().expect("its store is removed");
    drill.load.wait_for(BETWEEN).await;
    drill.deployment.broker.restart().await.expect("the broker starts");
    drill.end("broker wiped", format!("{}: killed, its store removed, started", setting.server)).await
}

pub async fn set_back(setting: Setting) -> Outcome {
    let mut drill = Drill::start(setting).await;
    let copy = drill.dir.path().join("copy");
    drill.load.wait_for(BETWEEN).await;
    drill.deployment.broker.stop();
    drill.deployment.broker.save_to(&copy).expect("a copy");
    drill.deployment.broker.restart().await.expect("the broker starts");
    drill.load.wait_for(BETWEEN).await;
    drill.deployment.broker.kill();
    drill.deployment.broker.restore_from(&copy).expect("the older copy");
    drill.load.wait_for(BETWEEN).await;
    drill.deployment.broker.restart().await.expect("the broker starts");
    drill.end("broker set back", format!("{}: killed, an older copy of its store put back", setting.server)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_broker_is_killed() {
    killed(USUAL).await.assert_clean();
}

#[tokio::test(flavor = "multi_thread")]
async fn debians_broker_is_killed() {
    if let Some(server) = old_broker() {
        killed(Setting { server, ..USUAL }).await.assert_clean();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_broker_is_halted() {
    halted(USUAL).await.assert_clean();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_broker_is_wiped() {
    wiped(USUAL).await.assert_clean();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_broker_is_set_back() {
    set_back(USUAL).await.assert_clean();
}

#[tokio::test(flavor = "multi_thread")]
async fn debians_broker_is_set_back() {
    if let Some(server) = old_broker() {
        set_back(Setting { server, ..USUAL }).await.assert_clean();
    }
}

//! Disks and links that work badly but still work.

use std::time::Duration;

use holdfast_cli::client::Client;
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::faulty_network::{End, Flow, Net};
use holdfast_cli::testbed::sale::Seller;
use serde_json::{Value, json};

use super::{SlowSyncs, ask, has_problem, id, log, refused, until};
use crate::support::{TIMEOUT, TestDir, cluster, plan};

async fn seller(cluster: &Cluster, node: usize) -> Seller {
    let client = Client::new(&cluster.urls()[node..=node], TIMEOUT).expect("a client");
    Seller::sign_up(&client, "seller@degraded.example", "password").await.expect("a seller")
}

/// Returns tickets of about 300 bytes each in the log.
fn tickets(count: usize) -> Vec<Value> {
    (0..count).map(|number| json!({ "title": format!("{number:x<280}"), "price": 9 })).collect()
}

/// Starts three voters on a network that can fail, and returns them with the leader first.
async fn on_a_network(dir: &TestDir) -> (Cluster, [usize; 3]) {
    let cluster = Cluster::start_on(Net::default(), plan(dir.path(), 3)).await.expect("the cluster forms");
    let leader = cluster.wait_for_leader().await.expect("a leader");
    (cluster, [0, 1, 2].map(|next| (leader + next) % 3))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_is_elected_while_syncs_take_a_second() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let followers = [1, 2].map(|next| (leader + next) % 3);
    let seller = seller(&cluster, followers[0]).await;
    let _slow = followers.map(|node| SlowSyncs::of(&cluster, node, Duration::from_secs(1)));
    cluster.kill(leader);

    let term = async || cluster.status().await[followers[0]].as_ref().map(|status| status.term);
    seller.create(&tickets(1)).await.expect("a leader commits");
    let elected_in = term().await;
    seller.create(&tickets(1)).await.expect("it commits again");
    assert_eq!(term().await, elected_in, "slow writes depose no leader");
    assert!(followers.iter().any(|node| log(&cluster, *node).contains("storing a vote is slow")));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_whose_links_drop_large_packets_steps_down_and_is_no_spare() {
    let dir = TestDir::new();
    let (mut cluster, [old, near, far]) = on_a_network(&dir).await;
    let (seller, old_id) = (seller(&cluster, near).await, id(&cluster, old).await);
    for other in [near, far] {
        cluster.net().set(End::Node(old), End::Node(other), Flow::SmallOnly { bytes_max: 1_400 });
    }
    seller.create(&tickets(30)).await.expect("the others elect a leader, and commit");
    assert!(has_problem(&ask(&cluster, near, &["status"]).1, old_id, "stepped_down"), "{}", log(&cluster, old));

    for other in [near, far] {
        cluster.net().set(End::Node(other), End::Node(old), Flow::SmallOnly { bytes_max: 1_400 });
    }
    seller.create(&tickets(30)).await.expect("the others commit");
    until("it counts as stalled", async || {
        let (_, status) = ask(&cluster, near, &["status"]);
        has_problem(&status, old_id, "replication_stalls") && status["before"]["faults_tolerated_now"] == 0
    })
    .await;
    refused(&cluster, near, &["transfer", &old_id.to_string(), "--dry-run"], "stalled");
    cluster.net().heal();
    until("it is a spare again", async || ask(&cluster, near, &["status"]).1["before"]["faults_tolerated_now"] == 1)
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_voter_on_a_slow_link_catches_up_and_cannot_lead_before() {
    let dir = TestDir::new();
    let (mut cluster, [leader, near, far]) = on_a_network(&dir).await;
    let (seller, far_id) = (seller(&cluster, leader).await, id(&cluster, far).await.to_string());
    cluster.kill(far);
    // One entry, which takes ten seconds on the link.
    seller.create(&tickets(1_000)).await.expect("tickets");
    for other in [leader, near] {
        cluster.net().set(End::Node(other), End::Node(far), Flow::Slow { bytes_per_s: 30_000 });
    }
    cluster.restart(far).expect("starts");
    let transfer = || ask(&cluster, leader, &["transfer", &far_id, "--dry-run"]);
    until("it is too far behind to lead", async || transfer().1["error"]["code"] == "lags").await;
    until("it has caught up", async || transfer().0 == 0).await;
    cluster.kill(near);
    seller.create(&tickets(1)).await.expect("it was a spare");
}

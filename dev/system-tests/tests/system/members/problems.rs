//! Problems that stop no node show in its log, its metrics and `cluster status`, until they end.

use std::fs;
use std::time::Duration;

use holdfast_cli::client::Client;
use holdfast_cli::node::operator::StatusView;
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::sale::Seller;
use serde_json::json;

use super::{SlowSyncs, ask, has_problem, id, log, readyz, until};
use crate::support::small_disk::SmallDisk;
use crate::support::{Load, TIMEOUT, TestDir, WAIT, cluster, holdfast, http, text};

/// Waits until the node's metric counts this many problems of a kind.
async fn until_counted(cluster: &Cluster, node: usize, kind: &str, count: u32) {
    let url = format!("http://{}/metrics", cluster.members[node].operator);
    let line = format!("holdfast_problems{{kind=\"{kind}\"}} {count}\n");
    until(&line, async || match http(WAIT).get(&url).send().await {
        Ok(response) => response.text().await.is_ok_and(|page| page.contains(&line)),
        Err(_) => false,
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_voter_and_a_lost_quorum_are_problems_until_it_is_back() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 2).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    cluster.kill(1 - leader);
    for kind in ["member_down", "not_serving"] {
        until_counted(&cluster, leader, kind, 1).await;
    }
    cluster.restart(1 - leader).expect("starts");
    for kind in ["member_down", "not_serving"] {
        until_counted(&cluster, leader, kind, 0).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_whose_disk_hangs_transfers_leadership_and_counts_as_failed() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 3).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let (other, leader_id) = ((leader + 1) % 3, id(&cluster, leader).await);
    let client = Client::new(&cluster.urls()[other..=other], TIMEOUT).expect("a client");
    let seller = Seller::sign_up(&client, "seller@hung.example", "password").await.expect("a seller");

    let hung = SlowSyncs::of(&cluster, leader, Duration::from_secs(600));
    until("it is not ready", async || {
        seller.create(&[json!({ "title": "A", "price": 5 })]).await.expect("the others commit");
        readyz(&cluster, leader).await == 503
    })
    .await;
    let is_led_by_another =
        |all: &[Option<StatusView>]| all[other].as_ref().is_some_and(|it| it.leader.is_some_and(|id| id != leader_id));
    cluster.wait_for("another node leads", is_led_by_another).await.expect("another node leads");
    until_counted(&cluster, leader, "disk_hangs", 1).await;
    until("its log says so", async || log(&cluster, leader).contains("the disk hangs")).await;
    let (_, status) = ask(&cluster, other, &["status"]);
    assert_eq!(status["before"]["faults_tolerated_now"], 0, "{status}");
    assert!(has_problem(&status, leader_id, "disk_hangs"), "{status}");

    drop(hung);
    cluster.wait_for_voters().await.expect("it is ready again");
    until_counted(&cluster, leader, "disk_hangs", 0).await;
    let load = Load::start(&cluster, 3, 100).await;
    load.wait_for(3).await;
    load.end(&cluster).await;
}

/// Starts a restored cluster of one node. Its log lacks the beginning, so a joining node needs a snapshot.
async fn restored(dir: &std::path::Path) -> Cluster {
    let mut cluster = cluster(dir, 1).await;
    let succeeds = |args: &[&str]| {
        let output = holdfast(args);
        assert!(output.status.success(), "{args:?}: {}", text(&output.stderr));
    };
    let (store, data) = (dir.join("store"), cluster.members[0].data.clone());
    let (store, data) = (store.to_str().expect("a path of text"), data.to_str().expect("a path of text"));
    succeeds(&["backup", "create", "--to", store, "--operator", &cluster.members[0].operator.to_string()]);
    cluster.kill(0);
    fs::remove_dir_all(data).expect("removed");
    succeeds(&["backup", "restore", "--from", store, "--data", data]);
    cluster.restart(0).expect("starts");
    cluster.wait_for_leader().await.expect("it leads");
    cluster
}

#[tokio::test(flavor = "multi_thread")]
async fn a_joining_node_without_room_for_the_snapshot_says_how_much_it_needs() {
    let dir = TestDir::new();
    let data = dir.path().join("node-2");
    fs::create_dir(&data).expect("a directory");
    let disk = SmallDisk::mount(&data).expect("the right to mount");
    let mut cluster = restored(dir.path()).await;
    let joining = cluster.grow(vec!["--join".into(), cluster.members[0].operator.to_string()]).expect("starts");

    until_counted(&cluster, 0, "snapshot_fails", 1).await;
    let shown = text(&holdfast(&["cluster", "status", "--operator", &cluster.members[0].operator.to_string()]).stdout);
    let reason = "MB of disk space, and ";
    assert!(shown.contains("PROBLEM at node") && shown.contains(reason), "{shown}");
    until("both logs say so", async || [0, joining].iter().all(|node| log(&cluster, *node).contains(reason))).await;

    disk.grow();
    cluster.wait_for("it has caught up", |all| all[joining].as_ref().is_some_and(|it| it.ready)).await.expect("ready");
    until_counted(&cluster, 0, "snapshot_fails", 0).await;
}

//! A copy of a node takes over while its original still runs, a node moves while a voter is lost, and histories diverge.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use holdfast_cli::client::Client;
use holdfast_cli::node::operator::StatusView;
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::faulty_network::{End, Flow, Net};
use holdfast_cli::testbed::sale::Seller;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use super::{ask, done, has_problem, id, log, until};
use crate::support::{TIMEOUT, TestDir, cluster, holdfast_beside, plan, text};

/// The index of the node that runs on the copy.
const COPY: usize = 3;

fn signal(cluster: &Cluster, node: usize, signal: Signal) {
    let pid = cluster.members[node].pid().and_then(|pid| Pid::from_raw(pid as i32)).expect("it runs");
    kill_process(pid, signal).expect("the signal is sent");
}

fn copy(from: &Path, to: &Path) {
    assert!(Command::new("cp").arg("-a").arg(from).arg(to).status().expect("cp").success());
}

/// Starts a node at other addresses, on a copy of the data directory of one that is halted or stopped.
fn start_copy(cluster: &mut Cluster, original: usize) {
    let data = &cluster.members[original].data;
    copy(data, &data.with_file_name(format!("node-{}", COPY + 1)));
    assert_eq!(cluster.grow(Vec::new()).expect("starts"), COPY);
}

async fn wait_until_the_copy_is_ready(cluster: &Cluster) {
    let is_ready = |all: &[Option<StatusView>]| all[COPY].as_ref().is_some_and(|it| it.ready);
    cluster.wait_for("the copy is ready", is_ready).await.expect("the copy takes over");
}

/// Returns whether these nodes have applied the same log, and all of it.
fn is_level<'a>(nodes: impl Iterator<Item = &'a StatusView>) -> bool {
    let mut ends = nodes.flat_map(|it| [it.applied_index, it.last_log_index]);
    ends.next().is_some_and(|first| ends.all(|end| end == first))
}

/// Waits until the nodes have written what they write after their start. A copy that lacks an entry which its original
/// has acknowledged is rejected.
async fn wait_until_at_rest(cluster: &Cluster) {
    until("the log does not grow", async || {
        let before = cluster.status().await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        is_level(before.iter().chain(&cluster.status().await).flatten())
    })
    .await;
}

/// Waits until all nodes but the original have applied the copy's address.
async fn wait_until_moved(cluster: &Cluster, original: usize) {
    let has_moved = |all: &[Option<StatusView>]| {
        let others = || all.iter().enumerate().filter(|(node, _)| *node != original).filter_map(|(_, it)| it.as_ref());
        let is_recorded =
            |it: &StatusView| it.members.iter().any(|member| Some(&member.peer_addr) == it.peer_addr.as_ref());
        others().count() == 3 && others().all(is_recorded) && is_level(others())
    };
    cluster.wait_for("the move is committed", has_moved).await.expect("the copy takes over");
}

fn cut(cluster: &mut Cluster, one: usize, other: usize) {
    cluster.net().set(End::Node(one), End::Node(other), Flow::Held);
    cluster.net().set(End::Node(other), End::Node(one), Flow::Held);
}

/// Waits until a node has exited with code 6 for this reason.
async fn assert_exits(cluster: &mut Cluster, node: usize, reason: &str) {
    let has_said = || log(cluster, node).lines().any(|line| line.starts_with("holdfast: "));
    until("it exits", async || has_said()).await;
    assert!(log(cluster, node).contains(reason), "{}", log(cluster, node));
    assert_eq!(cluster.stop(node).expect("it has ended"), Some(6));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_original_behind_a_partition_is_in_no_quorum_once_its_copy_has_taken_over() {
    let dir = TestDir::new();
    let mut cluster = Cluster::start_on(Net::default(), plan(dir.path(), 3)).await.expect("the cluster forms");
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let [third, original] = [1, 2].map(|next| (leader + next) % 3);
    let client = Client::new(&cluster.urls()[leader..=leader], TIMEOUT).expect("a client");
    let seller = Seller::sign_up(&client, "seller@twins.example", "password").await.expect("a seller");
    wait_until_at_rest(&cluster).await;

    // No node reaches both twins, so none can tell that there are two.
    for (one, other) in [(original, leader), (original, COPY), (third, COPY)] {
        cut(&mut cluster, one, other);
    }
    signal(&cluster, original, Signal::STOP);
    start_copy(&mut cluster, original);
    signal(&cluster, original, Signal::CONT);
    wait_until_moved(&cluster, original).await;

    // The third voter has a longer log than the original, and would win its vote.
    cut(&mut cluster, third, leader);
    let tickets = seller.create(&[json!({ "title": "Seat", "price": 5 })]).await.expect("the copy counts");
    let has_no_leader = |all: &[Option<StatusView>]| all[third].as_ref().is_some_and(|it| it.leader.is_none());
    cluster.wait_for("the third voter has lost the leader", has_no_leader).await.expect("it elects nobody");
    // Several election timeouts.
    tokio::time::sleep(Duration::from_secs(3)).await;
    assert!(has_no_leader(&cluster.status().await), "{}", log(&cluster, third));

    cluster.net().heal();
    assert_exits(&mut cluster, original, "was started twice").await;
    let at_third = Client::new(&cluster.urls()[third..=third], TIMEOUT).expect("a client");
    let listed = at_third.list("/api/tickets", None, 10).await.expect("tickets");
    assert_eq!(listed.iter().map(|ticket| ticket["id"].as_str()).collect::<Vec<_>>(), [Some(&*tickets[0])]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_halted_original_exits_when_it_resumes_after_its_copy_has_taken_over() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let original = (cluster.wait_for_leader().await.expect("a leader") + 1) % 3;
    wait_until_at_rest(&cluster).await;
    signal(&cluster, original, Signal::STOP);
    start_copy(&mut cluster, original);
    wait_until_moved(&cluster, original).await;
    signal(&cluster, original, Signal::CONT);
    assert_exits(&mut cluster, original, "was started twice").await;
    wait_until_the_copy_is_ready(&cluster).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_moves_while_another_is_lost_counts_on_an_operators_word() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let moved_id = id(&cluster, 1).await;
    wait_until_at_rest(&cluster).await;
    cluster.kill(2);
    cluster.kill(1);
    start_copy(&mut cluster, 1);
    until("it says what it waits for", async || log(&cluster, COPY).contains("--old-processes-stopped")).await;
    until("the cluster has no quorum", async || {
        let (code, status) = ask(&cluster, COPY, &["status"]);
        code != 0 && has_problem(&status, moved_id, "move_unconfirmed")
    })
    .await;

    let operators = [0, COPY].map(|node| cluster.members[node].operator.to_string()).join(",");
    let met = holdfast_beside(&["cluster", "meet", "--old-processes-stopped", "--operator", &operators]).await;
    assert!(met.status.success(), "{}", text(&met.stderr));
    wait_until_the_copy_is_ready(&cluster).await;
    assert!(!has_problem(&done(&cluster, COPY, &["status"]), moved_id, "move_unconfirmed"));
}

/// Old copies of most data directories begin a second history, which no node can prevent.
#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_committed_log_contradicts_the_leaders_exits() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let ids = [id(&cluster, 0).await, id(&cluster, 1).await].map(|id| id.to_string());
    let kept = [0, 1].map(|node| dir.path().join(format!("kept-{node}")));
    (0..3).for_each(|node| cluster.kill(node));
    (0..2).for_each(|node| copy(&cluster.members[node].data, &kept[node]));
    (0..3).for_each(|node| cluster.restart(node).expect("starts"));
    let client = Client::new(&cluster.urls()[2..], TIMEOUT).expect("a client");
    let seller = Seller::sign_up(&client, "seller@twins.example", "password").await.expect("a seller");
    for _ in 0..20 {
        seller.create(&[json!({ "title": "Seat", "price": 5 })]).await.expect("a ticket");
    }
    cluster.kill(0);
    cluster.kill(1);
    let first_term =
        cluster.wait_for("a status", |all| all[2].is_some()).await.expect("it runs")[2].as_ref().map(|it| it.term);
    assert_eq!(cluster.stop(2).expect("stops"), Some(0));

    for (node, kept) in kept.iter().enumerate() {
        std::fs::remove_dir_all(&cluster.members[node].data).expect("removed");
        copy(kept, &cluster.members[node].data);
        cluster.restart(node).expect("starts");
    }
    until("the second history has a later term", async || {
        let leader = cluster.wait_for_leader().await.expect("a leader");
        ask(&cluster, leader, &["transfer", &ids[1 - leader]]);
        cluster.status().await[leader].as_ref().map(|it| it.term) > first_term
    })
    .await;
    cluster.restart(2).expect("starts");
    assert_exits(&mut cluster, 2, "its committed log contradicts that of the leader").await;
}

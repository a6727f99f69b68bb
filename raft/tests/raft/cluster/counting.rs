//! A voter whose new address is not committed may be a copy, so it counts only together with all other voters.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_measure::wait::until;
use holdfast_raft::disk::Latency;
use holdfast_raft::node::Consistency;
use holdfast_raft::settings::Settings;
use tokio::time::{Instant, sleep};

use super::filtered::{Fate, FilteredNetwork};
use super::harness::{Cluster, Environment, has, put, quick};

/// Longer than many elections and transfers take.
const A_WHILE: Duration = Duration::from_secs(20);

/// Returns the numbers of the leader and of its two followers.
async fn roles(cluster: &Cluster) -> [usize; 3] {
    let leader = cluster.leader().await;
    [leader, (leader + 1) % 3, (leader + 2) % 3]
}

#[tokio::test(start_paused = true)]
async fn a_moved_voter_elects_nobody_without_the_third_until_an_operator_vouches() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let [lost, moved, stayed] = roles(&cluster).await;
    for at in [moved, stayed, lost] {
        cluster.stop(at).await;
    }
    cluster.move_away(moved);
    cluster.restart(moved).await;
    cluster.restart(stayed).await;
    let terms = || cluster.running().map(|(_, node)| node.status().term).collect::<Vec<_>>();
    let before = terms();
    sleep(A_WHILE).await;
    assert_eq!(terms(), before, "nobody has even won a pre-vote");
    let moved = cluster.node(moved);
    let address = BTreeMap::from([(moved.status().node_id, moved.advertised_addr().to_string())]);
    for (_, node) in cluster.running() {
        node.vouch_for_addresses(address.clone());
    }
    put(moved, "anna").await;
}

#[tokio::test(start_paused = true)]
async fn an_operators_word_for_all_voters_elects_no_outdated_copy() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let [current, first, second] = roles(&cluster).await;
    let outdated = [first, second].map(|at| (at, cluster.disk(at).copy()));
    put(cluster.node(current), "anna").await;
    for at in [first, second, current] {
        cluster.stop(at).await;
        cluster.move_away(at);
    }
    outdated.iter().for_each(|(at, copy)| cluster.disk(*at).restore(copy));
    for at in 0..3 {
        cluster.restart(at).await;
    }
    let addresses: BTreeMap<_, _> =
        cluster.running().map(|(_, node)| (node.status().node_id, node.advertised_addr().to_string())).collect();
    // The outdated copies get a head start.
    cluster.stop(current).await;
    for (_, node) in cluster.running() {
        node.learn_addresses(addresses.clone());
        node.vouch_for_addresses(addresses.clone());
    }
    sleep(A_WHILE).await;
    cluster.restart(current).await;
    assert_eq!(has(cluster.node(first), Consistency::Linearizable, "anna").await, Ok(true));
}

/// Asserts that a write during a move waits for the disk of one of the [`roles`].
async fn assert_waits_for_disk_of(role: usize) {
    const SYNC: Duration = Duration::from_secs(1);
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let roles @ [leader, moved, _] = roles(&cluster).await;
    cluster.stop(moved).await;
    let sync_us = SYNC.as_micros() as u64;
    cluster.disk(roles[role]).set_latency(Latency { synced_us: sync_us..sync_us + 1, unsynced_us: 0..1 });
    cluster.move_away(moved);
    cluster.restart(moved).await;
    // The clock is paused, so this measures only the waits.
    let began = Instant::now();
    put(cluster.node(leader), "anna").await;
    assert!(began.elapsed() >= SYNC, "{:?}", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn a_moved_voter_commits_an_entry_only_once_the_leader_has_it_on_disk() {
    assert_waits_for_disk_of(0).await;
}

#[tokio::test(start_paused = true)]
async fn a_moved_voter_commits_an_entry_only_once_the_third_has_it_on_disk() {
    assert_waits_for_disk_of(2).await;
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_at_a_moved_voter_does_not_count_without_the_third() {
    let network = FilteredNetwork::default();
    let settings = Settings { snapshot_entries: 20, log_entries_kept: 0, purge_batch_entries: 1, ..quick() };
    let mut cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), settings).await;
    let [leader, moved, cut_off] = roles(&cluster).await;
    cluster.stop(moved).await;
    let mut index = 0;
    for number in 0..60 {
        index = put(cluster.node(leader), &format!("user-{number}")).await.index;
    }
    let cut_off = cluster.node(cut_off).status().node_id;
    network.filter(move |request| if request.to == cut_off { Fate::Breaks } else { Fate::Arrives });
    cluster.move_away(moved);
    cluster.restart(moved).await;
    let (leader, moved) = (cluster.node(leader), cluster.node(moved));
    until("it has the snapshot", async || moved.status().applied_index + 40 > index).await;
    let is_reported = || leader.problems().iter().any(|problem| problem.message.contains("all voters must agree"));
    until("the transfer counts as failed", async || is_reported()).await;
}

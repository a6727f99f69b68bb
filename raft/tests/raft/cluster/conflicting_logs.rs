//! A snapshot replaces a log that conflicts with it.

use std::time::Duration;

use bytes::BytesMut;
use futures_util::FutureExt;
use holdfast_measure::wait::until;
use holdfast_raft::log_store::durable_log;
use holdfast_raft::message;
use holdfast_raft::node::{Consistency, Node, Status};
use holdfast_raft::settings::Settings;
use holdfast_raft::types::{Entry, LogId, Vote};
use openraft::EntryPayload;
use tokio::time::sleep;

use super::copies::connect;
use super::filtered::{APPEND, Fate, FilteredNetwork, SNAPSHOT_END};
use super::harness::{Cluster, Environment, has, put, quick};

/// Longer than replication and the transfer of a snapshot take.
const A_WHILE: Duration = Duration::from_secs(5);
const LEADER: usize = 0;
const SUCCESSOR: usize = 1;
const BEHIND: usize = 2;

/// Starts three nodes, gives one follower entries that the others lack, and cuts it off. The term of those entries is
/// `terms_later` than the leader's. Also returns their ids.
async fn with_tail(network: &FilteredNetwork, terms_later: u64, entries: u64) -> (Cluster, Vec<LogId>) {
    let settings = Settings { snapshot_entries: 20, log_entries_kept: 0, purge_batch_entries: 1, ..quick() };
    let cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), settings).await;
    sleep(A_WHILE).await;
    assert_eq!(cluster.leader().await, LEADER);
    let sender = cluster.node(if terms_later == 0 { LEADER } else { SUCCESSOR }).status();
    let Status { term, last_log_index, .. } = sender;
    let ids: Vec<_> = (1..=entries).map(|at| LogId::new_term_index(term + terms_later, last_log_index + at)).collect();
    let tail: Vec<_> = ids.iter().map(|id| Entry { log_id: *id, payload: EntryPayload::Blank }).collect();
    let vote = Vote::new_committed(term + terms_later, sender.node_id);
    let mut append = BytesMut::new();
    message::put_append(&mut append, &vote, Some(LogId::new_term_index(term, last_log_index)), None, &tail);
    connect(&cluster, &sender, BEHIND).await.call(APPEND, &append).await.unwrap();
    let cut_off = cluster.node(BEHIND).status().node_id;
    network.filter(move |request| if request.to == cut_off { Fate::Breaks } else { Fate::Arrives });
    (cluster, ids)
}

/// Writes until the leader's log begins with its first snapshot.
async fn purge_log(leader: &Node) {
    for number in 0..10 {
        put(leader, &format!("user-{number}")).await;
    }
    until("the log is purged", async || leader.stats().purged_index > 0).await;
}

async fn transfer(cluster: &Cluster, to: usize) {
    let node = cluster.node(to);
    until("it leads", async || node.transfer_leader(node.status().node_id).await.is_ok()).await;
}

/// Lets the follower lose its power at the given change of its disk, counted from the request to install a snapshot.
/// Asserts that it keeps its acknowledged entry, and returns whether its log was truncated by then.
async fn is_truncated_before_power_loss(change: u64) -> bool {
    let network = FilteredNetwork::default();
    let (cluster, tail) = with_tail(&network, 0, 100).await;
    // Only the tail's first entry is committed, and the follower does not learn that.
    assert_eq!(put(cluster.node(LEADER), "anna").await.index, tail[0].index());
    transfer(&cluster, SUCCESSOR).await;
    purge_log(cluster.node(SUCCESSOR)).await;
    let mut disk = Some(cluster.disk(BEHIND).clone());
    network.filter(move |request| {
        if let Some(disk) = disk.take_if(|_| request.method == SNAPSHOT_END) {
            disk.fail_power_at(change);
        }
        Fate::Arrives
    });
    sleep(A_WHILE).await;
    let (last, _) = durable_log(&cluster.disk(BEHIND).power_lost()).unwrap();
    assert!(last >= Some(tail[0]), "a power loss at change {change} leaves only {last:?}");
    for (_, node) in cluster.running() {
        node.shutdown().await;
    }
    last.as_ref() != tail.last()
}

/// Such an entry may be a committed move. A voter that lost it would count the old process again.
#[tokio::test(start_paused = true)]
async fn an_acknowledged_entry_survives_a_power_loss_during_the_installation() {
    assert!(!is_truncated_before_power_loss(0).await, "only the snapshot truncates the log");
    for change in 1..50 {
        if is_truncated_before_power_loss(change).await {
            return;
        }
    }
    panic!("the log was never truncated");
}

/// As in figure 8 of the Raft paper, the entries of a later term are the ones that were never committed.
#[tokio::test(start_paused = true)]
async fn a_snapshot_replaces_a_shorter_log_of_a_later_term() {
    let network = FilteredNetwork::default();
    let (cluster, tail) = with_tail(&network, 1, 2).await;
    purge_log(cluster.node(LEADER)).await;
    assert!(cluster.node(LEADER).stats().purged_index > tail[1].index());
    transfer(&cluster, SUCCESSOR).await;
    transfer(&cluster, LEADER).await;
    network.heal();
    sleep(A_WHILE).await;
    assert_eq!(cluster.node(BEHIND).fatal().now_or_never(), None);
    assert_eq!(has(cluster.node(BEHIND), Consistency::Linearizable, "user-9").await, Ok(true));
}

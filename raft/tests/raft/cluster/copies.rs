//! A term has one leading process, although a vote names a member, which a copy of its disk also claims to be.

use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use holdfast_measure::wait::until;
use holdfast_raft::format;
use holdfast_raft::message::{self, AppendReply, VoteOnly};
use holdfast_raft::settings::Settings;
use holdfast_raft::types::Vote;
use tokio::time::sleep;

use super::filtered::{APPEND, Fate, FilteredNetwork, SNAPSHOT_END};
use super::harness::{Cluster, Environment, put, quick};

/// Longer than a leader's lease.
const LEASE_OVER: Duration = Duration::from_secs(5);

/// Rejects the leader's next request of a `method` with the vote of a copy that has won a later term.
async fn assert_steps_down_for_its_copy(method: u8, rejection: fn(Vote) -> Bytes) {
    let network = FilteredNetwork::default();
    let settings = Settings { snapshot_entries: 20, log_entries_kept: 0, purge_batch_entries: 1, ..quick() };
    let mut cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), settings).await;
    let leader = cluster.node(cluster.leader().await).clone();
    let behind = cluster.follower().await;
    cluster.stop(behind).await;
    for number in 0..60 {
        put(&leader, &format!("user-{number}")).await;
    }
    let term = leader.status().term + 2;
    let mut body = Some(&*rejection(Vote::new_committed(term, leader.status().node_id)).to_vec().leak());
    network.filter(move |request| match body.take_if(|_| request.method == method) {
        Some(body) => Fate::Responds(Ok(body)),
        None if body.is_some() => Fate::Arrives,
        None => Fate::Breaks,
    });
    cluster.restart(behind).await;
    until("it has the copy's term", async || leader.status().term == term).await;
    sleep(LEASE_OVER).await;
    assert!(!leader.stats().leads, "it leads without an election");
    assert_eq!(leader.fatal().now_or_never(), None);
    network.heal();
    put(&leader, "anna").await;
    assert!(leader.status().term > term);
}

#[tokio::test(start_paused = true)]
async fn a_rejected_append_does_not_give_a_leader_its_copys_term() {
    assert_steps_down_for_its_copy(APPEND, |vote| message::encode_appended(&AppendReply::HigherVote(vote))).await;
}

#[tokio::test(start_paused = true)]
async fn a_rejected_snapshot_does_not_give_a_leader_its_copys_term() {
    assert_steps_down_for_its_copy(SNAPSHOT_END, |vote| format::encode(&VoteOnly { vote: vote.into() })).await;
}

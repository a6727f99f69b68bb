//! Steps that are harmless in Raft, but unsafe once a copy of a disk claims to be the same member.

use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use holdfast_measure::wait::until;
use holdfast_raft::format;
use holdfast_raft::message::{self, AppendReply, VoteMessage, VoteOnly, VoteReply};
use holdfast_raft::node::Status;
use holdfast_raft::session::{DurableExtent, Hello, Lane, Session};
use holdfast_raft::settings::Settings;
use holdfast_raft::types::{LogId, Vote};
use openraft::raft::VoteRequest;
use tokio::time::sleep;

use super::filtered::{APPEND, Fate, FilteredNetwork, SNAPSHOT_END, VOTE};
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
    until("the log is purged", async || leader.stats().purged_index >= 40).await;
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

/// Returns the request of a member whose log is longer than all others, for a vote in a later term.
fn candidacy(candidate: &Status, terms_later: u64) -> (Vote, LogId) {
    let term = candidate.term + terms_later;
    (Vote::new(term, candidate.node_id), LogId::new_term_index(term - 1, 1_000))
}

/// Opens a session to the node number `voter`, as one of the candidate's processes.
pub async fn connect(cluster: &Cluster, candidate: &Status, voter: usize) -> Session {
    let voter = cluster.node(voter);
    let instance = |id| candidate.members.iter().find(|member| member.0 == id).unwrap().1.instance;
    let (vote, last) = candidacy(candidate, 10);
    let hello = Hello {
        cluster_id: candidate.cluster_id,
        node_id: candidate.node_id,
        instance: instance(candidate.node_id),
        reach: DurableExtent { vote: Some(vote.into()), last_log_id: Some(last.into()) },
        expected_node_id: voter.status().node_id,
        expected_instance: instance(voter.status().node_id),
        lane: Lane::Control,
        build: candidate.build.clone(),
        version: candidate.version,
        applied: 0,
    };
    Session::open(&*cluster.environment.transport(), voter.peer_addr(), &hello, LEASE_OVER).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_vote_is_repeated_only_on_its_connection_and_never_after_a_restart() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let candidate = cluster.node(1).status();
    cluster.stop(1).await;
    cluster.stop(0).await;
    sleep(LEASE_OVER).await;
    let is_granted = async |session: &Session, terms_later| {
        let (vote, last) = candidacy(&candidate, terms_later);
        let request = format::encode(&VoteMessage::from(&VoteRequest::new(vote, Some(last))));
        format::decode::<VoteReply>(&session.call(VOTE, &request).await.unwrap()).unwrap().granted
    };
    let original = connect(&cluster, &candidate, 2).await;
    let copy = connect(&cluster, &candidate, 2).await;
    assert!(is_granted(&original, 10).await);
    assert!(!is_granted(&copy, 10).await, "both processes have the vote");
    assert!(is_granted(&original, 10).await);
    cluster.stop(2).await;
    cluster.restart(2).await;
    let copy = connect(&cluster, &candidate, 2).await;
    assert!(!is_granted(&copy, 10).await, "the restart has freed the vote");
    assert!(is_granted(&copy, 11).await);
}

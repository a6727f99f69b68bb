//! Leadership goes only to a voter that can serve, and leaves one that cannot.

use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_measure::wait::until;
use holdfast_raft::disk::Latency;
use holdfast_raft::membership_plan::{Change, ChangeRefusal};
use holdfast_raft::node::{ManageError, Start, Unavailable};
use holdfast_raft::types::NodeId;
use tokio::time::sleep;

use super::harness::{Cluster, Environment, put, quick, sign_up};

const LEADER: usize = 0;
const UNFIT: usize = 1;
const THIRD: usize = 2;
/// Longer than a preferred voter waits, and than the backoff of a leader that cannot serve.
const A_WHILE: Duration = Duration::from_secs(20);
const HOUR_MS: u64 = 3_600_000;

/// Starts three voters, of which the first one leads.
async fn three() -> Cluster {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    sleep(A_WHILE).await;
    cluster.wait_for_voters(LEADER, 3).await;
    assert_eq!(cluster.leader().await, LEADER);
    cluster
}

fn id(cluster: &Cluster, at: usize) -> NodeId {
    cluster.node(at).status().node_id
}

fn term(cluster: &Cluster) -> u64 {
    cluster.node(LEADER).status().term
}

async fn prefer(cluster: &Cluster, at: usize) {
    let command = Command::PreferLeaders { nodes: vec![id(cluster, at)], tagged: Default::default() };
    let response = cluster.node(LEADER).propose(Submitted { actor: Actor::System, idempotency: None, command }).await;
    assert!(response.unwrap().outcome.settled.is_ok());
}

/// Returns a cluster in which one voter has received the whole log, and needs a minute or more to apply it.
async fn with_a_voter_that_applies() -> Cluster {
    let mut cluster = three().await;
    cluster.stop(UNFIT).await;
    for number in 0..300 {
        put(cluster.node(LEADER), &format!("user-{number}")).await;
    }
    sleep(A_WHILE).await;
    // Each entry now waits for the flush of the one before.
    let mut options = cluster.options(UNFIT, Start::Continue);
    options.storage.state.overlay_bytes_max = 1;
    cluster.start_with(UNFIT, options).await.unwrap();
    cluster.disk(UNFIT).set_latency(Latency { synced_us: 200_000..200_001, unsynced_us: 200_000..200_001 });
    let unfit = id(&cluster, UNFIT);
    until("it has the log", async || cluster.node(LEADER).stats().lag_entries.get(&unfit) == Some(&0)).await;
    assert!(!cluster.node(UNFIT).readiness().caught_up);
    cluster
}

/// Returns a cluster in which one voter is down, and another has restarted with a wrong clock.
async fn with_a_voter_without_the_time() -> Cluster {
    let mut cluster = three().await;
    cluster.stop(THIRD).await;
    cluster.stop(UNFIT).await;
    cluster.ahead_ms[UNFIT] = HOUR_MS;
    cluster.restart(UNFIT).await;
    sleep(A_WHILE).await;
    if cluster.leader().await != LEADER {
        cluster.node(UNFIT).yield_leadership().await;
    }
    assert_eq!(cluster.leader().await, LEADER);
    cluster
}

/// Restarts the node that has the time, so that no node has it.
async fn lose_the_time(cluster: &mut Cluster) {
    cluster.stop(LEADER).await;
    cluster.restart(LEADER).await;
    cluster.leader().await;
}

/// Makes the unfit voter lead, because there is no other, and asserts that it hands leadership back for good.
async fn assert_hands_back(cluster: &Cluster) {
    let before = term(cluster);
    cluster.node(LEADER).yield_leadership().await;
    assert_eq!(cluster.leader().await, UNFIT);
    sleep(A_WHILE).await;
    assert_eq!((cluster.leader().await, term(cluster)), (LEADER, before + 2));
    put(cluster.node(LEADER), &format!("after-term-{before}")).await;
}

#[tokio::test(start_paused = true)]
async fn a_preferred_voter_leads_only_once_it_has_applied_the_log() {
    let cluster = with_a_voter_that_applies().await;
    let before = term(&cluster);
    prefer(&cluster, UNFIT).await;
    let transfer = cluster.node(LEADER).transfer_leader(id(&cluster, UNFIT)).await;
    assert!(matches!(transfer, Err(ManageError::Refused(ChangeRefusal::Lags { .. }))), "{transfer:?}");
    sleep(A_WHILE).await;
    assert!(!cluster.node(UNFIT).readiness().caught_up);
    assert_eq!(term(&cluster), before);
    cluster.disk(UNFIT).set_latency(Latency::default());
    until("it leads", async || cluster.node(UNFIT).stats().leads).await;
    put(cluster.node(LEADER), "anna").await;
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_stops_chooses_a_voter_that_has_applied_the_log() {
    let cluster = with_a_voter_that_applies().await;
    cluster.node(LEADER).yield_leadership().await;
    assert_eq!(cluster.leader().await, THIRD);
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_still_applies_the_log_hands_over() {
    let mut cluster = with_a_voter_that_applies().await;
    cluster.stop(THIRD).await;
    sleep(Duration::from_secs(2)).await;
    assert_hands_back(&cluster).await;
}

#[tokio::test(start_paused = true)]
async fn a_voter_without_the_time_gets_no_transfer() {
    let cluster = with_a_voter_without_the_time().await;
    let (before, node_id) = (term(&cluster), id(&cluster, UNFIT));
    prefer(&cluster, UNFIT).await;
    let refusal = ChangeRefusal::NoTime { node_id };
    assert_eq!(cluster.node(UNFIT).change(Change::Transfer { to: node_id }, None).await, Err(refusal.into()));
    sleep(A_WHILE).await;
    assert_eq!(term(&cluster), before);
    put(cluster.node(UNFIT), "anna").await;
}

#[tokio::test(start_paused = true)]
async fn a_leader_without_the_time_hands_over_to_a_voter_that_has_it() {
    assert_hands_back(&with_a_voter_without_the_time().await).await;
}

#[tokio::test(start_paused = true)]
async fn leadership_stays_where_it_is_while_no_voter_has_the_time() {
    let mut cluster = with_a_voter_without_the_time().await;
    lose_the_time(&mut cluster).await;
    let before = term(&cluster);
    sleep(A_WHILE * 3).await;
    assert_eq!(term(&cluster), before);
    assert_eq!(cluster.node(LEADER).propose(sign_up("anna")).await, Err(Unavailable::NoLeader));
}

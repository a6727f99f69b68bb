//! Peers that contradict themselves, run twice, get no entries, or respond late.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::FutureExt;
use holdfast_ledger::version::Versions;
use holdfast_measure::wait::until;
use holdfast_raft::fault::StorageFault;
use holdfast_raft::membership_plan::ChangeRefusal;
use holdfast_raft::node::{Consistency, JoinRequest, ManageError, Node, ProblemKind, Start};
use holdfast_raft::session::Lane;
use holdfast_raft::settings::Settings;

use super::filtered::{APPEND, Fate, FilteredNetwork, PROPOSE_SHOWN, VOTE};
use super::harness::{Cluster, Environment, has, put, quick, sign_up};

#[tokio::test(start_paused = true)]
async fn a_new_leader_changes_no_membership_before_it_has_committed_an_entry() {
    let network = FilteredNetwork::default();
    let settings = Settings { leader_wait_ms: 2_000, ..quick() };
    let mut cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), settings).await;
    let learner = cluster.join().await;
    let (next, learner_id) = (cluster.follower().await, cluster.node(learner).status().node_id);
    let index = put(cluster.node(learner), "anna").await.index;
    until("all have the log", async || cluster.running().all(|(_, it)| it.status().applied_index >= index)).await;
    // Heartbeats give the next leader its lease, and its first entry reaches nobody. It still receives entries,
    // because it must have the whole log to take over.
    let next = cluster.node(next);
    let next_id = next.status().node_id;
    network.filter(
        move |request| if request.lane == Lane::Log && request.to != next_id { Fate::Breaks } else { Fate::Arrives },
    );
    next.transfer_leader(next_id).await.unwrap();
    assert_eq!(next.remove(learner_id).await, Err(ManageError::Refused(ChangeRefusal::InProgress)));
    assert_eq!(next.status().members.len(), 4, "no membership was appended");
    network.heal();
    until("it commits", async || next.status().committed_index > index).await;
    next.remove(learner_id).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_denies_its_acknowledgements_does_not_stop_the_leader() {
    const CONFLICT: &[u8] = &[2];
    let network = FilteredNetwork::default();
    let cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), quick()).await;
    let (leader, follower) = (cluster.node(cluster.leader().await), cluster.node(cluster.follower().await));
    let (id, denials) = (follower.status().node_id, Arc::new(AtomicUsize::new(0)));
    let counted = denials.clone();
    network.filter(move |request| match request.to == id && request.method == APPEND {
        true => {
            counted.fetch_add(1, Ordering::Relaxed);
            Fate::Responds(Ok(CONFLICT))
        }
        false => Fate::Arrives,
    });
    until("several denials", async || denials.load(Ordering::Relaxed) > 3).await;
    put(leader, "anna").await;
    network.heal();
    assert_eq!(has(follower, Consistency::Linearizable, "anna").await, Ok(true));
    assert!(cluster.running().all(|(_, node)| node.fatal().now_or_never().is_none()));
}

#[tokio::test(start_paused = true)]
async fn a_forwarded_proposal_outlasts_a_slow_leadership_transfer() {
    let network = FilteredNetwork::default();
    let cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), quick()).await;
    let (leader, follower) = (cluster.node(cluster.leader().await).clone(), cluster.node(cluster.follower().await));
    let mut transfer = Some((leader, follower.status().node_id));
    network.filter(move |request| match transfer.take_if(|_| request.method == PROPOSE_SHOWN) {
        Some((leader, to)) => Fate::Waits(Box::pin(async move {
            leader.transfer_leader(to).await.unwrap();
            // Longer than a silent leader is waited for.
            tokio::time::sleep(Duration::from_millis(400)).await;
        })),
        None => Fate::Arrives,
    });
    follower.propose(sign_up("anna")).await.expect("its outcome is known");
}

#[tokio::test(start_paused = true)]
async fn repeated_failed_terms_are_reported_with_their_cause_until_one_succeeds() {
    let network = FilteredNetwork::default();
    let mut cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), quick()).await;
    network.filter(|request| if request.method == VOTE { Fate::Breaks } else { Fate::Arrives });
    cluster.stop(cluster.leader().await).await;
    let failures = || {
        let problems = cluster.running().flat_map(|(_, node)| node.problems());
        problems.filter(|problem| problem.kind == ProblemKind::ElectionsFail).collect::<Vec<_>>()
    };
    let cause = "gave no vote that counts";
    until("a report", async || failures().iter().any(|problem| problem.message.contains(cause))).await;
    network.heal();
    until("the report ends", async || failures().is_empty()).await;
    put(cluster.node(cluster.leader().await), "anna").await;
}

/// Stops a follower, and returns its number and that of a node that does not run yet, on a copy of its disk.
async fn copy_of_a_follower(cluster: &mut Cluster) -> (usize, usize) {
    let original = cluster.follower().await;
    cluster.stop(original).await;
    let copy = cluster.add();
    drop(cluster.options(copy, Start::Continue));
    cluster.disk(copy).restore(&cluster.disk(original).copy());
    (original, copy)
}

async fn assert_started_twice(cluster: &Cluster, rejected: usize, kept: usize) {
    let (rejected, kept) = (cluster.node(rejected), cluster.node(kept));
    until("one of the two stops", async || rejected.fatal().now_or_never().is_some()).await;
    let (node_id, other, own) = (kept.status().node_id, kept.peer_addr().into(), rejected.peer_addr().into());
    assert_eq!(rejected.fatal().await, StorageFault::StartedTwice { node_id, other, own });
    put(kept, "later").await;
    assert_eq!(has(kept, Consistency::Linearizable, "later").await, Ok(true));
}

#[tokio::test(start_paused = true)]
async fn the_copy_of_a_running_node_stops() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (original, copy) = copy_of_a_follower(&mut cluster).await;
    cluster.restart(original).await;
    cluster.restart(copy).await;
    assert_started_twice(&cluster, copy, original).await;
}

#[tokio::test(start_paused = true)]
async fn an_original_stops_once_its_copy_has_taken_over() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (original, copy) = copy_of_a_follower(&mut cluster).await;
    cluster.restart(copy).await;
    let moved = cluster.node(copy);
    let is_known = || moved.status().members.iter().any(|(_, record, _)| record.peer_addr == moved.peer_addr());
    until("the copy has announced its address", async || is_known()).await;
    for name in ["anna", "bert"] {
        put(moved, name).await;
        assert_eq!(has(moved, Consistency::Linearizable, name).await, Ok(true));
    }
    cluster.restart(original).await;
    assert_started_twice(&cluster, original, copy).await;
}

/// The copy may be unable to reach the original itself.
#[tokio::test(start_paused = true)]
async fn the_leader_keeps_the_address_of_a_member_that_still_runs() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    for (node_id, record, _) in cluster.node(0).status().members {
        let (instance, http_addr, intent) = (record.instance, record.http_addr, record.intent);
        let request =
            JoinRequest { instance, peer_addr: "copy:1".into(), http_addr, intent, versions: Versions::SHIPPED };
        let twice = ChangeRefusal::StartedTwice { node_id, running: record.peer_addr, second: "copy:1".into() };
        assert_eq!(cluster.node(0).admit(request).await, Err(twice.into()));
    }
}

#[tokio::test(start_paused = true)]
async fn a_promotion_that_a_stall_has_interrupted_waits_for_no_operator() {
    let network = FilteredNetwork::default();
    let settings = Settings { unfinished_wait_ms: u64::MAX, voters_target: 2, ..Settings::default() };
    let mut cluster = Cluster::alone(Environment::Filtered(network.clone(), Vec::new()), settings).await;
    // Each request outlasts the leader's lease, from the first step of the promotion on.
    let is_stalled = Arc::new(AtomicBool::new(false));
    let stalls = is_stalled.clone();
    network.filter(move |request| {
        let stalls = stalls.clone();
        let delay = async move {
            // An entry takes long enough for the test to see the first step.
            if request.lane == Lane::Log {
                tokio::time::sleep(Duration::from_millis(300)).await;
            }
            if stalls.load(Ordering::Relaxed) {
                tokio::time::sleep(Duration::from_millis(1_500)).await;
            }
        };
        Fate::Waits(delay.boxed())
    });
    cluster.join().await;
    let plan = async || cluster.node(0).plan(None).await;
    until("the first step is written", async || plan().await.is_ok_and(|plan| plan.unfinished.is_some())).await;
    is_stalled.store(true, Ordering::Relaxed);
    tokio::time::sleep(Duration::from_secs(5)).await;
    network.heal();
    until("the promotion is complete", async || plan().await.is_ok_and(|plan| plan.unfinished.is_none())).await;
}

/// Returns a cluster in which a follower's acknowledgements overtake each of its greetings during a sale.
async fn with_slow_connections() -> Cluster {
    let network = FilteredNetwork::connecting_in(Duration::from_millis(50));
    Cluster::of_three(Environment::Filtered(network, Vec::new()), Settings::default()).await
}

/// Commits without a pause, and panics unless `forwarding` completes meanwhile.
async fn during_a_sale(leader: &Node, forwarding: impl Future) {
    let sale = async {
        for buyer in 0..200 {
            put(leader, &format!("buyer{buyer}")).await;
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::select! {
        () = sale => panic!("the follower has forwarded nothing during the sale"),
        _ = forwarding => {}
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_connects_to_a_new_leader_that_keeps_committing() {
    let mut cluster = with_slow_connections().await;
    // A follower has forwarded nothing to the next leader, so it needs a new connection.
    cluster.stop(cluster.leader().await).await;
    let leader = cluster.node(cluster.leader().await);
    let follower = cluster.node(cluster.follower().await);
    during_a_sale(leader, put(follower, "anna")).await;
}

#[tokio::test(start_paused = true)]
async fn a_restarted_follower_connects_to_a_leader_that_keeps_committing() {
    let mut cluster = with_slow_connections().await;
    let leader = cluster.node(cluster.leader().await).clone();
    let follower = cluster.follower().await;
    cluster.stop(follower).await;
    let forwarding = async {
        cluster.restart(follower).await;
        until("the follower has caught up", async || {
            has(cluster.node(follower), Consistency::Stale, "buyer0").await.is_ok_and(|has| has)
        })
        .await;
        put(cluster.node(follower), "anna").await
    };
    during_a_sale(&leader, forwarding).await;
}

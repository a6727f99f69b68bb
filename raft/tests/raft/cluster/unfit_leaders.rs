//! Leaders that have a quorum, but must not or cannot write.

use std::time::Duration;

use futures_util::FutureExt;
use holdfast_raft::node::{Consistency, ProblemKind, Unavailable};
use holdfast_raft::session::Lane;

use super::filtered::{Fate, FilteredNetwork};
use super::harness::{Cluster, Environment, has, put, quick, sign_up};

async fn assert_rejects_writes(cluster: &Cluster) {
    for (at, node) in cluster.running() {
        assert_eq!(node.propose(sign_up("rejected")).await, Err(Unavailable::NoLeader), "node number {at}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_writes_nothing_after_an_outage_until_a_majority_of_clocks_agrees() {
    const OUTAGE_MS: u64 = 20 * 60_000;
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let before = put(cluster.node(0), "anna").await;
    for at in 0..3 {
        cluster.stop(at).await;
    }
    cluster.ahead_ms = vec![OUTAGE_MS, OUTAGE_MS + 3_600_500, OUTAGE_MS];
    cluster.restart(0).await;
    cluster.restart(1).await;
    let leader = cluster.node(cluster.leader().await).clone();
    assert_rejects_writes(&cluster).await;
    assert_eq!(has(&leader, Consistency::Linearizable, "anna").await, Ok(true));
    let problem = || leader.problems().into_iter().find(|problem| problem.kind == ProblemKind::ClockOff);
    assert!(problem().is_some_and(|problem| problem.message.contains("is 3600 s")), "{:?}", problem());
    for (at, node) in cluster.running() {
        assert!(node.readiness().is_ready(), "node number {at} serves reads, and no other is better");
        assert!(node.health().await.problems.iter().any(|problem| problem.kind == ProblemKind::ClockOff));
    }
    cluster.restart(2).await;
    let passed_ms = put(&leader, "ben").await.time_ms - before.time_ms;
    assert!((OUTAGE_MS..2 * OUTAGE_MS).contains(&passed_ms), "{passed_ms}");
    assert_eq!(problem(), None);
}

#[tokio::test(start_paused = true)]
async fn a_leader_without_the_time_says_which_clocks_are_ahead_and_which_behind() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    // Whichever node leads, it sees another clock on each side in some round.
    for hours in [[1, 2, 3], [6, 5, 4]] {
        for at in 0..3 {
            cluster.stop(at).await;
        }
        cluster.ahead_ms = hours.iter().map(|hours| hours * 3_600_000).collect();
        for at in 0..3 {
            cluster.restart(at).await;
        }
        tokio::time::sleep(Duration::from_secs(5)).await;
        let leader = cluster.leader().await;
        let problems = cluster.node(leader).problems();
        let message = &problems.iter().find(|problem| problem.kind == ProblemKind::ClockOff).unwrap().message;
        let ahead = hours.iter().filter(|other| **other > hours[leader]).count();
        let sides = [" s ahead", " s behind"].map(|side| message.matches(side).count());
        assert_eq!(sides, [ahead, 2 - ahead], "{message}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_proposal_without_commands_needs_no_quorum() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    cluster.stop(1).await;
    cluster.stop(2).await;
    assert_eq!(cluster.node(0).propose_many(Vec::new()).await, Ok(Vec::new()));
}

#[tokio::test(start_paused = true)]
async fn a_rolled_back_leader_accepts_no_forwarded_write_and_the_advice_is_listed_once() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let unaware = cluster.follower().await;
    for (_, node) in cluster.running().filter(|(at, _)| *at != unaware) {
        node.report_problem(ProblemKind::RolledBack, Some("Restore one node.".into()));
    }
    assert_rejects_writes(&cluster).await;
    let unaware = cluster.node(unaware);
    assert_eq!(unaware.transfer_leader(unaware.status().node_id).await, Err(Unavailable::NoLeader.into()));
    let kinds: Vec<_> = unaware.health().await.problems.iter().map(|problem| problem.kind).collect();
    assert_eq!(kinds, [ProblemKind::RolledBack]);
}

#[tokio::test(start_paused = true)]
async fn a_leader_whose_entries_do_not_arrive_stays_while_the_others_could_not_elect() {
    let network = FilteredNetwork::default();
    let mut cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), quick()).await;
    let leader = cluster.node(cluster.leader().await).clone();
    put(&leader, "anna").await;
    cluster.stop(cluster.follower().await).await;
    let term = leader.status().term;
    network.filter(|request| match request.lane {
        Lane::Log => Fate::Waits(std::future::pending().boxed()),
        _ => Fate::Arrives,
    });
    assert_eq!(leader.propose(sign_up("ben")).await, Err(Unavailable::Unknown));
    tokio::time::sleep(Duration::from_secs(30)).await;
    assert_eq!(leader.status().term, term);
    assert_eq!(has(&leader, Consistency::Linearizable, "anna").await, Ok(true));
}

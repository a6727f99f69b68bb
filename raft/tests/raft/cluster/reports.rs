//! What a node's owner tells one member, and how the others learn of it: problems, spares, drains and heartbeats.

use std::time::Duration;

use holdfast_ledger::command::Service;
use holdfast_measure::wait::until;
use holdfast_raft::membership_plan::{Change, ChangeRefusal};
use holdfast_raft::node::ProblemKind::{self, BrokerFails, DiskHangs, EmailsWait, ReplicationStalls};
use holdfast_raft::roster::{Attendance, Heartbeat, Position};
use holdfast_raft::settings::Settings;
use holdfast_raft::spares::Replicas;
use tokio::time::sleep;

use super::harness::{Cluster, Environment, put, quick};

#[tokio::test(start_paused = true)]
async fn a_problem_is_listed_until_it_ends_and_a_cause_takes_the_place_of_its_result() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let steps: [(usize, ProblemKind, bool, &[ProblemKind]); 6] = [
        (1, EmailsWait, true, &[EmailsWait]),
        (1, ReplicationStalls, true, &[ReplicationStalls, EmailsWait]),
        (2, BrokerFails, true, &[ReplicationStalls, BrokerFails]),
        (2, DiskHangs, true, &[DiskHangs, ReplicationStalls, BrokerFails]),
        (1, DiskHangs, true, &[DiskHangs, DiskHangs, BrokerFails]),
        (2, BrokerFails, false, &[DiskHangs, DiskHangs, EmailsWait]),
    ];
    for (at, kind, begins, listed) in steps {
        cluster.node(at).report_problem(kind, begins.then(|| "Repair it.".into()));
        let mut kinds: Vec<_> = cluster.node(0).health().await.problems.iter().map(|it| it.kind).collect();
        kinds.sort();
        assert_eq!(kinds, listed, "after {kind:?} at node number {at}");
    }
}

#[tokio::test(start_paused = true)]
async fn any_member_finds_the_spares_that_the_others_have_tried() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let spares = async |cluster: &Cluster| {
        let all = cluster.node(0).spares().await;
        all.iter().map(|it| format!("{} {}", it.part, it.has_spare)).collect::<Vec<_>>().join(", ")
    };
    assert_eq!(spares(&cluster).await, "links false");
    for (at, node) in cluster.running() {
        assert!(node.probe_links().await.is_empty());
        node.note_replicas(Some(Replicas { up: 3, all: 3 }));
        node.note_service_needed(Service::Payments, at == 1);
    }
    // Only instances that were ready at the same time are spares for each other.
    for (at, instance) in [(1, 7), (2, 8), (1, 7)] {
        cluster.node(at).note_ready_instance(Service::Payments, instance);
        sleep(Duration::from_secs(1)).await;
    }
    assert_eq!(spares(&cluster).await, "links true, brokers true, payments true");
    cluster.node(2).note_replicas(Some(Replicas { up: 2, all: 3 }));
    sleep(Duration::from_secs(12)).await;
    assert_eq!(spares(&cluster).await, "links true, brokers false, payments false");
    cluster.stop(1).await;
    cluster.stop(2).await;
    assert_eq!(cluster.node(0).probe_links().await.len(), 2);
    assert_eq!(spares(&cluster).await, "links false, brokers true");
}

#[tokio::test(start_paused = true)]
async fn a_drained_member_serves_without_being_ready_and_returns_if_it_is_not_removed() {
    for drain_ms in [0, 1_000] {
        let cluster = Cluster::of_three(Environment::simulated(), Settings { drain_ms, ..quick() }).await;
        let (leader, follower) = (cluster.node(cluster.leader().await), cluster.node(cluster.follower().await));
        until("the follower is ready", async || follower.status().ready).await;
        let to = follower.status().node_id;
        assert_eq!(leader.drain_member(to).await, Duration::from_millis(drain_ms));
        put(follower, "anna").await;
        let refusal = leader.plan(Some(Change::Transfer { to })).await.unwrap().refusal;
        assert_eq!(refusal, (drain_ms > 0).then_some(ChangeRefusal::Draining { node_id: to }));
        assert_eq!((leader.readiness().running, follower.readiness().running), (true, drain_ms == 0));
        assert_eq!(follower.drain_member(to).await, Duration::from_millis(drain_ms));
        if drain_ms > 0 {
            sleep(Duration::from_secs(32)).await;
            assert!(follower.status().ready);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn processes_that_attend_at_different_members_share_one_roster() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.node(cluster.leader().await), cluster.node(cluster.follower().await));
    let heartbeat = |id| Heartbeat { id, ttl_ms: 3_000 };
    assert_eq!(leader.attend(heartbeat(1), true).await, Ok(None));
    sleep(Duration::from_secs(2)).await;
    for has_standbys in [false, true] {
        let second = Attendance { position: Position { rank: 1, count: 2 }, has_standbys };
        assert_eq!(follower.attend(heartbeat(2), has_standbys).await, Ok(Some(second)));
    }
}

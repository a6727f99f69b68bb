use std::sync::Mutex;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_ledger::command::{Actor, Command, Service, Submitted};
use holdfast_ledger::version::{FIRST, SERVED_MIN, Versions};
use holdfast_measure::wait::until;
use holdfast_raft::node::{Start, Unavailable};
use tokio::time::timeout;

use super::filtered::{APPEND, Fate, FilteredNetwork};
use super::harness::{Cluster, Environment, put, quick};

/// Far longer than a raise takes.
const A_WHILE: Duration = Duration::from_secs(60);

/// Starts three nodes that know every version, in a cluster at the first one.
async fn upgraded(network: &FilteredNetwork) -> Cluster {
    let mut cluster = Cluster::none(Environment::Filtered(network.clone(), Vec::new()), quick());
    let founder = cluster.add();
    cluster.versions[founder] = Versions { min: FIRST, max: FIRST };
    cluster.start(founder, Start::Bootstrap).await.unwrap();
    cluster.leader().await;
    put(cluster.node(founder), "anna").await;
    cluster.stop(founder).await;
    cluster.versions[founder] = Versions::SHIPPED;
    cluster.restart(founder).await;
    cluster.join().await;
    cluster.join().await;
    for at in 0..3 {
        cluster.wait_for_voters(at, 3).await;
    }
    cluster
}

#[tokio::test(start_paused = true)]
async fn a_node_that_has_missed_a_raise_does_not_reject_a_command_for_the_version() {
    let network = FilteredNetwork::default();
    let cluster = upgraded(&network).await;
    let (leader, behind) = (cluster.node(cluster.leader().await), cluster.node(cluster.follower().await));
    let command = Command::RecordProviderRate { payments_per_s: 5 };
    let newer = Submitted { actor: Actor::Service(Service::Payments), idempotency: None, command };
    let propose = async || behind.propose(newer.clone()).await.map(|response| response.outcome.settled.is_ok());
    assert_eq!(propose().await, Err(Unavailable::Version { needs: 6, version: FIRST }));

    let behind_id = behind.status().node_id;
    network.filter(move |it| if it.to == behind_id && it.method == APPEND { Fate::Breaks } else { Fate::Arrives });
    leader.raise(None, None).await.unwrap();
    assert_eq!(behind.cluster_version(), FIRST);
    assert_eq!(propose().await, Err(Unavailable::NoLeader));

    network.heal();
    until("the command is accepted", async || propose().await == Ok(true)).await;
}

/// Lets all running nodes try to become servable for a while, with this result of a backup. Returns the reasons for
/// which they have waited, or `None` if they are servable.
async fn delays(cluster: &Cluster, backup: Result<(), &str>) -> Option<String> {
    let reasons = Mutex::new(String::new());
    let back_up = || std::future::ready(backup.map_err(String::from));
    let waits = |reason: &str| reasons.lock().unwrap().push_str(reason);
    let all = join_all(cluster.running().map(|(_, node)| node.become_servable(back_up, waits)));
    let is_late = timeout(A_WHILE, all).await.is_err();
    assert!(cluster.running().all(|(_, node)| node.is_servable() != is_late));
    is_late.then(|| reasons.lock().unwrap().clone())
}

#[tokio::test(start_paused = true)]
async fn an_old_cluster_reaches_the_last_release_only_after_a_backup() {
    let mut cluster = upgraded(&FilteredNetwork::default()).await;
    let reasons = delays(&cluster, Err("no space left")).await.unwrap();
    assert!(reasons.contains("no space left"), "{reasons}");
    assert!(cluster.running().all(|(_, node)| node.cluster_version() == FIRST));
    assert_eq!(delays(&cluster, Ok(())).await, None);
    assert!(cluster.running().all(|(_, node)| node.cluster_version() == SERVED_MIN));

    cluster.stop(1).await;
    cluster.stop(2).await;
    assert_eq!(delays(&cluster, Err("no backup is needed")).await, None, "it needs no quorum either");
}

#[tokio::test(start_paused = true)]
async fn a_leader_without_a_store_does_not_raise_while_another_member_has_one() {
    let cluster = upgraded(&FilteredNetwork::default()).await;
    cluster.node(cluster.follower().await).note_backup_store();
    let reasons = delays(&cluster, Ok(())).await.unwrap();
    assert!(reasons.contains("Give it the backup store"), "{reasons}");
}

#[tokio::test(start_paused = true)]
async fn a_member_with_an_old_build_gets_no_session_keeps_running_and_delays_the_raise() {
    let mut cluster = upgraded(&FilteredNetwork::default()).await;
    let old = cluster.follower().await;
    let old_id = cluster.node(old).status().node_id;
    cluster.stop(old).await;
    cluster.versions[old].max = SERVED_MIN - 1;
    cluster.restart(old).await;
    let leader = cluster.leader_among_others(old).await;
    let response = put(cluster.node(leader), "ben").await;
    assert!(timeout(A_WHILE, cluster.node(old).fatal()).await.is_err());
    assert!(cluster.node(old).status().last_log_index < response.index);
    cluster.stop(old).await;
    let reasons = delays(&cluster, Ok(())).await.unwrap();
    assert!(reasons.contains(&format!("node {old_id} runs")), "{reasons}");

    cluster.node(leader).remove(old_id).await.unwrap();
    assert_eq!(delays(&cluster, Ok(())).await, None);
}

#[tokio::test(start_paused = true)]
async fn a_new_cluster_gets_the_newest_version_also_if_its_founder_has_stopped_early() {
    let mut cluster = Cluster::alone(Environment::simulated(), quick()).await;
    assert_eq!(delays(&cluster, Err("no backup is needed")).await, None);
    assert_eq!(cluster.node(0).cluster_version(), Versions::SHIPPED.max);

    cluster = Cluster::none(Environment::simulated(), quick());
    cluster.add();
    cluster.versions[0].max = FIRST;
    cluster.start(0, Start::Bootstrap).await.unwrap();
    cluster.stop(0).await;
    cluster.versions[0] = Versions::SHIPPED;
    cluster.restart(0).await;
    assert_eq!(delays(&cluster, Ok(())).await, None);
    assert_eq!(cluster.node(0).cluster_version(), Versions::SHIPPED.max);
}

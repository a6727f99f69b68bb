//! Tests of nodes that come back at other addresses, and of a removed node that does not know about its removal.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_measure::wait::until;
use holdfast_raft::node::{Consistency, Unavailable};

use super::harness::{Cluster, Environment, has, put, quick, sign_up};

async fn all_ready(cluster: &Cluster) {
    until("all are ready", async || cluster.running().all(|(_, node)| node.readiness().is_ready())).await;
}

#[tokio::test(start_paused = true)]
async fn two_of_three_nodes_that_moved_are_found_by_all() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    put(cluster.node(0), "anna").await;
    for at in 0..3 {
        cluster.stop(at).await;
    }
    cluster.move_away(1);
    cluster.move_away(2);
    for at in 0..3 {
        cluster.restart(at).await;
    }
    all_ready(&cluster).await;
    for at in 0..3 {
        put(cluster.node(at), &format!("after-{at}")).await;
        assert_eq!(has(cluster.node(at), Consistency::Linearizable, "anna").await, Ok(true));
    }
    until("the membership has the new addresses", async || {
        let members = cluster.node(0).status().members;
        members.iter().filter(|(_, record, _)| record.peer_addr.starts_with("moved-")).count() == 2
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_keeps_moving_gets_all_entries() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    for name in ["anna", "berta"] {
        cluster.stop(follower).await;
        cluster.move_away(follower);
        cluster.restart(follower).await;
        put(cluster.node(leader), name).await;
        until("the follower has the entry", async || {
            has(cluster.node(follower), Consistency::Stale, name).await == Ok(true)
        })
        .await;
        let moved = cluster.node(follower).advertised_addr().to_string();
        until("the leader has its address", async || {
            cluster.node(leader).status().members.iter().any(|(_, record, _)| record.peer_addr == moved)
        })
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn one_of_two_voters_moves() {
    let mut cluster =
        Cluster::alone(Environment::simulated(), holdfast_raft::settings::Settings { voters_target: 2, ..quick() })
            .await;
    cluster.join().await;
    cluster.wait_for_voters(1, 2).await;
    put(cluster.node(1), "anna").await;
    cluster.stop(1).await;
    cluster.move_away(1);
    cluster.restart(1).await;
    until("the membership has the new address", async || {
        cluster.node(0).status().members.iter().any(|(_, record, _)| record.peer_addr.starts_with("moved-"))
    })
    .await;
    put(cluster.node(1), "berta").await;
}

#[tokio::test(start_paused = true)]
async fn nodes_that_all_moved_meet_once_they_get_the_addresses() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    put(cluster.node(0), "anna").await;
    for at in 0..3 {
        cluster.stop(at).await;
        cluster.move_away(at);
    }
    for at in 0..3 {
        cluster.restart(at).await;
    }
    tokio::time::sleep(Duration::from_secs(4)).await;
    assert!(cluster.running().all(|(_, node)| !node.readiness().is_ready()), "nobody can be reached");
    let addresses: BTreeMap<_, _> =
        cluster.running().map(|(_, node)| (node.status().node_id, node.advertised_addr().to_string())).collect();
    // One node passes the addresses on to the others.
    cluster.node(0).learn_addresses(addresses);
    all_ready(&cluster).await;
    assert_eq!(has(cluster.node(2), Consistency::Linearizable, "anna").await, Ok(true));
    put(cluster.node(1), "berta").await;
}

#[tokio::test(start_paused = true)]
async fn a_removed_node_writes_nothing_and_learns_of_its_removal() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let (leader, removed) = (cluster.node(leader), cluster.node(follower));
    put(removed, "before").await;
    leader.remove(removed.status().node_id).await.unwrap();
    assert_eq!(removed.propose(sign_up("late")).await, Err(Unavailable::Removed));
    assert!(removed.is_removed() && !removed.readiness().is_ready());
    assert_eq!(has(removed, Consistency::Linearizable, "before").await, Err(Unavailable::Removed));
    assert_eq!(has(leader, Consistency::Linearizable, "late").await, Ok(false));
    put(leader, "after").await;
}

#[tokio::test(start_paused = true)]
async fn an_idle_node_learns_by_itself_that_it_was_removed() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    cluster.node(leader).remove(cluster.node(follower).status().node_id).await.unwrap();
    until("it knows", async || cluster.node(follower).is_removed()).await;
}

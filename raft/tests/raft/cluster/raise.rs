use holdfast_ledger::command::{Actor, Command, Service, Submitted};
use holdfast_ledger::version::{FIRST, Feature, Versions};
use holdfast_measure::wait::until;
use holdfast_raft::node::{Start, Unavailable};

use super::filtered::{APPEND, Fate, FilteredNetwork};
use super::harness::{Cluster, Environment, quick};

/// Starts three nodes that know every version, in a cluster at the first one.
async fn upgraded(network: &FilteredNetwork) -> Cluster {
    let mut cluster = Cluster::none(Environment::Filtered(network.clone(), Vec::new()), quick());
    let founder = cluster.add();
    cluster.versions[founder] = Versions { min: FIRST, max: FIRST };
    cluster.start(founder, Start::Bootstrap).await.unwrap();
    cluster.leader().await;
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
    assert_eq!(propose().await, Err(Unavailable::Version { needs: Feature::Deployment.since(), version: FIRST }));

    let behind_id = behind.status().node_id;
    network.filter(move |it| if it.to == behind_id && it.method == APPEND { Fate::Breaks } else { Fate::Arrives });
    leader.raise(None, None).await.unwrap();
    assert_eq!(behind.cluster_version(), FIRST);
    assert_eq!(propose().await, Err(Unavailable::NoLeader));

    network.heal();
    until("the command is accepted", async || propose().await == Ok(true)).await;
}

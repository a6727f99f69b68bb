use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use holdfast_measure::wait::until;
use holdfast_raft::node::{Consistency, ProblemKind};
use holdfast_raft::session::PeerFailure;
use holdfast_raft::settings::Settings;

use super::filtered::{Fate, FilteredNetwork, SNAPSHOT_CHUNK, SNAPSHOT_RESUME};
use super::harness::{Cluster, Environment, has, hash, put, quick, sign_up};

/// Checks that a follower that was unavailable while the log was purged gets a snapshot and continues from it.
async fn a_node_far_behind_gets_a_snapshot(environment: Environment) {
    let settings =
        Settings { snapshot_entries: 20, log_entries_kept: 5, purge_batch_entries: 1, lag_entries_max: 10, ..quick() };
    let mut cluster = Cluster::of_three(environment, settings).await;
    let follower = cluster.follower().await;
    cluster.stop(follower).await;
    let leader = cluster.leader().await;
    for n in 0..100 {
        put(cluster.node(leader), &format!("user-{n}")).await;
    }
    cluster.restart(follower).await;
    for n in 0..100 {
        let name = format!("user-{n}");
        assert_eq!(has(cluster.node(follower), Consistency::Linearizable, &name).await, Ok(true), "{name}");
    }
    put(cluster.node(follower), "later").await;
    until("equal states", async || hash(cluster.node(leader)).await == hash(cluster.node(follower)).await).await;
    cluster.stop(follower).await;
    cluster.restart(follower).await;
    assert_eq!(has(cluster.node(follower), Consistency::Linearizable, "later").await, Ok(true));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_far_behind_gets_a_snapshot_of_rocksdb_over_http() {
    a_node_far_behind_gets_a_snapshot(Environment::real()).await;
}

#[tokio::test(start_paused = true)]
async fn a_node_far_behind_gets_a_snapshot_in_memory() {
    a_node_far_behind_gets_a_snapshot(Environment::simulated()).await;
}

/// A node joins when the log no longer has its beginning.
#[tokio::test(start_paused = true)]
async fn a_node_that_joins_late_begins_with_a_snapshot_and_votes() {
    let settings =
        Settings { snapshot_entries: 20, log_entries_kept: 0, purge_batch_entries: 1, voters_target: 2, ..quick() };
    let mut cluster = Cluster::alone(Environment::simulated(), settings).await;
    for n in 0..60 {
        put(cluster.node(0), &format!("user-{n}")).await;
    }
    let late = cluster.join().await;
    cluster.wait_for_voters(late, 2).await;
    assert_eq!(has(cluster.node(late), Consistency::Linearizable, "user-0").await, Ok(true));
    until("equal states", async || hash(cluster.node(0)).await == hash(cluster.node(late)).await).await;
}

/// Starts a lone node that has purged the beginning of its log, with a snapshot of several chunks.
async fn purged(network: &FilteredNetwork) -> Cluster {
    let settings =
        Settings { snapshot_entries: 3, log_entries_kept: 0, purge_batch_entries: 1, voters_target: 2, ..quick() };
    let cluster = Cluster::alone(Environment::Filtered(network.clone(), Vec::new()), settings).await;
    put(cluster.node(0), "anna").await;
    for batch in 0..6 {
        let users = (0..60).map(|n| sign_up(&format!("user-{batch}-{n}"))).collect();
        cluster.node(0).propose_many(users).await.unwrap();
    }
    until("the log is purged", async || cluster.node(0).stats().purged_index >= 6).await;
    cluster
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_arrives_over_a_link_that_breaks_after_every_chunk() {
    let network = FilteredNetwork::default();
    let mut cluster = purged(&network).await;
    let chunks = Arc::new(AtomicUsize::new(0));
    let (counted, mut has_carried) = (chunks.clone(), false);
    network.filter(move |request| match request.method {
        SNAPSHOT_RESUME => {
            has_carried = false;
            Fate::Arrives
        }
        SNAPSHOT_CHUNK if has_carried => Fate::Breaks,
        SNAPSHOT_CHUNK => {
            counted.fetch_add(1, Ordering::Relaxed);
            has_carried = true;
            Fate::Arrives
        }
        _ => Fate::Arrives,
    });
    let late = cluster.join().await;
    cluster.wait_for_voters(late, 2).await;
    assert_eq!(has(cluster.node(late), Consistency::Linearizable, "user-0-0").await, Ok(true));
    assert!(chunks.load(Ordering::Relaxed) > 2, "no single attempt has carried it: {chunks:?}");
}

#[tokio::test(start_paused = true)]
async fn a_failing_snapshot_is_a_problem_until_it_arrives() {
    let network = FilteredNetwork::default();
    let mut cluster = purged(&network).await;
    let treat_chunks = |chunk: fn() -> Fate| {
        network.filter(move |request| match request.method {
            SNAPSHOT_CHUNK => chunk(),
            _ => Fate::Arrives,
        })
    };
    treat_chunks(|| Fate::Responds(Err(PeerFailure::Other("no space left".into()))));
    let late = cluster.join().await;
    until("the leader has a problem", async || !cluster.node(0).problems().is_empty()).await;
    let problem = cluster.node(0).problems().remove(0);
    assert_eq!((problem.node_id, problem.kind), (cluster.node(late).status().node_id, ProblemKind::SnapshotFails));
    assert!(problem.message.ends_with("no space left"), "{problem:?}");
    treat_chunks(|| Fate::Arrives);
    cluster.wait_for_voters(late, 2).await;
    assert_eq!(cluster.node(late).health().await.problems, []);
}

//! A new cluster from the remains of another uses no log index and no node id again.

use holdfast_ledger::lineage::log_start;
use holdfast_raft::new_cluster::{from_member, from_state, raise_lineage};
use holdfast_raft::node::{Consistency, Start};

use super::harness::{Cluster, Environment, has, put, quick, unpack};

/// Raises the lineage of a stopped node and starts it. Checks that it has its old data, and writes at new indexes.
async fn continues(cluster: &mut Cluster, at: usize) {
    raise_lineage(cluster.options(at, Start::Continue), 1).await.unwrap();
    cluster.restart(at).await;
    assert!(put(cluster.node(at), "berta").await.index > log_start(1, 0));
    assert_eq!(has(cluster.node(at), Consistency::Linearizable, "anna").await, Ok(true));
}

#[tokio::test(start_paused = true)]
async fn a_restored_backup_skips_the_lost_indexes() {
    let mut cluster = Cluster::alone(Environment::simulated(), quick()).await;
    put(cluster.node(0), "anna").await;
    let (backup, at) = (cluster.node(0).backup().await.unwrap(), cluster.add());
    let options = cluster.options(at, Start::Continue);
    unpack(&backup, &*options.disk).await;
    let restored = from_state(options.disk, 1, options.peer_listen, options.http_addr).await.unwrap();
    assert!(restored.member_id.node_id >= log_start(1, 0), "an id is a log index, and a lost node may have had it");
    continues(&mut cluster, at).await;
}

#[tokio::test(start_paused = true)]
async fn a_recovered_member_skips_the_lost_indexes() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    put(cluster.node(0), "anna").await;
    assert_eq!(has(cluster.node(0), Consistency::Linearizable, "anna").await, Ok(true));
    for at in 0..3 {
        cluster.stop(at).await;
    }
    from_member(cluster.options(0, Start::Continue).disk).await.unwrap();
    continues(&mut cluster, 0).await;
}

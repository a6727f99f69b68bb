//! Nodes are killed while tickets sell. Nothing acknowledged is lost, and nothing is sold twice.

use crate::support::{Load, TestDir, assert_verified, cluster};
use crate::tls::Authority;

const BUYERS: usize = 12;
const TICKETS: usize = 2_000;
/// Number of purchases between two kills.
const BETWEEN: u64 = 60;

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_with_tls_sells_on_when_its_leader_is_killed() {
    let dir = TestDir::new();
    let mut cluster = Authority::new(dir.path()).cluster(dir.path(), 3).await;
    let load = Load::start(&cluster, BUYERS, TICKETS).await;
    load.wait_for(BETWEEN).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    cluster.kill(leader);
    load.wait_for(BETWEEN).await;
    cluster.restart(leader).expect("starts again");
    cluster.wait_for_voters().await.expect("all vote again");
    load.end(&cluster).await;
    cluster.stop_all();
    cluster.members.iter().for_each(|member| assert_verified(&member.data));
}

#[tokio::test(flavor = "multi_thread")]
async fn all_nodes_killed_at_once() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let load = Load::start(&cluster, BUYERS, TICKETS).await;
    for _ in 0..2 {
        load.wait_for(BETWEEN).await;
        (0..3).for_each(|node| cluster.kill(node));
        for node in 0..3 {
            cluster.restart(node).expect("starts again");
        }
        cluster.wait_for_voters().await.expect("all vote again");
    }
    load.wait_for(BETWEEN).await;
    load.end(&cluster).await;
    cluster.stop_all();
    cluster.members.iter().for_each(|member| assert_verified(&member.data));
}

//! Injects a fault into the leader, and heals it.

use std::time::Duration;

use holdfast_raft::membership_plan::{Change, Plan};
use rustix::process::{Pid, Signal, kill_process};

use super::Kind;
use crate::failure::Failure;
use crate::node::operator::Asked;
use crate::operator_client::Operators;
use crate::testbed::cluster::Cluster;

/// The timeout of a leadership transfer.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(20);

/// Injects the fault into the node with the index `leader`. `heir` is the target of a leadership transfer.
pub async fn act(cluster: &mut Cluster, kind: Kind, leader: usize, heir: usize) -> Result<(), Failure> {
    match kind {
        Kind::Kill => cluster.kill(leader),
        Kind::Stop => signal(cluster, leader, Signal::STOP)?,
        Kind::Drain => signal(cluster, leader, Signal::TERM)?,
        Kind::Partition => cluster.net().isolate(leader),
        Kind::Transfer => {
            let to = cluster.status().await[heir].as_ref().map(|status| status.node_id);
            let to = to.ok_or_else(|| Failure::unreachable("the next leader does not respond"))?;
            let operators = Operators::started_here(&[cluster.members[leader].operator.to_string()], TRANSFER_TIMEOUT)?;
            let asked = Asked { change: Some(Change::Transfer { to }), basis: None };
            operators.request::<Option<Plan>>("/cluster/change", &asked).await?;
        }
    }
    Ok(())
}

/// Heals the fault.
pub fn heal(cluster: &mut Cluster, kind: Kind, leader: usize) -> Result<(), Failure> {
    match kind {
        Kind::Kill => cluster.restart(leader)?,
        Kind::Drain => {
            let ended = cluster.stop(leader);
            if !matches!(ended, Ok(Some(0))) {
                return Err(Failure::failed(format!("node {}: it did not stop on SIGTERM: {ended:?}", leader + 1)));
            }
            cluster.restart(leader)?;
        }
        Kind::Stop => signal(cluster, leader, Signal::CONT)?,
        Kind::Partition => cluster.net().heal(),
        Kind::Transfer => {}
    }
    Ok(())
}

/// Heals every fault, on every node.
pub fn mend(cluster: &mut Cluster) -> Result<(), Failure> {
    cluster.net().heal();
    for node in 0..cluster.members.len() {
        match cluster.members[node].is_running() {
            true => signal(cluster, node, Signal::CONT)?,
            false => cluster.restart(node)?,
        }
    }
    Ok(())
}

fn signal(cluster: &Cluster, node: usize, signal: Signal) -> Result<(), Failure> {
    let pid = cluster.members[node].pid().and_then(|pid| Pid::from_raw(pid as i32));
    let pid = pid.ok_or_else(|| Failure::failed(format!("node {} does not run", node + 1)))?;
    kill_process(pid, signal).map_err(|error| Failure::failed(format!("node {}: {error}", node + 1)))
}

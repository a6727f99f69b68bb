//! Checks that this voter can make new connections to the others. A failover needs them, and open ones prove nothing.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_raft::node::{Node, ProblemKind};
use holdfast_raft::spares::LinkFailure;
use holdfast_raft::types::NodeId;
use tokio::time::{Instant, sleep};

use super::members;
use crate::app::App;
use crate::app::observations::RESTART_MAX;

const PROBE_INTERVAL: Duration = Duration::from_secs(10);
/// The interval after a failure, a reload of the certificates, or a change of the voters.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// A problem needs this many failures in a row, because one long stall of this machine can cause two.
const FAILURES_MIN: u32 = 3;

/// Probes regularly, apart from the other checks, which a silent voter must not delay. Never returns.
pub(super) async fn watch(app: &App) {
    let node = &app.node;
    let conditions = || (node.certificate_reloads(), members::voters(node));
    let mut failing: BTreeMap<NodeId, (Instant, u32)> = BTreeMap::new();
    loop {
        let probed_under = conditions();
        let failures = node.probe_links().await;
        let before = std::mem::take(&mut failing);
        let mut lasting = String::new();
        for (to, failure) in &failures {
            if matches!(failure, LinkFailure::Connection { .. }) && is_down(node, *to).await {
                continue;
            }
            let (since, count) =
                before.get(to).map_or((Instant::now(), 1), |(since, count)| (*since, count.saturating_add(1)));
            failing.insert(*to, (since, count));
            if count >= FAILURES_MIN && since.elapsed() >= RESTART_MAX {
                lasting += &format!(" From node {} to node {to}, {failure}.", node.status().node_id);
            }
        }
        let message = (!lasting.is_empty())
            .then(|| format!("Sales may stop at a failover or a restart, which needs new connections.{lasting}"));
        app.observe(ProblemKind::LinkFails, Duration::ZERO, message);
        let probed = Instant::now();
        sleep(RETRY_INTERVAL).await;
        while failures.is_empty() && probed.elapsed() < PROBE_INTERVAL && conditions() == probed_under {
            sleep(RETRY_INTERVAL).await;
        }
    }
}

/// Returns whether neither this node, over an open connection, nor a leader is known to reach a voter. That is a problem
/// of its own, with better advice.
async fn is_down(node: &Node, id: NodeId) -> bool {
    let reaching = node.members_that_reach(id).await;
    let status = node.status();
    // A node without any connection of its own can ask nobody, but still gets its leader's heartbeats.
    let is_led = status.leader.is_some_and(|leader| reaching.contains(&leader) || leader == id);
    !is_led && !reaching.contains(&status.node_id)
}

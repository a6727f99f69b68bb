//! The figures of a node for metrics, and the reasons why it is not ready, for load balancers.

use std::collections::BTreeMap;

use openraft::ServerState;
use serde::{Deserialize, Serialize};

use super::{Core, Node};
use crate::fault::StorageFault;
use crate::types::{LogId, NodeId};

/// Statistics of a node at one moment, in addition to its [`Status`](super::Status).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeStats {
    pub leads: bool,
    /// The last entry that the newest snapshot has; 0 if there is none.
    pub snapshot_index: u64,
    /// The last entry that was purged from the log.
    pub purged_index: u64,
    /// The number of entries that each other member is behind, if this node leads.
    pub lag_entries: BTreeMap<NodeId, u64>,
    /// Whether the voters' clocks agree.
    pub clock_agreed: bool,
    /// How far each voter's wall clock is ahead of this node's, in milliseconds.
    pub clock_offset_ms: BTreeMap<NodeId, i64>,
    /// How long the oldest expired lock has waited for its release, in milliseconds.
    pub expiry_lag_ms: u64,
    /// Why this node stops or has stopped.
    pub fault: Option<StorageFault>,
}

/// The conditions for serving, each with whether it is met.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Readiness {
    /// It is neither stopping nor draining.
    pub running: bool,
    /// Its storage has no fault, does not hang and was not rolled back, and no invariant is broken.
    pub storage: bool,
    /// A leader was heard of lately.
    pub leader: bool,
    /// A linearizable read has completed lately.
    pub caught_up: bool,
    /// It was not removed from the cluster, and has not begun a second one at a member's address.
    pub member: bool,
    /// It reaches the leader, a quorum follows the leader, and no entry is stuck.
    pub commits: bool,
}

impl Readiness {
    pub fn is_ready(&self) -> bool {
        self.running && self.storage && self.leader && self.caught_up && self.member && self.commits
    }
}

impl Node {
    /// Returns the node's figures now.
    pub fn stats(&self) -> NodeStats {
        let core = &self.running.core;
        let metrics = core.metrics();
        let index = |log_id: Option<LogId>| log_id.map_or(0, |log_id| log_id.index());
        let last = metrics.last_log_index.unwrap_or(0);
        let others = metrics.replication.iter().flatten().filter(|(id, _)| **id != core.node_id());
        NodeStats {
            // Raft's task cannot step down while it waits for a disk that hangs.
            leads: metrics.state == ServerState::Leader
                && (core.watchdog.stall().is_none() || core.recent_leader().is_some()),
            snapshot_index: index(metrics.snapshot),
            purged_index: index(metrics.purged),
            lag_entries: others.map(|(id, matched)| (*id, last.saturating_sub(index(*matched)))).collect(),
            clock_agreed: core.guard.agreed(),
            clock_offset_ms: core.guard.offsets_ms(),
            expiry_lag_ms: expiry_lag_ms(core),
            fault: core.fatal.latched(),
        }
    }

    /// Returns how far ledger time is ahead of this node's wall clock, in milliseconds; 0 while it has no estimate.
    pub fn ledger_ahead_ms(&self) -> i64 {
        let guard = &self.running.core.guard;
        let ledger_ms = self.read_now(|state| Ok(state.meta().now_ms)).unwrap_or(0).max(guard.now_ms());
        if guard.has_time() { ledger_ms as i64 - guard.wall_ms() as i64 } else { 0 }
    }

    /// Returns whether this node can serve, condition by condition.
    pub fn readiness(&self) -> Readiness {
        let core = &self.running.core;
        Readiness {
            running: !core.stop.is_raised() && !core.is_draining(),
            storage: core.fatal.latched().is_none() && core.watchdog.stall().is_none() && !core.is_rolled_back(),
            leader: core.recent_leader().is_some(),
            caught_up: core.completes_reads(),
            member: !core.links.is_removed() && core.misdirected().is_none(),
            commits: core.commits(),
        }
    }
}

/// Returns the expiry lag by this node's own estimate of the time; 0 while it has none.
fn expiry_lag_ms(core: &Core) -> u64 {
    let Ok(state) = core.state() else { return 0 };
    let deadline_ms = state.with_state(|state| state.next_deadline_ms());
    match deadline_ms {
        Some(deadline_ms) if core.guard.has_time() => core.guard.now_ms().saturating_sub(deadline_ms),
        _ => 0,
    }
}

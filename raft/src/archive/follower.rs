//! A follower's check that its own store gets the cluster's writes.
//!
//! This also compares its store with the leader's, which their names cannot: one path may be three local directories.
//! It looks for the entry of the newest event, because a leader does not upload entries that only advance the time.

use std::time::Duration;

use holdfast_ledger::query;

use super::ArchiveStore;
use crate::node::Node;
use crate::types::NodeId;

/// A store that lacks committed writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Behind {
    /// It has lacked them for at least this long.
    pub lag: Duration,
    pub leader: NodeId,
    /// Whether the leader has a store; `None` if it does not tell.
    pub leader_has_store: Option<bool>,
}

/// The state of the check between two runs.
pub struct FollowerCheck {
    node: Node,
    /// The time that a write may take to reach the store.
    lag_max: Duration,
    /// The last entry that was found in the store.
    stored: u64,
    /// The entry that the store must get next, and since when by the monotonic clock, in milliseconds.
    awaited: Option<(u64, u64)>,
}

impl FollowerCheck {
    pub fn new(node: Node, lag_max: Duration) -> FollowerCheck {
        FollowerCheck { node, lag_max, stored: 0, awaited: None }
    }

    /// Returns how far the store is behind, if this node follows and that is too far. Called regularly. It calls the
    /// store only about an overdue write, so never in an idle cluster.
    pub async fn run<S: ArchiveStore>(&mut self, store: &S) -> Result<Option<Behind>, S::Error> {
        let core = self.node.core();
        let Some(leader) = core.recent_leader().filter(|leader| *leader != core.node_id()) else {
            self.awaited = None;
            return Ok(None);
        };
        let now_ms = core.guard.monotonic_ms();
        if let Some((index, since_ms)) = self.awaited {
            let lag = Duration::from_millis(now_ms.saturating_sub(since_ms));
            if lag < self.lag_max {
                return Ok(None);
            }
            let is_backed_up = store.newest_backup().await?.is_some_and(|backup| backup.index >= index);
            if !is_backed_up && store.list(index).await?.is_empty() {
                let leader_has_store = self.node.backup_stores().await.get(&leader).copied();
                return Ok(Some(Behind { lag, leader, leader_has_store }));
            }
            self.stored = index;
        }
        let newest = self.node.read_now(|state| query::events(state, state.meta().event_seq.saturating_sub(1), 1));
        let index = newest.ok().and_then(|newest| Some(newest.events.first()?.index));
        self.awaited = index.filter(|index| *index > self.stored).map(|index| (index, core.guard.monotonic_ms()));
        Ok(None)
    }
}

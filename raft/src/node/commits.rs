//! Checks that entries are committed and that reads complete, which a node must know before it reports that it is ready.
//!
//! A known leader is not enough. This node may not reach it, it may have no quorum, or the disks of its followers may
//! be full. So each node regularly asks for a read index, which needs a quorum like a write does. The leader also
//! checks that its oldest uncommitted entry changes, and [steps down](super::stalls) otherwise.
//!
//! A read completes when its index is applied. The check does not wait for that, because it must keep asking.

use std::collections::VecDeque;
use std::sync::atomic::Ordering;
use std::sync::{Arc, MutexGuard};
use std::time::Duration;

use openraft::type_config::TypeConfigExt;

use super::condition::Reference;
use super::core::Core;
use crate::types::TypeConfig;

/// Interval between two checks while entries are committed.
const INTERVAL: Duration = Duration::from_secs(1);
/// Interval between two checks while no entries are committed.
const RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// An entry that waits for longer counts as stuck, in milliseconds.
const ENTRY_WAIT_MS: u64 = 5_000;
/// Time for which a successful check counts, in milliseconds.
const VALID_FOR_MS: u64 = 5_000;

impl Core {
    /// Returns whether entries were committed lately, or would have been.
    pub fn commits(&self) -> bool {
        match self.committing_ms.load(Ordering::Relaxed) {
            0 => false,
            at_ms => self.guard.monotonic_ms().saturating_sub(at_ms) <= VALID_FOR_MS,
        }
    }

    /// Returns whether a linearizable read that began lately has completed.
    pub(super) fn completes_reads(&self) -> bool {
        let Ok(applied) = self.state().map(|state| state.applied_index()) else { return false };
        self.recent_read_indexes().iter().any(|(index, _)| *index <= applied)
    }

    /// Returns the entries that another node is compared with. One that has applied them could complete the same reads.
    pub(super) fn reference(&self) -> Reference {
        let applied = self.state().map_or(0, |state| state.applied_index());
        let indexes = self.recent_read_indexes();
        let indexes = indexes.iter().map(|(index, _)| *index);
        Reference {
            required_index: indexes.clone().min().unwrap_or(applied),
            committed_index: indexes.fold(applied, u64::max),
        }
    }

    fn recent_read_indexes(&self) -> MutexGuard<'_, VecDeque<(u64, u64)>> {
        let now_ms = self.guard.monotonic_ms();
        let mut indexes = self.read_indexes.lock().expect("no holder of this panics");
        indexes.retain(|(_, at_ms)| now_ms.saturating_sub(*at_ms) <= VALID_FOR_MS);
        indexes
    }

    /// Returns the first entry of this leader's log that is not committed yet.
    pub(super) fn waiting(&self) -> Option<u64> {
        let metrics = self.metrics();
        let committed = metrics.cluster_committed.max(metrics.local_committed).map_or(0, |id| id.index());
        (self.leads() && metrics.last_log_index.is_some_and(|last| last > committed)).then_some(committed + 1)
    }
}

/// Repeats the check until the node stops.
pub(super) async fn watch(core: Arc<Core>) {
    let mut waits: Option<(u64, u64)> = None;
    // The entry that waits although a quorum follows, and since when.
    let mut stuck: Option<(u64, u64)> = None;
    loop {
        let confirmed = TypeConfig::timeout(core.settings.election_max() * 2, core.reads().index(false)).await;
        let now_ms = core.guard.monotonic_ms().max(1);
        if let Ok(Ok(index)) = &confirmed {
            core.recent_read_indexes().push_back((*index, now_ms));
        }
        waits = core.waiting().map(|index| match waits {
            Some((known, since_ms)) if known == index => (index, since_ms),
            _ => (index, now_ms),
        });
        let moves = waits.is_none_or(|(_, since_ms)| now_ms.saturating_sub(since_ms) < ENTRY_WAIT_MS);
        let commits = matches!(confirmed, Ok(Ok(_))) && moves;
        if commits {
            core.committing_ms.store(now_ms, Ordering::Relaxed);
        }
        stuck = waits.filter(|_| matches!(confirmed, Ok(Ok(_)))).map(|(index, _)| match stuck {
            Some((known, since_ms)) if known == index => (index, since_ms),
            _ => (index, now_ms),
        });
        if let Some((index, since_ms)) = stuck {
            core.step_down_if_stuck(index, Duration::from_millis(now_ms.saturating_sub(since_ms))).await;
        }
        if !core.sleep(if commits { INTERVAL } else { RETRY_INTERVAL }).await {
            return;
        }
    }
}

//! What a leader knows about its archive: how far it is behind, and whether it needs a backup.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use super::coverage::Reach;
use super::{ArchiveStore, Position};
use crate::node::Node;

/// The status of a node's [`Archiver`](super::Archiver). Clones share it.
#[derive(Clone)]
pub struct ArchiveStatus {
    node: Node,
    /// `None` while the node does not lead.
    leading: Arc<Mutex<Option<Leading>>>,
}

#[derive(Default)]
struct Leading {
    /// The last entry that is known to be in the store.
    stored: Option<Position>,
    /// The last applied entry at `complete_ms`; `None` before the first upload.
    complete_index: Option<u64>,
    /// The store has every write that was applied at this time, by the monotonic clock, in milliseconds.
    complete_ms: u64,
    gap: Option<Gap>,
    /// Why the last attempt failed; `None` if it did not.
    failure: Option<String>,
}

/// No backup leads to the newest segments.
#[derive(Clone, Copy)]
struct Gap {
    /// The segments are consecutive from here on, so any backup from here on closes the gap.
    closed_from: Position,
    /// Writes since this time cannot be restored, by the monotonic clock, in milliseconds.
    since_ms: u64,
}

impl ArchiveStatus {
    pub fn new(node: Node) -> ArchiveStatus {
        ArchiveStatus { node, leading: Arc::default() }
    }

    fn leading(&self) -> MutexGuard<'_, Option<Leading>> {
        self.leading.lock().expect("no holder of this panics")
    }

    fn update(&self, change: impl FnOnce(&mut Leading)) {
        if let Some(leading) = &mut *self.leading() {
            change(leading);
        }
    }

    pub(super) fn node(&self) -> &Node {
        &self.node
    }

    pub(super) fn now_ms(&self) -> u64 {
        self.node.core().guard.monotonic_ms()
    }

    /// Returns an upper bound of the age of the oldest write that a restore would lose. It is zero if there is none,
    /// and on a node that does not lead.
    pub fn lag(&self) -> Duration {
        let applied = self.node.core().state().map(|state| state.applied_index()).ok();
        let since_ms = self.leading().as_ref().and_then(|leading| {
            let waiting_ms = (leading.complete_index != applied).then_some(leading.complete_ms);
            leading.gap.map(|gap| gap.since_ms).or(waiting_ms)
        });
        Duration::from_millis(since_ms.map_or(0, |since_ms| self.now_ms().saturating_sub(since_ms)))
    }

    /// Returns why the last attempt to archive failed; `None` if it did not.
    pub fn failure(&self) -> Option<String> {
        self.leading().as_ref()?.failure.clone()
    }

    /// Returns whether this leader has found or begun the archive, which then continues any later backup.
    pub fn has_begun(&self) -> bool {
        self.leading().as_ref().is_some_and(|leading| leading.complete_index.is_some())
    }

    /// Returns whether no backup leads to the newest segments. The owner must then make one.
    pub fn needs_backup(&self) -> bool {
        self.leading().as_ref().is_some_and(|leading| leading.gap.is_some())
    }

    /// Takes note of a backup that is in the store.
    pub fn backed_up(&self, backup: Position) {
        self.update(|leading| _ = leading.gap.take_if(|gap| follows(backup, gap.closed_from)));
    }

    /// Checks that the store's newest backup and its segments lead to the last uploaded entry. They do not if somebody
    /// has removed objects, or if an earlier leader has left a gap.
    pub async fn review<S: ArchiveStore>(&self, store: &S) -> Result<(), S::Error> {
        let Some(stored) = self.leading().as_ref().and_then(|leading| leading.stored) else { return Ok(()) };
        let backup = store.newest_backup().await?;
        let end = match backup {
            Some(backup) => Some(Reach::in_store(store, backup).await?.end),
            None => None,
        };
        match backup.filter(|_| end.is_some_and(|end| follows(end, stored))) {
            Some(backup) => self.backed_up(backup),
            None => self.update(|leading| {
                leading.gap.get_or_insert(Gap { closed_from: stored, since_ms: leading.complete_ms });
            }),
        }
        Ok(())
    }

    pub(super) fn set_leading(&self, leads: bool) {
        let (complete_ms, mut leading) = (self.now_ms(), self.leading());
        *leading = leads.then(|| leading.take().unwrap_or(Leading { complete_ms, ..Leading::default() }));
    }

    pub(super) fn set_stored(&self, stored: Position) {
        self.update(|leading| leading.stored = Some(stored));
    }

    /// Records that the archive begins again at `start`.
    pub(super) fn set_gap(&self, start: Position) {
        self.update(|leading| {
            let since_ms = leading.gap.map_or(leading.complete_ms, |gap| gap.since_ms);
            leading.gap = Some(Gap { closed_from: start, since_ms });
        });
    }

    /// Records that nothing up to the entry `index`, the last applied one at `at_ms`, waits for its upload.
    pub(super) fn set_complete(&self, index: u64, at_ms: u64) {
        self.update(|leading| (leading.complete_index, leading.complete_ms) = (Some(index), at_ms));
    }

    pub(super) fn set_failure(&self, failure: Option<String>) {
        self.update(|leading| leading.failure = failure);
    }
}

/// Returns whether `later` is not before `earlier`. A higher index alone may belong to an older ledger with this id.
fn follows(later: Position, earlier: Position) -> bool {
    later.index >= earlier.index && later.time_ms >= earlier.time_ms
}

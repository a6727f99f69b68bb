//! The latest changes of tickets as encoded frames, and the viewers who wait for them.
//!
//! One task fills the ring (`routes/live/outbox.rs`), so a viewer reads no row. A frame concerns the viewers who have
//! named its ticket, and those who have named none. They queue to be woken, and all others sleep on.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use holdfast_ledger::id::TicketId;
use tokio::sync::Notify;

/// The number of frames in the ring. A frame has about 250 bytes.
const FRAMES_MAX: usize = 10_000;
/// The number of frames that a viewer takes at once.
const TAKEN_MAX: usize = 100;

/// The frame of one event.
pub struct TicketChange {
    /// The number of the event.
    pub seq: u64,
    pub ticket: TicketId,
    pub frame: Bytes,
}

/// The ring and its viewers. Clones are handles to the same.
#[derive(Clone, Default)]
pub struct TicketChanges(Arc<Mutex<Ring>>);

#[derive(Default)]
struct Ring {
    /// The frames of all events after `start`, up to `end`.
    changes: VecDeque<TicketChange>,
    start: u64,
    end: u64,
    has_task: bool,
    last_viewer: u64,
    viewers: BTreeMap<u64, Viewer>,
    /// Each viewer under the tickets that they have named, or under `None`.
    interests: BTreeSet<(Option<TicketId>, u64)>,
    /// The viewers to wake, the earliest first.
    queue: VecDeque<u64>,
}

struct Viewer {
    /// Empty for all tickets.
    tickets: BTreeSet<TicketId>,
    /// The number of an event up to which they lack no frame.
    after: u64,
    /// The ring may have frames for them. Otherwise `after` may lag without their missing any.
    is_due: bool,
    is_queued: bool,
    signal: Arc<Notify>,
}

impl Viewer {
    fn interests(&self) -> impl Iterator<Item = Option<TicketId>> {
        self.tickets.iter().copied().map(Some).chain(self.tickets.is_empty().then_some(None))
    }

    fn make_due(&mut self, id: u64, queue: &mut VecDeque<u64>) {
        self.is_due = true;
        if !std::mem::replace(&mut self.is_queued, true) {
            queue.push_back(id);
        }
    }
}

/// One viewer's place, until this is dropped.
pub struct Subscription {
    changes: TicketChanges,
    id: u64,
    /// Notified when there is something to take.
    pub signal: Arc<Notify>,
}

/// Why a viewer gets no frames.
#[derive(Debug, PartialEq, Eq)]
pub enum Gap {
    /// The ring lacks frames that they may have wanted.
    Missed,
    /// The task could not read the outbox.
    Closed,
}

impl TicketChanges {
    fn ring(&self) -> MutexGuard<'_, Ring> {
        self.0.lock().expect("nothing panics while it holds the ring")
    }

    /// Adds a viewer of the events after `after`. Calls `start_task` if no task fills the ring.
    pub fn subscribe(&self, tickets: BTreeSet<TicketId>, after: u64, start_task: impl FnOnce()) -> Subscription {
        let signal = Arc::new(Notify::new());
        let viewer = Viewer { tickets, after, is_due: true, is_queued: false, signal: signal.clone() };
        let mut ring = self.ring();
        ring.last_viewer += 1;
        let id = ring.last_viewer;
        ring.interests.extend(viewer.interests().map(|ticket| (ticket, id)));
        ring.viewers.insert(id, viewer);
        let had_task = std::mem::replace(&mut ring.has_task, true);
        drop(ring);
        if !had_task {
            start_task();
        }
        Subscription { changes: self.clone(), id, signal }
    }

    /// Returns the number of the last event that was read. Without viewers it returns `None`, and the task must end.
    pub fn continue_after(&self) -> Option<u64> {
        let mut ring = self.ring();
        ring.has_task = !ring.viewers.is_empty();
        ring.has_task.then_some(ring.end)
    }

    /// Adds the frames of the events after `after`, up to `end`. Events that were skipped empty the ring.
    pub fn extend(&self, after: u64, changes: Vec<TicketChange>, end: u64) {
        let ring = &mut *self.ring();
        if after != ring.end {
            ring.changes.clear();
            ring.start = after;
            for (id, viewer) in ring.viewers.iter_mut().filter(|(_, viewer)| viewer.after < after) {
                viewer.make_due(*id, &mut ring.queue);
            }
        }
        let last_of_any = changes.last().map(|change| (None, change.seq));
        for (interest, seq) in changes.iter().map(|change| (Some(change.ticket), change.seq)).chain(last_of_any) {
            for (_, id) in ring.interests.range((interest, 0)..=(interest, u64::MAX)) {
                let Some(viewer) = ring.viewers.get_mut(id) else { continue };
                if !viewer.is_due && viewer.after < seq {
                    viewer.after = viewer.after.max(after);
                    viewer.make_due(*id, &mut ring.queue);
                }
            }
        }
        ring.changes.extend(changes);
        ring.end = end;
        let excess = ring.changes.len().saturating_sub(FRAMES_MAX);
        if let Some(dropped) = ring.changes.drain(..excess).next_back() {
            ring.start = dropped.seq;
        }
    }

    /// Wakes the first `max` viewers in the queue. Returns whether others remain.
    pub fn wake(&self, max: usize) -> bool {
        let ring = &mut *self.ring();
        let count = max.min(ring.queue.len());
        for id in ring.queue.drain(..count) {
            if let Some(viewer) = ring.viewers.get_mut(&id) {
                viewer.is_queued = false;
                viewer.signal.notify_one();
            }
        }
        !ring.queue.is_empty()
    }

    /// Ends all subscriptions, because the task has failed. The next viewer starts another.
    pub fn close(&self) {
        let mut ring = self.ring();
        ring.viewers.values().for_each(|viewer| viewer.signal.notify_one());
        *ring = Ring { last_viewer: ring.last_viewer, ..Ring::default() };
    }
}

impl Subscription {
    /// Returns the viewer's next frames, if there are any. After [`Gap::Missed`], they continue after the event `newest`.
    pub fn take(&self, newest: u64) -> Result<Vec<Bytes>, Gap> {
        let ring = &mut *self.changes.ring();
        let viewer = ring.viewers.get_mut(&self.id).ok_or(Gap::Closed)?;
        if !viewer.is_due {
            return Ok(Vec::new());
        }
        if viewer.after < ring.start {
            viewer.after = newest;
            return Err(Gap::Missed);
        }
        let first = ring.changes.partition_point(|change| change.seq <= viewer.after);
        let is_wanted = |change: &&TicketChange| viewer.tickets.is_empty() || viewer.tickets.contains(&change.ticket);
        let taken: Vec<&TicketChange> = ring.changes.range(first..).filter(is_wanted).take(TAKEN_MAX).collect();
        viewer.is_due = taken.len() == TAKEN_MAX;
        viewer.after = if viewer.is_due { taken[TAKEN_MAX - 1].seq } else { viewer.after.max(ring.end) };
        Ok(taken.into_iter().map(|change| change.frame.clone()).collect())
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let mut ring = self.changes.ring();
        let Some(viewer) = ring.viewers.remove(&self.id) else { return };
        for ticket in viewer.interests() {
            ring.interests.remove(&(ticket, self.id));
        }
    }
}

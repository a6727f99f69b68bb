//! A consumer's deduplication state: the last handled version of each entity.
//!
//! The inbox is bounded, and evicts the least recently used entities first. An evicted entity looks like a gap, which
//! the handler resolves by reading the ledger. The same holds for records lost in a power failure: at worst an event is
//! handled again.

#[cfg(not(madsim))]
mod file;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use holdfast_ledger::id::Id;
use holdfast_ledger::lineage;

use crate::wire::Envelope;

/// The inbox cannot be written.
#[derive(Debug, thiserror::Error)]
#[error("the inbox cannot be written: {0}")]
pub struct InboxError(#[from] std::io::Error);

/// The position of an event relative to those already handled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Position {
    /// This event or a newer one of the entity was handled.
    Seen,
    Next,
    /// Events before it are missing. Contains the last handled version, if any is known.
    Gap(Option<u64>),
    /// The event belongs to a lineage that has ended.
    Over,
}

/// A store of versions, all of one lineage.
pub trait Inbox: Send {
    fn lineage(&self) -> u16;

    /// Begins a higher lineage, and forgets all versions.
    fn raise(&mut self, lineage: u16) -> Result<(), InboxError>;

    fn seen(&self, key: Key) -> Option<u64>;

    /// Records the version as handled, unless a newer one is recorded.
    fn record(&mut self, key: Key, version: u64) -> Result<(), InboxError>;
}

/// Identifies a sequence of versions: an entity, or the expiry of an order's lock, which repeats the version of the
/// cancellation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key {
    entity: Id,
    is_change: bool,
}

impl Key {
    pub fn of(envelope: &Envelope) -> Key {
        Key { entity: envelope.entity, is_change: envelope.is_change() }
    }
}

/// An inbox that the workers of one process share. Only one of them handles the events of an entity at a time. Clones
/// are the same inbox.
#[derive(Clone)]
pub struct SharedInbox(Arc<Mutex<InboxState>>);

struct InboxState {
    inbox: Box<dyn Inbox>,
    /// The keys that workers are handling.
    taken: BTreeSet<Key>,
}

/// Lets workers share an inbox.
pub fn shared(inbox: impl Inbox + 'static) -> SharedInbox {
    SharedInbox(Arc::new(Mutex::new(InboxState { inbox: Box::new(inbox), taken: BTreeSet::new() })))
}

/// Exclusive access to an entity's events, until it is dropped.
pub(super) struct Claim {
    inbox: SharedInbox,
    key: Key,
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.inbox.lock().taken.remove(&self.key);
    }
}

impl SharedInbox {
    fn lock(&self) -> MutexGuard<'_, InboxState> {
        self.0.lock().expect("no holder of the inbox panics")
    }

    /// Claims an entity. Returns `None` while another worker holds it.
    pub(super) fn claim(&self, key: Key) -> Option<Claim> {
        self.lock().taken.insert(key).then(|| Claim { inbox: self.clone(), key })
    }

    pub(super) fn place(&self, envelope: &Envelope) -> Position {
        place(&*self.lock().inbox, envelope)
    }

    pub(super) fn record(&self, envelope: &Envelope, version: u64) -> Result<(), InboxError> {
        self.lock().inbox.record(Key::of(envelope), version)
    }

    pub(super) fn lineage(&self) -> u16 {
        self.lock().inbox.lineage()
    }

    pub(super) fn raise(&self, lineage: u16) -> Result<(), InboxError> {
        self.lock().inbox.raise(lineage)
    }
}

/// Returns the position of an event.
fn place(inbox: &dyn Inbox, envelope: &Envelope) -> Position {
    if envelope.lineage < inbox.lineage() {
        return Position::Over;
    }
    let key = Key::of(envelope);
    match inbox.seen(key) {
        Some(seen) if envelope.version <= seen => Position::Seen,
        Some(seen) if lineage::follows(envelope.version, seen) => Position::Next,
        None if envelope.version == 0 => Position::Next,
        // An event that is not a change of its own has no version sequence.
        _ if !key.is_change => Position::Next,
        seen => Position::Gap(seen),
    }
}

/// An in-memory inbox, which is lost when the process exits.
#[derive(Debug, Clone)]
pub struct MemoryInbox {
    entities_max: usize,
    lineage: u16,
    /// The version, and the time of its last use.
    versions: BTreeMap<Key, (u64, u64)>,
    by_age: BTreeMap<u64, Key>,
    touches: u64,
}

impl MemoryInbox {
    /// Creates an inbox for at most `entities_max` entities.
    pub fn new(entities_max: usize) -> MemoryInbox {
        assert!(entities_max > 0, "an inbox remembers something");
        MemoryInbox { entities_max, lineage: 0, versions: BTreeMap::new(), by_age: BTreeMap::new(), touches: 0 }
    }

    pub fn entities(&self) -> usize {
        self.versions.len()
    }
}

impl Inbox for MemoryInbox {
    fn lineage(&self) -> u16 {
        self.lineage
    }

    fn raise(&mut self, lineage: u16) -> Result<(), InboxError> {
        if lineage > self.lineage {
            *self = MemoryInbox { lineage, ..MemoryInbox::new(self.entities_max) };
        }
        Ok(())
    }

    fn seen(&self, key: Key) -> Option<u64> {
        self.versions.get(&key).map(|(version, _)| *version)
    }

    fn record(&mut self, key: Key, version: u64) -> Result<(), InboxError> {
        let before = self.versions.get(&key).copied();
        if let Some((_, touched)) = before {
            self.by_age.remove(&touched);
        }
        self.touches += 1;
        let version = before.map_or(version, |(seen, _)| seen.max(version));
        self.versions.insert(key, (version, self.touches));
        self.by_age.insert(self.touches, key);
        if self.versions.len() > self.entities_max
            && let Some((_, oldest)) = self.by_age.pop_first()
        {
            self.versions.remove(&oldest);
        }
        Ok(())
    }
}

#[cfg(not(madsim))]
pub use file::FileInbox;

#[cfg(test)]
mod tests {
    use super::*;

    fn key(ordinal: u32) -> Key {
        Key { entity: Id::mint(0, 1, ordinal), is_change: true }
    }

    #[test]
    fn the_longest_unused_entities_are_forgotten_first() {
        let mut inbox = MemoryInbox::new(2);
        for (ordinal, version) in [(1, 0), (2, 0), (1, 1), (3, 0)] {
            inbox.record(key(ordinal), version).expect("memory");
        }
        assert_eq!([1, 2, 3].map(|ordinal| inbox.seen(key(ordinal))), [Some(1), None, Some(0)]);
        inbox.raise(1).expect("memory");
        assert_eq!((inbox.lineage(), inbox.entities()), (1, 0));
    }

    #[cfg(not(madsim))]
    #[test]
    fn a_file_survives_a_torn_end() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("inbox");
        let mut inbox = FileInbox::open(&path, 100).expect("a new file");
        inbox.raise(3).expect("written");
        inbox.record(key(1), 4).expect("written");
        inbox.record(key(2), 7).expect("written");
        drop(inbox);
        let length = std::fs::metadata(&path).expect("there").len();
        std::fs::OpenOptions::new().write(true).open(&path).expect("there").set_len(length - 5).expect("cut");
        let mut inbox = FileInbox::open(&path, 100).expect("a torn file");
        assert_eq!((inbox.lineage(), inbox.seen(key(1)), inbox.seen(key(2))), (3, Some(4), None));
        inbox.record(key(2), 7).expect("written");
        drop(inbox);
        assert_eq!(FileInbox::open(&path, 100).expect("mended").seen(key(2)), Some(7));
    }

    #[cfg(not(madsim))]
    #[test]
    fn a_file_is_rewritten_when_most_records_are_outdated() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("inbox");
        let mut inbox = FileInbox::open(&path, 10).expect("a new file");
        for version in 0..20_000 {
            inbox.record(key(version as u32 % 20), version / 20).expect("written");
        }
        assert!(std::fs::metadata(&path).expect("there").len() <= 32 * 4_097, "it grew without bound");
        let seen: Vec<_> = (0..20).map(|ordinal| inbox.seen(key(ordinal))).collect();
        drop(inbox);
        let inbox = FileInbox::open(&path, 10).expect("rewritten");
        assert_eq!((0..20).map(|ordinal| inbox.seen(key(ordinal))).collect::<Vec<_>>(), seen);
    }
}

//! The log archive: committed entries in a store outside the cluster, and their replay on top of a backup.
//!
//! The leader's [`Archiver`] uploads the entries that it has applied, as segments. A segment is never changed, and its
//! name contains its checksum, so two writers cannot overwrite each other's content and the store needs no conditional
//! writes. A deposed leader may still upload. Its entries are committed too, so its segments only overlap those of its
//! successor, and a [`Replay`] skips the entries that it has.
//!
//! Each segment names the entry before its first one by a checksum. That chain does not depend on where segments are
//! cut. It reveals a segment of another history, such as that of a cluster that was initialised again with the old id.
//!
//! Nothing waits for the archive: not a write, and not the purge of the log. If entries are purged before they are
//! uploaded, the archive has a gap. It begins again at the current entry, and the next backup makes that part usable.

mod archiver;
mod coverage;
mod follower;
mod replay;
mod segment;
mod status;

use std::fmt::Display;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

pub use archiver::Archiver;
pub use coverage::{Break, Reach, Until};
pub use follower::{Behind, FollowerCheck};
pub use replay::{Replay, ReplayError, Replayed};
pub use segment::{SegmentName, last_entry};
pub use status::ArchiveStatus;

/// An entry of the log, and the ledger time after it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    pub index: u64,
    /// In milliseconds since the Unix epoch.
    pub time_ms: u64,
}

/// The part of a backup store that belongs to one cluster. Every call must end within a timeout.
pub trait ArchiveStore: Sync {
    type Error: Display + Send;

    /// Returns the position of the newest backup; `None` if there is none.
    fn newest_backup(&self) -> impl Future<Output = Result<Option<Position>, Self::Error>> + Send;

    /// Returns the segments that end at the entry `from` or later, in any order.
    fn list(&self, from: u64) -> impl Future<Output = Result<Vec<SegmentName>, Self::Error>> + Send;

    /// Returns the content of a segment; `None` if it does not exist.
    fn get(&self, name: SegmentName) -> impl Future<Output = Result<Option<Bytes>, Self::Error>> + Send;

    /// Stores a segment as a whole or not at all. After an error it may still be stored, even later.
    fn put(&self, name: SegmentName, content: Bytes) -> impl Future<Output = Result<(), Self::Error>> + Send;
}

//! Points in the life of a node's data at which its process may die, by name.
//!
//! The simulator watches the points of its thread, and counts them. As soon as a machine reaches the chosen
//! one, the simulator kills it. Writes before the point have reached the disk, later ones have not, and nobody gets an
//! response. In any other build a point does nothing.
//!
//! A failpoint does not make calls fail. The simulated disk does that.

use serde::{Deserialize, Serialize};

macro_rules! points {
    ($($(#[$doc:meta])+ $name:ident = $text:literal),+ $(,)?) => {
        /// The points, in the order in which data goes through them.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum Point {
            $($(#[$doc])+ $name),+
        }

        impl Point {
            /// All of them.
            pub const ALL: &'static [Point] = &[$(Point::$name),+];

            /// Returns its name in schedules.
            pub fn name(self) -> &'static str {
                match self {
                    $(Point::$name => $text),+
                }
            }
        }
    };
}

points! {
    /// Entries or a vote are about to be written to the log.
    BeforeLogWrite = "before_log_write",
    /// A batch that needs a sync is written and not yet synced.
    BeforeSync = "before_sync",
    /// The log's batch is synced, but not yet acknowledged.
    AfterSync = "after_sync",
    /// A vote is about to be stored.
    BeforeVoteSave = "before_vote_save",
    /// A vote is stored, but its watermark is not.
    AfterVoteSave = "after_vote_save",
    /// Entries are about to be truncated; the watermark is lowered.
    BeforeTruncate = "before_truncate",
    /// Entries are truncated.
    AfterTruncate = "after_truncate",
    /// Entries are about to be purged.
    BeforePurge = "before_purge",
    /// Entries are purged.
    AfterPurge = "after_purge",
    /// An entry is about to be applied.
    BeforeApply = "before_apply",
    /// An entry is applied, but its proposer has no result yet.
    AfterApply = "after_apply",
    /// A membership change is about to be applied.
    BeforeMembershipApply = "before_membership_apply",
    /// A membership change is applied.
    AfterMembershipApply = "after_membership_apply",
    /// Changes of the state are about to be written to its database.
    BeforeFlush = "before_flush",
    /// They are written.
    AfterFlush = "after_flush",
    /// A checkpoint is made; it has no manifest yet.
    SnapshotWritten = "snapshot_written",
    /// A complete snapshot is about to get its name.
    BeforeSnapshotRename = "before_snapshot_rename",
    /// It has its name; the one before it is still there.
    AfterSnapshotRename = "after_snapshot_rename",
    /// A snapshot that was received is about to be installed.
    BeforeSnapshotInstall = "before_snapshot_install",
    /// Its copy is complete; the directory still names the old state.
    SnapshotCopied = "snapshot_copied",
    /// The directory names the new state; the old one is still there.
    AfterSnapshotInstall = "after_snapshot_install",
    /// A snapshot is found corrupt when the directory is opened, and is about to be removed.
    SnapshotGivenUp = "snapshot_given_up",
    /// The state is found corrupt when the directory is opened, and is about to be rebuilt.
    StateGivenUp = "state_given_up",
    /// The relay is about to record how far the broker has come.
    BeforeOutboxAcknowledgement = "before_outbox_acknowledgement",
    /// The relay's record is in the log.
    AfterOutboxAcknowledgement = "after_outbox_acknowledgement",
}

#[cfg(madsim)]
mod watched {
    use std::cell::RefCell;
    use std::sync::Arc;

    use crate::failpoint::Point;

    /// Receives every point that is reached on its thread, on the simulated machine that reaches it.
    pub type Watcher = Arc<dyn Fn(Point)>;

    thread_local! {
        static WATCHER: RefCell<Option<Watcher>> = const { RefCell::new(None) };
    }

    /// Sends this thread's points to `watcher` from now on; `None` stops that.
    pub fn watch(watcher: Option<Watcher>) {
        WATCHER.set(watcher);
    }

    /// Reports that this point is reached.
    pub fn reach(point: Point) {
        let watcher = WATCHER.with_borrow(Clone::clone);
        if let Some(watcher) = watcher {
            watcher(point);
        }
    }
}

#[cfg(not(madsim))]
mod watched {
    use crate::failpoint::Point;

    /// Does nothing in this build.
    #[inline(always)]
    pub fn reach(_point: Point) {}
}

pub use watched::*;

//! Decides at startup whether the state can be brought up to date, before anything is deleted.
//!
//! A snapshot is no second copy of the state: both are hard links to the same table files, so one bad block can corrupt
//! both. The snapshot is therefore read in full before replication relies on it. Without it, only a log that was never
//! purged can replace the state.

use holdfast_ledger::planted::{Bug, at_work};

use crate::fault::{Corruption, StorageFault};
use crate::snapshot::{SnapshotFiles, SnapshotStore};
use crate::types::LogId;

/// The entries that the log has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LogSpan {
    /// The last entry that was purged.
    pub purged: Option<LogId>,
    pub last: Option<LogId>,
}

/// Fails unless state, snapshot and log together have every entry; nothing is deleted then. Otherwise removes the
/// snapshot if replication would install it and it is corrupt. `state` is the last entry of the state, or why the state
/// cannot be opened. Blocks.
pub fn prepare(
    state: Result<Option<LogId>, &Corruption>,
    snapshot_store: &SnapshotStore,
    log: LogSpan,
) -> Result<(), StorageFault> {
    let applied = state.unwrap_or(None);
    let snapshot = snapshot_store.current().filter(|files| position(files) > applied);
    let corruption = match &snapshot {
        Some(files) if !at_work(Bug::TrustSnapshot) => files
            .corruption()
            .map_err(|error| StorageFault::Storage { doing: "verifying the snapshot", reason: error.to_string() })?,
        _ => None,
    };
    let snapshot = snapshot.as_ref().and_then(position);
    let held = if corruption.is_some() { applied } else { applied.max(snapshot) };
    // A snapshot from a peer may have been installed and acknowledged before the log was purged up to it.
    let ends_early = state.is_err() && corruption.is_some() && log.last < snapshot;
    if held < log.purged || ends_early {
        let index = |id: Option<LogId>| id.map_or(0, |id| id.index());
        let causes: Vec<String> = state.err().into_iter().chain(&corruption).map(Corruption::to_string).collect();
        return Err(match causes.is_empty() {
            true => Corruption::StateBehindLog { held: index(held), purged: index(log.purged) }.into(),
            false => Corruption::StateLost { causes: causes.join("; ") }.into(),
        });
    }
    let Some(corruption) = corruption else { return Ok(()) };
    let removed = snapshot_store.abandon_current(&corruption);
    removed.map_err(|error| StorageFault::Storage { doing: "removing a corrupt snapshot", reason: error.to_string() })
}

fn position(files: &SnapshotFiles) -> Option<LogId> {
    files.manifest().meta.last_log_id.map(LogId::from)
}

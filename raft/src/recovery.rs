//! Makes a [new cluster](crate::new_cluster) from the one member that is left of a quorum.
//!
//! All entries in its log count as committed. They are first applied in memory, so an entry that fails is found while
//! the directory is unchanged. Only the operator may give it up: it may fail on this node alone, and others may have
//! acknowledged it.
//!
//! The directory is then marked, its log is applied to the stored state, and that state moves to the start of a new
//! lineage. A recovery that was interrupted repeats these steps, with a higher lineage.

use futures_util::stream;
use openraft::storage::{RaftLogReader, RaftLogStorage, RaftStateMachine};

use crate::backup::StateSummary;
use crate::disk::{Disk, SharedDisk};
use crate::fault::{Corruption, StorageFault};
use crate::format::LogIdRecord;
use crate::identity::{Identity, MemberId, Recovery, Unfinished};
use crate::inspect::{Inspection, Obstacle};
use crate::log_store::LogStore;
use crate::new_cluster::{MEMORY_BYTES_MAX, NewCluster, RELEASE_WAIT, begin_at, corrupt, disk_fault, start_of};
use crate::snapshot::SnapshotStore;
use crate::state::database;
use crate::storage::{Storage, StorageSettings, all_released};
use crate::types::{Intent, LogId, NodeRecord};
use crate::version::readable;

/// The content of a stopped member's directory. After an unfinished recovery, it describes the former member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remains {
    /// Its last entry.
    pub end: LogIdRecord,
    /// The index of the last entry that it knows to be committed.
    pub committed: u64,
    /// The last entry that it has applied, or can apply with this build.
    pub applied: LogIdRecord,
    /// The highest lineage that it has used.
    pub lineage: u16,
    /// `None` if all entries can be applied.
    pub obstacle: Option<Obstacle>,
    pub unfinished: Option<Recovery>,
}

impl Remains {
    /// Applies the log in memory, and changes no file. `unfinished` is the directory's mark.
    pub async fn of(mut inspection: Inspection, unfinished: Option<Recovery>) -> Remains {
        let none = LogIdRecord { term: 0, index: 0 };
        let committed = inspection.bounds().committed.unwrap_or(0).max(inspection.applied());
        let cut = unfinished.and_then(|earlier| earlier.cut);
        let obstacle = inspection.rehearse(cut.map_or(u64::MAX, |cut| cut.index)).await.err();
        let applied = inspection.last_applied().unwrap_or(none);
        let (end, lineage) = (inspection.end().unwrap_or(none).max(applied), inspection.state().meta().lineage);
        let remains = Remains { end, committed, applied, lineage, obstacle, unfinished };
        let Some(Recovery { end, committed, lineage: taken, .. }) = unfinished else { return remains };
        let applied = applied.min(remains.last_kept().min(end));
        Remains { end, committed, applied, lineage: lineage.max(taken), ..remains }
    }

    /// Returns the first entry that a recovery must give up: one that fails, or one that an unfinished recovery has
    /// given up already.
    pub fn cut(&self) -> Option<LogIdRecord> {
        let failing = self.obstacle.as_ref().and_then(|obstacle| obstacle.entry);
        failing.or(self.unfinished.and_then(|earlier| earlier.cut))
    }

    /// Returns the last entry that a recovery keeps.
    pub fn last_kept(&self) -> LogIdRecord {
        // A term begins with a blank entry, which cannot fail.
        self.cut().map_or(self.end, |cut| LogIdRecord { index: cut.index.saturating_sub(1), ..cut })
    }

    /// Returns whether this member has applied `entry`, or can. An entry of an older term at its index is another one.
    pub fn applies(&self, entry: LogIdRecord) -> bool {
        self.applied.term >= entry.term && self.applied.index >= entry.index
    }
}

/// Returns the subdirectory in which a recovery saves the log that it cuts at `index`.
pub fn saved_log(index: u64) -> String {
    format!("{SAVED_LOG_PREFIX}{index}")
}

/// The beginning of the name of a [`saved_log`].
pub const SAVED_LOG_PREFIX: &str = "cut-";

/// Returns the instance id and the member id that the directory had before any recovery began. Blocks.
pub fn former_member(disk: &dyn Disk) -> std::io::Result<Option<(u128, MemberId)>> {
    if let Some(Unfinished::Recovery(earlier)) = Unfinished::read(disk) {
        return Ok(Some((earlier.instance, earlier.former)));
    }
    Ok(Identity::read(disk)?.and_then(|identity| Some((identity.instance, identity.member_id?))))
}

/// Prepares a member's directory to be the only voter of a new cluster, whose `lineage` is above that of its `remains`.
///
/// Changes nothing and fails if the remains have an obstacle, unless `end_before` is the index of their
/// [`cut`](Remains::cut).
pub async fn from_member(
    disk: SharedDisk,
    remains: &Remains,
    lineage: u16,
    end_before: Option<u64>,
) -> Result<NewCluster, StorageFault> {
    let cut = remains.cut();
    if let Some(obstacle) = &remains.obstacle
        && obstacle.entry.is_none_or(|entry| Some(entry.index) != end_before)
    {
        return Err(obstacle.fault.clone());
    }
    let member = former_member(&*disk).map_err(disk_fault)?;
    let (instance, former) = member.ok_or_else(|| corrupt(&"the data directory belongs to no cluster"))?;
    if remains.end.index == 0 {
        return Err(corrupt(&"it holds nothing"));
    }
    let recovery = Recovery { instance, former, end: remains.end, committed: remains.committed, cut, lineage };
    Unfinished::Recovery(recovery).mark(&*disk).map_err(disk_fault)?;
    if let Some(cut) = cut {
        LogStore::save_copy(&*disk, &saved_log(cut.index)).map_err(disk_fault)?;
    }
    let log_end = store_log_in_state(&disk, cut.map_or(u64::MAX, |cut| cut.index)).await?;

    // The snapshots have the old members.
    SnapshotStore::remove_all(&disk).map_err(disk_fault)?;
    let engine = database::open_engine(&disk)?;
    let (state, mark) = database::load(&engine, MEMORY_BYTES_MAX, readable())?;
    let applied = mark.last_applied.ok_or_else(|| corrupt(&"it holds nothing"))?;
    let held = StateSummary::of(&state, applied);
    drop(state);
    let known = mark.membership.membership().get_node(&former.node_id).cloned().unwrap_or_default();
    let record = NodeRecord { instance, intent: Intent::Voter, ..known };
    // The start is beyond the entries that are given up, too.
    let start = start_of(lineage, log_end.map_or(applied, |end| end.max(applied)));
    begin_at(engine, start, former.node_id, record.clone()).await?;
    Ok(NewCluster { member_id: MemberId { cluster_id: rand::random(), ..former }, record, held, lineage })
}

/// Applies the entries before the index `end`, and makes the state durable. Returns the last entry that the log knows.
async fn store_log_in_state(disk: &SharedDisk, end: u64) -> Result<Option<LogId>, StorageFault> {
    let mut settings = StorageSettings::default();
    settings.state.versions = readable();
    let mut storage = Storage::open(disk.clone(), settings).await?;
    let applied = apply_before(&mut storage, end).await;
    let closing = storage.closing();
    let released = closing.released();
    drop(storage);
    let closed = closing.close().await;
    all_released(released, RELEASE_WAIT).await;
    applied.and_then(|last| closed.map(|()| last)).map_err(disk_fault)
}

async fn apply_before(storage: &mut Storage, end: u64) -> std::io::Result<Option<LogId>> {
    let Storage { log, machine, state, .. } = storage;
    let snapshot = machine.get_current_snapshot().await?;
    if let Some(snapshot) = snapshot.filter(|snapshot| snapshot.meta.last_log_id > state.applied_log_id()) {
        machine.install_snapshot(&snapshot.meta, snapshot.snapshot).await?;
    }
    let last = log.last_log_id();
    let end = last.filter(|_| last > state.applied_log_id()).map_or(0, |last| end.min(last.index() + 1));
    loop {
        let next = state.applied_log_id().map_or(0, |id| id.index() + 1);
        if next >= end {
            return Ok(last.max(log.read_committed().await?));
        }
        let entries = log.limited_get_log_entries(next, end).await?;
        if entries.is_empty() {
            return Err(Corruption::EntryMissing { index: next }.into());
        }
        machine.apply(stream::iter(entries.into_iter().map(|entry| Ok((entry, None))))).await?;
    }
}

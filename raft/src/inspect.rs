//! A stopped node's data, opened for inspection: its log, its state, and the effect of an entry.
//!
//! Opening makes the same checks as a starting node, but read-only: no file changes, even if a check fails. Replay
//! keeps its rows in memory, above the stored state or the snapshot. It starts from the nearest state before the
//! requested entry, and reaches as far back as the log.
//!
//! It repairs nothing, and takes no part in a cluster.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use holdfast_ledger::State;
use holdfast_ledger::command::Batch;
use holdfast_ledger::outcome::Applied;
use holdfast_ledger::storage::codec;
use openraft::EntryPayload;
use openraft::storage::{RaftLogReader, RaftLogStorage};

use crate::disk::{SharedDisk, SimDisk};
use crate::fault::{Corruption, StorageFault};
use crate::format::LogIdRecord;
use crate::log_store::LogStore;
use crate::runtime;
use crate::snapshot::{SnapshotFiles, SnapshotStore};
use crate::state::database::{self, Mark, storage};
use crate::state::{StateStore, panic_message};
use crate::types::Payload;
use crate::version::{self, check_directory, readable};

/// Entries and rows kept in memory, in bytes.
const MEMORY_BYTES_MAX: usize = 64 << 20;

/// A stopped node's log and state.
pub struct Inspection {
    log: LogStore,
    state: State<StateStore>,
    mark: Mark,
    snapshot: Option<SnapshotFiles>,
    bounds: Bounds,
    end: Option<LogIdRecord>,
}

/// The extent of the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// The first entry; `None` in an empty log.
    pub first: Option<u64>,
    pub last: Option<u64>,
    /// The highest index that this node knew to be committed. Later entries may still be replaced.
    pub committed: Option<u64>,
}

/// One entry of the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Logged {
    pub index: u64,
    pub term: u64,
    pub content: Content,
}

/// The content of an entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Content {
    /// A new leader's first entry, or the mark of a join.
    Blank,
    Membership(String),
    Commands(Batch),
}

/// The effect of replaying an entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// The entry carries no commands.
    Nothing,
    Applied(Applied),
    /// Applying it breaks an invariant of the ledger.
    Broken {
        invariant: String,
    },
}

/// An entry's replay: the entry, what it did, and where the replay started.
pub struct Replayed {
    pub entry: Logged,
    pub effect: Effect,
    /// The last entry of the state from which the replay started. 0 means the empty state.
    pub from: u64,
    /// The state after the entry; before it, if it is broken.
    pub state: State<StateStore>,
}

/// Why an entry cannot be replayed.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    #[error("the log has no entry {index}: it has {first} to {last}")]
    NoSuchEntry { index: u64, first: u64, last: u64 },
    #[error(
        "nothing stored is from before entry {index}: the log begins at {first}, and the oldest state is of entry {oldest}"
    )]
    TooOld { index: u64, first: u64, oldest: u64 },
    #[error("entry {index}, on the way there, breaks an invariant: {invariant}")]
    BrokenBefore { index: u64, invariant: String },
    #[error(transparent)]
    Fault(#[from] StorageFault),
}

/// Why the log cannot be applied to its end.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Obstacle {
    /// The entry that fails; `None` if the fault lies in the directory or in this build's versions.
    pub entry: Option<LogIdRecord>,
    pub fault: StorageFault,
}

impl From<StorageFault> for Obstacle {
    fn from(fault: StorageFault) -> Obstacle {
        Obstacle { entry: None, fault }
    }
}

impl Inspection {
    /// Opens and checks the data in `disk`, which no running node may be using.
    pub async fn open(disk: SharedDisk) -> Result<Inspection, StorageFault> {
        let checked = disk.clone();
        runtime::blocking(move || check_directory(&*checked, readable())).await.map_err(storage("opening the data"))?;
        let mut log = LogStore::open_read_only(disk.clone(), MEMORY_BYTES_MAX, readable()).await?;
        let read = move || {
            let snapshot = SnapshotStore::newest(&disk).map_err(storage("reading the snapshot"))?;
            Ok::<_, StorageFault>((database::read(&disk, MEMORY_BYTES_MAX, readable())?, snapshot))
        };
        let ((stored, mark), snapshot) = runtime::blocking(read).await?;
        let state = log.get_log_state().await.map_err(storage("reading the log"))?;
        let committed = log.read_committed().await.map_err(storage("reading the log"))?;
        let first = match state.last_purged_log_id {
            Some(purged) => Some(purged.index() + 1),
            None => {
                log.limited_get_log_entries(0, u64::MAX).await.map_err(storage("reading the log"))?.first().map(index)
            }
        };
        let last = state.last_log_id.map(|id| id.index());
        let bounds = Bounds {
            first: first.filter(|first| last.is_some_and(|last| *first <= last)),
            last,
            committed: committed.map(|id| id.index()),
        };
        let end = state.last_log_id.max(mark.last_applied).map(LogIdRecord::from);
        Ok(Inspection { log, state: stored, mark, snapshot, bounds, end })
    }

    /// Reads all files of the snapshot, and checks that the log continues where the state or the snapshot ends.
    pub async fn verify_snapshot(&self) -> Result<(), StorageFault> {
        if let Some(files) = self.snapshot.clone() {
            let corruption = runtime::blocking(move || files.corruption()).await;
            corruption.map_err(storage("verifying the snapshot"))?.map_or(Ok(()), Err)?;
        }
        let held = self.applied().max(self.snapshot().unwrap_or(0));
        match self.log.purged_log_id().map(|purged| purged.index()) {
            Some(purged) if held < purged => Err(Corruption::StateBehindLog { held, purged }.into()),
            _ => Ok(()),
        }
    }

    /// Returns the last entry that the directory holds, in its log or its state. Of two directories of one cluster, the
    /// one whose last entry has the higher term holds more. The index decides only within a term.
    pub fn end(&self) -> Option<LogIdRecord> {
        self.end
    }

    pub fn bounds(&self) -> Bounds {
        self.bounds
    }

    /// Returns the stored state, or the later one after [`catch_up`](Inspection::catch_up).
    pub fn state(&self) -> &State<StateStore> {
        &self.state
    }

    /// Returns the number of members that the stored state has.
    pub fn members(&self) -> usize {
        self.mark.membership.membership().nodes().count()
    }

    /// Returns the last entry that this state has.
    pub fn applied(&self) -> u64 {
        self.mark.last_applied.map_or(0, |id| id.index())
    }

    /// Returns that entry with its term; `None` for an empty state.
    pub(crate) fn last_applied(&self) -> Option<LogIdRecord> {
        self.mark.last_applied.map(LogIdRecord::from)
    }

    /// Returns the last entry that the snapshot has, if there is one.
    pub fn snapshot(&self) -> Option<u64> {
        let meta = self.snapshot.as_ref()?.meta().ok()?;
        meta.last_log_id.map(|id| id.index())
    }

    /// Applies the entries that are known to be committed and that the stored state does not have. A node that was
    /// killed had their changes in memory only, and applies them again when it starts. They are few enough for memory
    /// here, too. If a snapshot has entries that the log no longer has, the state stays as it is.
    pub async fn catch_up(&mut self) -> Result<(), StorageFault> {
        let (Some(first), Some(last), Some(committed)) = (self.bounds.first, self.bounds.last, self.bounds.committed)
        else {
            return Ok(());
        };
        if self.applied() + 1 < first {
            return Ok(());
        }
        self.apply_before(committed.min(last) + 1).await.map_err(|obstacle| obstacle.fault)
    }

    /// Applies all entries before the index `end`, committed or not. Like a starting node, it begins at the snapshot if
    /// that is intact and ahead of the state.
    pub(crate) async fn rehearse(&mut self, end: u64) -> Result<(), Obstacle> {
        let applied = self.last_applied();
        if let Some(files) = self.snapshot.clone().filter(|files| files.manifest().meta.last_log_id > applied) {
            let read = move || match files.corruption().map_err(storage("verifying the snapshot"))? {
                Some(_) => Ok(None),
                None => database::read_database(files.disk(), files.path(), MEMORY_BYTES_MAX, readable()).map(Some),
            };
            if let Some(stored) = runtime::blocking(read).await? {
                (self.state, self.mark) = stored;
            }
        }
        if let Some(purged) = self.log.purged_log_id().filter(|purged| Some(*purged) > self.mark.last_applied) {
            let behind = Corruption::StateBehindLog { held: self.applied(), purged: purged.index() };
            return Err(StorageFault::from(behind).into());
        }
        match self.log.last_log_id().filter(|last| Some(*last) > self.mark.last_applied) {
            Some(last) => self.apply_before(end.min(last.index() + 1)).await,
            None => Ok(()),
        }
    }

    /// Applies the entries after the state's and before the index `end`, all of which the log must have.
    async fn apply_before(&mut self, end: u64) -> Result<(), Obstacle> {
        let mut next = self.mark.last_applied.map_or(self.bounds.first.unwrap_or(0), |id| id.index() + 1);
        while next < end {
            let read = self.log.limited_get_log_entries(next, end).await;
            let entries = read.map_err(storage("reading the log"))?;
            if entries.is_empty() {
                return Err(StorageFault::from(Corruption::EntryMissing { index: next }).into());
            }
            for entry in entries {
                let log_id = entry.log_id;
                let failed = |fault| Obstacle { entry: Some(log_id.into()), fault };
                let effect = logged(entry).and_then(|entry| apply(&mut self.state, &entry)).map_err(failed)?;
                if let Effect::Broken { invariant } = effect {
                    return Err(failed(StorageFault::Invariant { index: log_id.index(), invariant }));
                }
                version::check("the cluster", self.state.meta().version, readable())?;
                self.mark.last_applied = Some(log_id);
                next = log_id.index() + 1;
            }
        }
        Ok(())
    }

    /// Returns the entry at `index`, if the log has it.
    pub async fn entry(&mut self, index: u64) -> Result<Option<Logged>, StorageFault> {
        read_entry(&mut self.log, index).await
    }

    /// Applies entries in memory, from the nearest state before the one at `index` up to it.
    pub async fn replay(self, index: u64) -> Result<Replayed, ReplayError> {
        let (Some(first), Some(last)) = (self.bounds.first, self.bounds.last) else {
            return Err(ReplayError::NoSuchEntry { index, first: 0, last: 0 });
        };
        if index < first || index > last {
            return Err(ReplayError::NoSuchEntry { index, first, last });
        }
        let from = self.start_before(index, first)?;
        let Inspection { mut log, state, mark, snapshot, .. } = self;
        let mut state = match from == mark.last_applied.map_or(0, |id| id.index()) {
            true => state,
            false => runtime::blocking(move || base_state(snapshot.filter(|_| from != 0))).await?,
        };
        let mut next = if from == 0 { first } else { from + 1 };
        loop {
            let entry = read_entry(&mut log, next)
                .await?
                .ok_or(StorageFault::from(Corruption::EntryMissing { index: next }))?;
            let effect = apply(&mut state, &entry)?;
            if next == index {
                return Ok(Replayed { entry, effect, from, state });
            }
            if let Effect::Broken { invariant } = effect {
                return Err(ReplayError::BrokenBefore { index: next, invariant });
            }
            next += 1;
        }
    }

    /// Finds the nearest available state before `index` from which the log continues.
    fn start_before(&self, index: u64, first: u64) -> Result<u64, ReplayError> {
        let reached = |state: &u64| *state < index && state + 1 >= first;
        let whole_log = (first <= 1).then_some(0);
        let states = [Some(self.applied()), self.snapshot(), whole_log];
        let oldest = states.iter().flatten().min().copied().unwrap_or(0);
        let nearest = states.into_iter().flatten().filter(reached).max();
        nearest.ok_or(ReplayError::TooOld { index, first, oldest })
    }
}

/// Opens the snapshot's state, or an empty one in memory.
fn base_state(snapshot: Option<SnapshotFiles>) -> Result<State<StateStore>, StorageFault> {
    let read = match snapshot {
        Some(files) => database::read_database(files.disk(), files.path(), MEMORY_BYTES_MAX, readable()),
        None => database::read(&(Arc::new(SimDisk::new(0)) as SharedDisk), MEMORY_BYTES_MAX, readable()),
    };
    read.map(|(state, _)| state)
}

async fn read_entry(log: &mut LogStore, index: u64) -> Result<Option<Logged>, StorageFault> {
    let read = log.limited_get_log_entries(index, index + 1).await;
    let entries = read.map_err(storage("reading the log"))?;
    entries.into_iter().find(|entry| entry.log_id.index() == index).map(logged).transpose()
}

fn index(entry: &crate::types::Entry) -> u64 {
    entry.log_id.index()
}

fn logged(entry: crate::types::Entry) -> Result<Logged, StorageFault> {
    let index = entry.log_id.index();
    let content = match entry.payload {
        EntryPayload::Blank => Content::Blank,
        EntryPayload::Membership(membership) => Content::Membership(membership.to_string()),
        EntryPayload::Normal(Payload(bytes)) => {
            let undecodable = |error: codec::CodecError| StorageFault::Undecodable { index, reason: error.to_string() };
            Content::Commands(readable().read(&bytes).map_err(undecodable)?)
        }
    };
    Ok(Logged { index, term: entry.log_id.leader_id.term, content })
}

/// Applies an entry, or leaves the rows as they were.
fn apply(state: &mut State<StateStore>, entry: &Logged) -> Result<Effect, StorageFault> {
    let Content::Commands(batch) = &entry.content else { return Ok(Effect::Nothing) };
    state.store_mut().begin_entry();
    let applied = catch_unwind(AssertUnwindSafe(|| state.apply(entry.index, batch)));
    if let Ok(Ok(applied)) = applied {
        return Ok(Effect::Applied(applied));
    }
    state.store_mut().roll_back();
    match applied {
        Ok(result) => {
            let reason = result.err().map(|error| error.to_string()).unwrap_or_default();
            Err(StorageFault::Storage { doing: "replaying an entry", reason })
        }
        Err(panic) => Ok(Effect::Broken { invariant: panic_message(&*panic) }),
    }
}

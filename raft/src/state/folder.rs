//! The directory of the state's database in the data folder, and the position that the database holds.
//!
//! Installing a snapshot makes a new directory and then replaces one small file that names the directory in use. That
//! replacement is the moment of the change. Other directories are leftovers, and are removed when the folder is opened.
//!
//! A damaged database is replaced by an empty one. Replication installs the newest snapshot in it and applies the log
//! after that. If neither has an entry, replication reports that and stops.

use std::sync::Arc;

use bytes::Bytes;
use holdfast_ledger::State;
use holdfast_ledger::storage::store::Read as _;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Versions;
use openraft::storage::SnapshotMeta as OpenraftMeta;

use super::store::StateStore;
use crate::damage::{Damage, StorageFault};
use crate::disk::{Purpose, SharedDisk};
use crate::engine::{ChangedRow, Engine, EngineError, SharedEngine, TableChange, TableNumber};
use crate::failpoint::{Point, reach};
use crate::format::{self, SnapshotMetaRecord};
use crate::snapshot::Shelf;
use crate::types::{LogId, SnapshotMeta, StoredMembership};
use crate::version;

const POINTER_FILE: &str = "state-directory";
const DIRECTORY_PREFIX: &str = "state-";

/// The table of the position; the ledger's tables begin at 1.
const MARKS: TableNumber = 0;
const APPLIED: &[u8] = b"applied";

/// The extent of a state database: everything up to `last_applied`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Mark {
    pub last_applied: Option<LogId>,
    pub membership: StoredMembership,
}

impl Mark {
    pub fn record(&self) -> SnapshotMetaRecord {
        let meta: SnapshotMeta =
            OpenraftMeta { last_log_id: self.last_applied, last_membership: self.membership.clone() };
        (&meta).into()
    }

    /// Returns the change that stores this position. It is written together with the rows that it describes.
    pub fn change(&self) -> TableChange {
        TableChange::Put { table: MARKS, key: APPLIED.into(), row: self.encode() }
    }

    /// Returns the content of the row that stores this position; see [`position_row`].
    pub fn encode(&self) -> Bytes {
        format::encode(&self.record())
    }
}

/// Returns the row that stores an encoded position, for a flush.
pub fn position_row(encoded: &Bytes) -> ChangedRow<'_> {
    (MARKS, APPLIED, Some(encoded))
}

/// Returns whether the change stores the state's position, for this crate or for the ledger. A planted bug writes those
/// separately.
#[cfg(feature = "planted")]
pub fn is_position(change: &TableChange) -> bool {
    matches!(change, TableChange::Put { table, .. } if *table == MARKS || *table == Table::Meta as u8)
}

/// How to treat a damaged state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Damaged {
    /// Replace it by an empty one, which replication fills.
    IsRebuilt,
    /// Report it, and change nothing.
    IsReported,
}

/// The state of a data folder when it was opened.
pub struct Found {
    pub engine: SharedEngine,
    pub directory: String,
    pub state: State<StateStore>,
    pub mark: Mark,
    pub shelf: Arc<Shelf>,
}

pub fn storage(doing: &'static str) -> impl Fn(std::io::Error) -> StorageFault {
    move |error| match error.get_ref().and_then(|inner| inner.downcast_ref::<StorageFault>()) {
        Some(fault) => fault.clone(),
        None => StorageFault::Storage { doing, reason: error.to_string() },
    }
}

pub fn engine_fault(doing: &'static str) -> impl Fn(EngineError) -> StorageFault {
    move |error| match error {
        EngineError::Io { doing: step, reason } => StorageFault::Storage { doing, reason: format!("{step}: {reason}") },
        EngineError::Damaged(reason) => Damage::Unreadable { what: "the state".to_string(), reason }.into(),
    }
}

/// Opens the state that the folder names, or an empty one in a new folder, and removes leftovers. Blocks.
pub fn find(
    disk: &SharedDisk,
    cache_bytes_max: usize,
    known: Versions,
    damaged: Damaged,
) -> Result<Found, StorageFault> {
    let doing = "opening the state";
    version::check_folder(&**disk, known).map_err(storage(doing))?;
    let shelf = Arc::new(Shelf::open(disk.clone()).map_err(storage(doing))?);
    let named = disk.read(POINTER_FILE).map_err(storage(doing))?;
    let named = named.map(|name| String::from_utf8_lossy(&name).into_owned());
    let first = || format!("{DIRECTORY_PREFIX}0");
    let is_new = named.is_none();
    let mut directory = named.unwrap_or_else(first);
    let mut damage = number(&directory).is_none().then(|| {
        let (what, reason) = (POINTER_FILE.to_string(), format!("it names {directory:?}"));
        StorageFault::from(Damage::Unreadable { what, reason })
    });
    if damage.is_some() {
        directory = first();
    } else if is_new {
        point(disk, &directory)?;
    }
    if let (Some(fault), Damaged::IsReported) = (&damage, damaged) {
        return Err(fault.clone());
    }
    for name in disk.list("").map_err(storage(doing))? {
        if name != directory && number(&name).is_some() {
            disk.remove_dir(&name).map_err(storage(doing))?;
        }
    }
    let mut opened = None;
    if damage.is_none() {
        match open(disk, &directory, cache_bytes_max, known) {
            Ok(found) => opened = Some(found),
            Err(fault @ StorageFault::Damage(_)) if damaged == Damaged::IsRebuilt => damage = Some(fault),
            Err(fault) => return Err(fault),
        }
    }
    if let Some(fault) = damage {
        tracing::error!(%fault, "the state is rebuilt from snapshot and log");
        reach(Point::StateGivenUp);
        let next = next_directory(&directory);
        let old = std::mem::replace(&mut directory, next);
        disk.remove_dir(&directory).map_err(storage(doing))?;
        point(disk, &directory)?;
        disk.remove_dir(&old).map_err(storage(doing))?;
    }
    let (engine, state, mark) = match opened {
        Some(found) => found,
        None => open(disk, &directory, cache_bytes_max, known)?,
    };
    // Data that a killed process left in the system's cache counts as durable from here on.
    engine.sync().map_err(engine_fault("syncing the state"))?;
    Ok(Found { engine, directory, state, mark, shelf })
}

fn open(
    disk: &SharedDisk,
    directory: &str,
    cache_bytes_max: usize,
    known: Versions,
) -> Result<(SharedEngine, State<StateStore>, Mark), StorageFault> {
    let engine = disk.open_engine(directory, Purpose::State).map_err(engine_fault("opening the state"))?;
    let (state, mark) = load(&engine, cache_bytes_max, known)?;
    Ok((engine, state, mark))
}

fn unreadable(reason: impl ToString) -> StorageFault {
    Damage::Unreadable { what: "the state".to_string(), reason: reason.to_string() }.into()
}

/// Reads the position that a database holds.
pub fn read_mark(engine: &dyn Engine) -> Result<Mark, StorageFault> {
    let row = engine.get(MARKS, APPLIED).map_err(engine_fault("reading the state"))?;
    let Some(row) = row else { return Ok(Mark::default()) };
    let record: SnapshotMetaRecord = format::decode(&row).map_err(unreadable)?;
    let meta = SnapshotMeta::try_from(record).map_err(unreadable)?;
    Ok(Mark { last_applied: meta.last_log_id, membership: meta.last_membership })
}

/// Reads the state and its position from a database.
pub fn load(
    engine: &SharedEngine,
    cache_bytes_max: usize,
    known: Versions,
) -> Result<(State<StateStore>, Mark), StorageFault> {
    let mark = read_mark(&**engine)?;
    let store = StateStore::new(engine.clone(), cache_bytes_max);
    // A newer form of the first row is not damage.
    let first = store.get(Table::Meta, &[]).map_err(unreadable)?;
    if let Some(form) = first.as_deref().and_then(|row| row.first()) {
        version::check("the state", *form, known)?;
    }
    #[cfg_attr(not(feature = "planted"), expect(unused_mut, reason = "told for a planted bug alone"))]
    let mut state = State::open(store).map_err(unreadable)?;
    version::check("the state", state.meta().version, known)?;
    #[cfg(feature = "planted")]
    state.built_for(known.max);
    let (applied, entry) = (mark.last_applied.map_or(0, |id| id.index()), state.meta().index);
    if entry > applied {
        return Err(unreadable(format!("entry {entry} is applied, but the recorded position is entry {applied}")));
    }
    Ok((state, mark))
}

/// Makes `directory` the one in use. Durable when this returns.
pub fn point(disk: &SharedDisk, directory: &str) -> Result<(), StorageFault> {
    disk.replace(POINTER_FILE, directory.as_bytes()).map_err(storage("naming the state's directory"))
}

/// Returns the directory for the state that follows the one in `directory`.
pub fn next_directory(directory: &str) -> String {
    let number = number(directory).expect("the directory in use was checked when it was opened");
    format!("{DIRECTORY_PREFIX}{}", number + 1)
}

fn number(directory: &str) -> Option<u64> {
    directory.strip_prefix(DIRECTORY_PREFIX)?.parse().ok()
}

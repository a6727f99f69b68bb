//! The directory of the state's database in the data directory, and the position that the database holds.
//!
//! Installing a snapshot makes a new directory and then replaces one small file that names the directory in use. That
//! replacement is the moment of the change. Other directories are leftovers, and are removed when the data directory
//! is opened.
//!
//! A corrupt database is replaced by an empty one, if [`rebuild`] finds that its content is elsewhere. Replication then
//! installs the snapshot, if there is one, and applies the log.

use std::sync::Arc;

use bytes::Bytes;
use holdfast_ledger::State;
use holdfast_ledger::storage::store::Read as _;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Versions;
use openraft::storage::SnapshotMeta as OpenraftMeta;

use super::rebuild::{self, LogSpan};
use super::store::StateStore;
use crate::disk::{Purpose, SharedDisk};
use crate::engine::{ChangedRow, Engine, EngineError, SharedEngine, TableChange, TableNumber};
use crate::failpoint::{Point, reach};
use crate::fault::{Corruption, StorageFault};
use crate::format::{self, SnapshotMetaRecord};
use crate::snapshot::SnapshotStore;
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

/// The state of a data directory when it was opened.
pub struct Found {
    pub engine: SharedEngine,
    pub directory: String,
    pub state: State<StateStore>,
    pub mark: Mark,
    pub snapshot_store: Arc<SnapshotStore>,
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
        EngineError::Corrupt(reason) => Corruption::Unreadable { what: "the state".to_string(), reason }.into(),
    }
}

/// Opens the state that the data directory names, or an empty one in a new directory, and removes leftovers. A state
/// that can be neither opened nor rebuilt stays as it is. Blocks.
pub fn find(disk: &SharedDisk, cache_bytes_max: usize, known: Versions, log: LogSpan) -> Result<Found, StorageFault> {
    let doing = "opening the state";
    version::check_directory(&**disk, known).map_err(storage(doing))?;
    let snapshot_store = Arc::new(SnapshotStore::open(disk.clone()).map_err(storage(doing))?);
    let named = read_pointer(disk);
    let is_named = matches!(named, Ok(Some(_)));
    let mut directory = named.clone().ok().flatten().unwrap_or_else(first_directory);
    let opened = match named.and_then(|_| open(disk, &directory, cache_bytes_max, known)) {
        Ok(opened) => Ok(opened),
        Err(StorageFault::Corruption(damage)) => Err(damage),
        Err(fault) => return Err(fault),
    };
    rebuild::prepare(opened.as_ref().map(|(_, _, mark)| mark.last_applied), &snapshot_store, log)?;
    if let Err(damage) = &opened {
        let source = if snapshot_store.current().is_some() { "the snapshot and the log" } else { "the log" };
        tracing::error!(%damage, "the state is rebuilt from {source}");
        reach(Point::StateGivenUp);
        directory = next_directory(&directory);
        disk.remove_dir(&directory).map_err(storage(doing))?;
    }
    if opened.is_err() || !is_named {
        point(disk, &directory)?;
    }
    for name in disk.list("").map_err(storage(doing))? {
        if name != directory && number(&name).is_some() {
            disk.remove_dir(&name).map_err(storage(doing))?;
        }
    }
    let (engine, state, mark) = opened.or_else(|_| open(disk, &directory, cache_bytes_max, known))?;
    // Data that a killed process left in the system's cache counts as durable from here on.
    engine.sync().map_err(engine_fault("syncing the state"))?;
    Ok(Found { engine, directory, state, mark, snapshot_store })
}

/// Opens the state that the data directory names, without changing a file. Blocks.
pub fn read(
    disk: &SharedDisk,
    cache_bytes_max: usize,
    known: Versions,
) -> Result<(State<StateStore>, Mark), StorageFault> {
    version::check_directory(&**disk, known).map_err(storage("opening the state"))?;
    read_database(disk, &read_pointer(disk)?.unwrap_or_else(first_directory), cache_bytes_max, known)
}

/// Opens the database of the state that the data directory names. Blocks.
pub fn open_engine(disk: &SharedDisk) -> Result<SharedEngine, StorageFault> {
    let directory = read_pointer(disk)?.unwrap_or_else(first_directory);
    disk.open_engine(&directory, Purpose::State).map_err(engine_fault("opening the state"))
}

/// Opens the database of a state or a snapshot in `directory`, without changing a file. Blocks.
pub fn read_database(
    disk: &SharedDisk,
    directory: &str,
    cache_bytes_max: usize,
    known: Versions,
) -> Result<(State<StateStore>, Mark), StorageFault> {
    let engine = disk.open_engine_read_only(directory, Purpose::State).map_err(engine_fault("opening the state"))?;
    load(&engine, cache_bytes_max, known)
}

/// Returns the directory in use; `None` in a new data directory.
fn read_pointer(disk: &SharedDisk) -> Result<Option<String>, StorageFault> {
    let named = disk.read(POINTER_FILE).map_err(storage("opening the state"))?;
    match named.map(|name| String::from_utf8_lossy(&name).into_owned()) {
        Some(name) if number(&name).is_none() => {
            Err(Corruption::Unreadable { what: POINTER_FILE.to_string(), reason: format!("it names {name:?}") }.into())
        }
        named => Ok(named),
    }
}

fn first_directory() -> String {
    format!("{DIRECTORY_PREFIX}0")
}

fn open(
    disk: &SharedDisk,
    directory: &str,
    cache_bytes_max: usize,
    known: Versions,
) -> Result<(SharedEngine, State<StateStore>, Mark), StorageFault> {
    let engine = disk.open_engine(directory, Purpose::State).map_err(engine_fault("opening the state"))?;
    engine.scrub().map_err(engine_fault("reading the state"))?;
    let (state, mark) = load(&engine, cache_bytes_max, known)?;
    Ok((engine, state, mark))
}

fn unreadable(reason: impl ToString) -> StorageFault {
    Corruption::Unreadable { what: "the state".to_string(), reason: reason.to_string() }.into()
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
    // A newer format of the first row is not corruption.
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

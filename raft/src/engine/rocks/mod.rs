//! The engine on RocksDB.
//!
//! One column family holds all tables, and each key begins with its table's number. So a batch over several tables is
//! one write to one memtable, and a checkpoint has one set of files. The log's database has a write-ahead log, and a
//! sync makes that durable. The state's database has none, because Raft's log has everything that is not yet in a table
//! file. Each memtable becomes one table file, the oldest first. So a crash loses whole batches from the end, never an
//! arbitrary set of rows.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

use bytes::{BufMut, Bytes, BytesMut};
use rocksdb::checkpoint::Checkpoint;
use rocksdb::properties::{BLOCK_CACHE_USAGE, SIZE_ALL_MEM_TABLES};
use rocksdb::{DB, Direction, IteratorMode, ReadOptions, ReadTier, WriteBatch, WriteOptions};

use self::files::Location;
use self::options::options;
use super::{Batch, ChangedRow, Durability, Engine, EngineError, Order, Purpose, TableChange, TableNumber};
use crate::caches;
use crate::runtime::{WatchReceiver, WatchSender, watch_channel};

mod files;
mod options;

pub use options::EngineLimits;

/// A database up to this size is read in full at every startup, in bytes.
const SCRUB_BYTES_MAX: u64 = 32 << 20;
/// A file in the directory of a database in which corruption was found. The next startup reads it in full.
const SUSPECT: &str = "holdfast-suspect";
/// Size of a change in a batch without its key and row, in bytes.
const CHANGE_OVERHEAD_BYTES: usize = 12;
/// Number of deleted or replaced keys that a read in memory passes between two rows.
const SKIPPED_KEYS_MAX: u64 = 1_024;

/// A RocksDB database in one directory of a data directory.
pub struct RocksEngine {
    root: PathBuf,
    db: DB,
    purpose: Purpose,
    /// `None` if the database is open read-only.
    location: Option<Location>,
    /// The size of the table files when it was opened.
    table_bytes: u64,
    /// The first corruption that an operation has met.
    corruption: OnceLock<String>,
    /// Dropped after the database, so that waiting tasks know that the directory's lock is free.
    released: WatchSender<()>,
}

impl std::fmt::Debug for RocksEngine {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "RocksEngine({})", self.db.path().display())
    }
}

fn convert(doing: &'static str, error: &rocksdb::Error) -> EngineError {
    match error.kind() {
        rocksdb::ErrorKind::Corruption => EngineError::Corrupt(error.to_string()),
        _ => EngineError::Io { doing, reason: error.to_string() },
    }
}

fn not_opened(directory: &Path, error: &rocksdb::Error) -> EngineError {
    files::missing_manifest(directory).unwrap_or_else(|| convert("opening a database", error))
}

impl RocksEngine {
    /// Opens the database in the directory `path` below `root`, and makes it if it does not exist.
    pub fn open(root: &Path, path: &str, purpose: Purpose, limits: EngineLimits) -> Result<RocksEngine, EngineError> {
        let directory = root.join(path);
        files::has_database(&directory)?;
        let db = DB::open(&options(purpose, limits), &directory).map_err(|error| not_opened(&directory, &error))?;
        RocksEngine::checked(root, db, purpose, Some(Location::of(&directory)?))
    }

    /// Opens the database without changing any file; `None` if there is none.
    pub fn open_read_only(
        root: &Path,
        path: &str,
        purpose: Purpose,
        limits: EngineLimits,
    ) -> Result<Option<RocksEngine>, EngineError> {
        let directory = root.join(path);
        if !files::has_database(&directory)? {
            return Ok(None);
        }
        let db = DB::open_for_read_only(&options(purpose, limits), &directory, false);
        RocksEngine::checked(root, db.map_err(|error| not_opened(&directory, &error))?, purpose, None).map(Some)
    }

    fn checked(root: &Path, db: DB, purpose: Purpose, location: Option<Location>) -> Result<RocksEngine, EngineError> {
        let table_bytes = files::check_tables(&db)?;
        let (corruption, released) = (OnceLock::new(), watch_channel(()).0);
        Ok(RocksEngine { root: root.to_path_buf(), db, purpose, location, table_bytes, corruption, released })
    }

    /// Converts an error of RocksDB, and records corruption for [`Engine::check_health`] and the next startup.
    fn failed(&self, doing: &'static str) -> impl Fn(rocksdb::Error) -> EngineError {
        move |error| {
            let error = convert(doing, &error);
            if let EngineError::Corrupt(reason) = &error
                && self.corruption.set(reason.clone()).is_ok()
                && self.location.is_some()
                && let Err(error) = std::fs::write(self.db.path().join(SUSPECT), reason)
            {
                tracing::warn!(%error, "the corruption cannot be recorded for the next startup");
            }
            error
        }
    }

    fn read_range(
        &self,
        mut options: ReadOptions,
        table: TableNumber,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, rocksdb::Error> {
        let from = stored_key(table, from);
        let to = match to {
            Some(to) => Some(stored_key(table, to)),
            None => table.checked_add(1).map(|next| stored_key(next, &[])),
        };
        if limit == 0 || to.as_ref().is_some_and(|to| *to <= from) {
            return Ok(Vec::new());
        }
        options.set_iterate_lower_bound(from.to_vec());
        if let Some(to) = &to {
            options.set_iterate_upper_bound(to.to_vec());
        }
        let mode = match order {
            Order::Ascending => IteratorMode::From(&from, Direction::Forward),
            Order::Descending => IteratorMode::End,
        };
        let mut rows = Vec::new();
        for row in self.db.iterator_opt(mode, options).take(limit) {
            let (key, row) = row?;
            rows.push((Bytes::from(key).slice(1..), Bytes::from(row)));
        }
        Ok(rows)
    }

    fn check_location(&self) -> Result<(), EngineError> {
        self.location.as_ref().map_or(Ok(()), Location::check)
    }

    fn store(&self, changes: WriteBatch, durability: Durability) -> Result<(), EngineError> {
        let is_synced = durability == Durability::Synced;
        let mut options = WriteOptions::default();
        match self.purpose {
            Purpose::Log => options.set_sync(is_synced),
            Purpose::State => options.disable_wal(true),
        }
        self.db.write_opt(changes, &options).map_err(self.failed("writing"))?;
        match (is_synced, self.purpose) {
            (false, _) => Ok(()),
            (true, Purpose::Log) => self.check_location(),
            (true, Purpose::State) => self.sync(),
        }
    }
}

/// Returns the options of a read that fails as incomplete instead of taking long.
fn in_memory() -> ReadOptions {
    let mut options = ReadOptions::default();
    options.set_read_tier(ReadTier::BlockCache);
    options.set_max_skippable_internal_keys(SKIPPED_KEYS_MAX);
    // The last iterator over a compacted file would otherwise delete it.
    options.set_background_purge_on_iterator_cleanup(true);
    options
}

fn stored_key(table: TableNumber, key: &[u8]) -> Bytes {
    let mut stored = BytesMut::with_capacity(1 + key.len());
    stored.put_u8(table);
    stored.put_slice(key);
    stored.freeze()
}

/// Writes the stored key of a row into `buffer`, and returns it. A batch uses one buffer for all its keys.
fn stored_key_in<'a>(buffer: &'a mut Vec<u8>, table: TableNumber, key: &[u8]) -> &'a [u8] {
    buffer.clear();
    buffer.push(table);
    buffer.extend_from_slice(key);
    buffer
}

/// Converts the batch for RocksDB, in one allocation.
fn write_batch(batch: &Batch) -> WriteBatch {
    let bytes = batch.iter().map(|change| match change {
        TableChange::Put { key, row, .. } => key.len() + row.len(),
        TableChange::Delete { key, .. } => key.len(),
        TableChange::DeleteRange { from, to, .. } => from.len() + to.len(),
    });
    let mut changes = WriteBatch::with_capacity_bytes(bytes.map(|bytes| bytes + CHANGE_OVERHEAD_BYTES).sum());
    let mut buffer = Vec::new();
    for change in batch {
        let (TableChange::Put { table, key, .. }
        | TableChange::Delete { table, key }
        | TableChange::DeleteRange { table, from: key, .. }) = change;
        let stored = stored_key_in(&mut buffer, *table, key);
        match change {
            TableChange::Put { row, .. } => changes.put(stored, row),
            TableChange::Delete { .. } => changes.delete(stored),
            TableChange::DeleteRange { to, .. } => changes.delete_range(stored, &stored_key(*table, to)[..]),
        }
    }
    changes
}

impl Engine for RocksEngine {
    fn write(&self, batch: Batch, durability: Durability) -> Result<(), EngineError> {
        self.store(write_batch(&batch), durability)
    }

    fn write_rows(
        &self,
        rows: &mut dyn Iterator<Item = ChangedRow<'_>>,
        bytes: usize,
        durability: Durability,
    ) -> Result<(), EngineError> {
        let mut changes = WriteBatch::with_capacity_bytes(bytes);
        let mut buffer = Vec::new();
        for (table, key, row) in rows {
            let stored = stored_key_in(&mut buffer, table, key);
            match row {
                Some(row) => changes.put(stored, row),
                None => changes.delete(stored),
            }
        }
        self.store(changes, durability)
    }

    fn get(&self, table: TableNumber, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        let row = self.db.get_pinned(stored_key(table, key)).map_err(self.failed("reading a row"))?;
        Ok(row.map(|row| Bytes::copy_from_slice(&row)))
    }

    fn range(
        &self,
        table: TableNumber,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        self.read_range(ReadOptions::default(), table, from, to, order, limit).map_err(self.failed("reading a range"))
    }

    fn get_in_memory(&self, table: TableNumber, key: &[u8]) -> Option<Option<Bytes>> {
        let row = self.db.get_pinned_opt(stored_key(table, key), &in_memory()).ok()?;
        Some(row.map(|row| Bytes::copy_from_slice(&row)))
    }

    fn range_in_memory(
        &self,
        table: TableNumber,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Option<Vec<(Bytes, Bytes)>> {
        self.read_range(in_memory(), table, from, to, order, limit).ok()
    }

    fn sync(&self) -> Result<(), EngineError> {
        let synced = match self.purpose {
            Purpose::Log => self.db.flush_wal(true),
            Purpose::State => self.db.flush(),
        };
        synced.map_err(self.failed("syncing"))
    }

    fn checkpoint(&self, path: &str) -> Result<(), EngineError> {
        let doing = "making a checkpoint";
        let path = self.root.join(path);
        if let Some(parent) = path.parent() {
            let made = std::fs::create_dir_all(parent);
            made.map_err(|error| EngineError::Io { doing, reason: error.to_string() })?;
        }
        let checkpoint = Checkpoint::new(&self.db).map_err(self.failed(doing))?;
        checkpoint.create_checkpoint(path).map_err(self.failed(doing))
    }

    /// Reads every block of a database that is small or read-only, and of one in which the previous process met corruption.
    fn scrub(&self) -> Result<(), EngineError> {
        let suspect = self.db.path().join(SUSPECT);
        let is_writable = self.location.is_some();
        if is_writable && self.table_bytes > SCRUB_BYTES_MAX && !suspect.exists() {
            return Ok(());
        }
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        let mut rows = self.db.raw_iterator_opt(options);
        rows.seek_to_first();
        while rows.valid() {
            rows.next();
        }
        rows.status().map_err(self.failed("reading all rows"))?;
        if is_writable {
            // If the file stays, the next startup only takes longer.
            let _ = std::fs::remove_file(suspect);
        }
        Ok(())
    }

    fn compact(&self) {
        self.db.compact_range(None::<&[u8]>, None::<&[u8]>);
    }

    fn check_health(&self) -> Result<(), EngineError> {
        self.check_location()?;
        self.corruption.get().map_or(Ok(()), |reason| Err(EngineError::Corrupt(reason.clone())))
    }

    fn report_caches(&self) {
        let [buffers, blocks] = match self.purpose {
            Purpose::Log => ["log_write_buffers", "log_blocks"],
            Purpose::State => ["state_write_buffers", "state_blocks"],
        };
        for (cache, property) in [(buffers, SIZE_ALL_MEM_TABLES), (blocks, BLOCK_CACHE_USAGE)] {
            if let Ok(Some(bytes)) = self.db.property_int_value(property) {
                caches::report(cache, bytes as usize);
            }
        }
    }

    fn delay(&self, _durability: Durability) -> Duration {
        Duration::ZERO
    }

    fn released(&self) -> Option<WatchReceiver<()>> {
        use openraft_rt::WatchSender as _;
        Some(self.released.subscribe())
    }
}

#[cfg(test)]
mod tests;

//! The storage engine: ordered tables of bytes, written in atomic batches.
//!
//! A node has two databases, `log/` and `state/`. Everything above uses this trait alone, so that the same log store
//! and state run on RocksDB and on the simulator's disk. Calls block. The log's writer and the state's flusher make
//! them on separate threads, and most others go through [`runtime::blocking`](crate::runtime::blocking). Only apply and
//! short reads of the state make them in async tasks, if a row is not in memory. Apply first hands its thread's other
//! tasks over.
//!
//! There are no transactions, no snapshots for readers, and no iterators that outlive a call. Replication needs only
//! one writer for each database, and pages of rows.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
pub use holdfast_ledger::storage::store::Order;

use crate::runtime::WatchReceiver;

#[cfg(not(madsim))]
pub mod empty;
#[cfg(not(madsim))]
pub mod rocks;
pub mod simulated;

/// A table's number: the first byte of every stored key.
pub type TableNumber = u8;

/// The purpose of a database, which decides how its engine is tuned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Appended and synced all the time, rarely read.
    Log,
    /// Written in large batches, read at random.
    State,
}

/// Why an operation of the engine failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EngineError {
    /// The disk or the operating system reported an error. The operation may or may not have happened.
    #[error("{doing}: {reason}")]
    Io { doing: &'static str, reason: String },
    /// The stored data differs from the written data.
    #[error("corrupt: {0}")]
    Corrupt(String),
}

impl From<EngineError> for std::io::Error {
    fn from(error: EngineError) -> std::io::Error {
        std::io::Error::other(error)
    }
}

/// One change of a batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TableChange {
    Put {
        table: TableNumber,
        key: Bytes,
        row: Bytes,
    },
    Delete {
        table: TableNumber,
        key: Bytes,
    },
    /// All keys with `from <= key < to`.
    DeleteRange {
        table: TableNumber,
        from: Bytes,
        to: Bytes,
    },
}

/// Changes that are stored together, in this order, or not at all.
pub type Batch = Vec<TableChange>;

/// A changed row: its table, its key and its new content. `None` deletes it.
pub type ChangedRow<'a> = (TableNumber, &'a [u8], Option<&'a Bytes>);

/// Copies changed rows into a batch.
pub fn to_batch(rows: &mut dyn Iterator<Item = ChangedRow<'_>>) -> Batch {
    rows.map(|(table, key, row)| {
        let key = Bytes::copy_from_slice(key);
        match row {
            Some(row) => TableChange::Put { table, key, row: row.clone() },
            None => TableChange::Delete { table, key },
        }
    })
    .collect()
}

/// Whether a write must survive the loss of power when it returns.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Durability {
    Synced,
    /// Survives the end of the process. A loss of power may undo it, and then also undoes everything written after it.
    Unsynced,
}

/// Ordered tables of rows.
pub trait Engine: Debug + Send + Sync + 'static {
    /// Stores `batch` as a whole. After an error, neither this batch nor a later sync can be relied on.
    fn write(&self, batch: Batch, durability: Durability) -> Result<(), EngineError>;

    /// Stores changed rows as one batch, like [`write`](Engine::write). An engine may take them without the copies that
    /// a [`Batch`] needs. `bytes` estimates the size of their keys and contents, and only reserves memory.
    fn write_rows(
        &self,
        rows: &mut dyn Iterator<Item = ChangedRow<'_>>,
        bytes: usize,
        durability: Durability,
    ) -> Result<(), EngineError> {
        let _ = bytes;
        self.write(to_batch(rows), durability)
    }

    fn get(&self, table: TableNumber, key: &[u8]) -> Result<Option<Bytes>, EngineError>;

    /// Returns at most `limit` rows with `from <= key < to`, from the end that `order` names. If `to` is `None`, the
    /// range reaches to the table's end.
    fn range(
        &self,
        table: TableNumber,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError>;

    /// Reads like [`get`](Engine::get), but never waits for the disk. `None`: only `get` can tell the result, which may
    /// be an error.
    fn get_in_memory(&self, table: TableNumber, key: &[u8]) -> Option<Option<Bytes>> {
        let _ = (table, key);
        None
    }

    /// Reads like [`range`](Engine::range), but neither waits for the disk nor passes many deleted rows. `None`: only
    /// `range` can tell the result, which may be an error.
    fn range_in_memory(
        &self,
        table: TableNumber,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Option<Vec<(Bytes, Bytes)>> {
        let _ = (table, from, to, order, limit);
        None
    }

    /// Makes all earlier writes survive a power loss.
    fn sync(&self) -> Result<(), EngineError>;

    /// Copies all earlier writes into the directory `path` (relative to the data directory), which must not exist. The
    /// copy is complete and synced when this returns, but its name is not synced (see [`Disk`](crate::disk::Disk)).
    fn checkpoint(&self, path: &str) -> Result<(), EngineError>;

    /// Looks for corrupt blocks that opening does not read, as far as that is affordable at startup.
    fn scrub(&self) -> Result<(), EngineError> {
        Ok(())
    }

    /// Merges all files, so that each lookup reads only one. It takes as long as writing the database again.
    fn compact(&self) {}

    /// Fails if the database's directory was removed or replaced, or if an operation has met corruption. It is cheap.
    fn check_health(&self) -> Result<(), EngineError> {
        Ok(())
    }

    /// Records the sizes of the engine's write buffers and block cache as metrics.
    fn report_caches(&self) {}

    /// Returns whether a call may block its thread, as one to a real disk does.
    fn blocks(&self) -> bool {
        true
    }

    /// Returns the duration of a write in simulated time, which the caller sleeps before it. Zero where time is real.
    fn delay(&self, durability: Durability) -> Duration {
        let _ = durability;
        Duration::ZERO
    }

    /// Returns a channel that closes when another handle can open the engine's directory; `None` if that is always
    /// possible.
    fn released(&self) -> Option<WatchReceiver<()>> {
        None
    }
}

/// An engine that several tasks read and one task writes.
pub type SharedEngine = Arc<dyn Engine>;

//! A state that is written without a node and without a log: that of a backup, while the archive is replayed.
//!
//! Nothing reads it meanwhile, and it is discarded after a fault. So it needs no lock, and no entry is undone.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_ledger::State;
use holdfast_ledger::version::Versions;
use openraft::EntryPayload;

use super::database::{self, Mark, engine_fault};
use super::machine::{decode_batch, panic_message};
use super::store::StateStore;
use crate::disk::{Purpose, SharedDisk};
use crate::engine::{Durability, SharedEngine};
use crate::fault::{Corruption, StorageFault};
use crate::types::{Entry, LogId};
use crate::version;

/// Size of the unchanged rows in memory, in bytes.
const CACHE_BYTES_MAX: usize = 128 << 20;
/// Size of the changed rows at which they are written, in bytes.
const FLUSH_BYTES: usize = 8 << 20;

pub(crate) struct OfflineState {
    engine: SharedEngine,
    state: State<StateStore>,
    /// It has a last entry.
    mark: Mark,
    known: Versions,
}

impl OfflineState {
    /// Opens the database in `directory`. Blocks.
    pub fn open(disk: &SharedDisk, directory: &str, known: Versions) -> Result<OfflineState, StorageFault> {
        let engine = disk.open_engine(directory, Purpose::State).map_err(engine_fault("opening the state"))?;
        let (state, mark) = database::load(&engine, CACHE_BYTES_MAX, known)?;
        if mark.last_applied.is_none() {
            return Err(Corruption::Unreadable { what: "the state".into(), reason: "it holds nothing".into() }.into());
        }
        Ok(OfflineState { engine, state, mark, known })
    }

    pub fn state(&self) -> &State<StateStore> {
        &self.state
    }

    pub fn last_applied(&self) -> LogId {
        self.mark.last_applied.expect("checked when it was opened")
    }

    /// Applies the next entry. The membership stays as it is. Blocks.
    pub fn apply(&mut self, entry: &Entry) -> Result<(), StorageFault> {
        self.apply_in_memory(entry)?;
        if self.state.store().active_bytes() >= FLUSH_BYTES { self.flush() } else { Ok(()) }
    }

    /// Returns the hash that the state would have after the next entries, and writes nothing. Blocks.
    pub fn hash_after(mut self, entries: &[Entry]) -> Result<u128, StorageFault> {
        entries.iter().try_for_each(|entry| self.apply_in_memory(entry))?;
        Ok(self.state.state_hash())
    }

    fn apply_in_memory(&mut self, entry: &Entry) -> Result<(), StorageFault> {
        if let EntryPayload::Normal(payload) = &entry.payload {
            let index = entry.log_id.index();
            let batch = decode_batch(self.known, index, &payload.0)?;
            self.state.store_mut().begin_entry();
            catch_unwind(AssertUnwindSafe(|| self.state.apply(index, &batch)))
                .map_err(|panic| StorageFault::Invariant { index, invariant: panic_message(&*panic) })?
                .map_err(|error| StorageFault::Storage { doing: "replaying an entry", reason: error.to_string() })?;
            version::check("the cluster", self.state.meta().version, self.known)?;
        }
        self.mark.last_applied = Some(entry.log_id);
        Ok(())
    }

    /// Writes the changed rows together with their position. Blocks.
    fn flush(&mut self) -> Result<(), StorageFault> {
        let (rows, position) = (self.state.store_mut().freeze(), self.mark.encode());
        let mut changes = rows.rows().chain([database::position_row(&position)]);
        let written = self.engine.write_rows(&mut changes, rows.bytes(), Durability::Unsynced);
        written.map_err(engine_fault("writing the state"))?;
        drop((self.state.store_mut().flushed(), self.state.store().take_evicted()));
        Ok(())
    }

    /// Makes all changes durable. Blocks.
    pub fn sync(&mut self) -> Result<(), StorageFault> {
        self.flush()?;
        self.engine.sync().map_err(engine_fault("syncing the state"))
    }
}

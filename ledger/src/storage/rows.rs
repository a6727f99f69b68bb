//! Reads and writes rows. Only this file encodes, decodes and hashes them.
//!
//! The state hash is the sum of the rows' hashes. So every write subtracts the old row's hash and adds the new one's. A
//! row that cannot be decoded is a fault of the disk, and so is a missing index row. Both are reported as a
//! [`StoreError`]. Rows are written in the form of the cluster's [version](crate::version). An index row is empty, and
//! its form never changes.

use bytes::Bytes;
use xxhash_rust::xxh3::xxh3_128;

use crate::id::Id;
use crate::meta::Meta;
use crate::state::State;
use crate::storage::codec;
use crate::storage::forms::Versioned;
use crate::storage::store::{Order, Read, StoreError, Write};
use crate::storage::tables::Table;

/// Returns a row's part of the state hash: XXH3-128 of table, length of the key, key and row.
pub fn row_hash(table: Table, key: &[u8], row: &[u8]) -> u128 {
    let mut scratch = Vec::with_capacity(5 + key.len() + row.len());
    hash_through(&mut scratch, table, key, row)
}

fn hash_through(scratch: &mut Vec<u8>, table: Table, key: &[u8], row: &[u8]) -> u128 {
    start(scratch, table, key);
    scratch.extend_from_slice(row);
    xxh3_128(scratch)
}

fn start(scratch: &mut Vec<u8>, table: Table, key: &[u8]) {
    scratch.clear();
    scratch.push(table as u8);
    scratch.extend_from_slice(&(key.len() as u32).to_le_bytes());
    scratch.extend_from_slice(key);
}

/// Encodes the meta row in the form of its own version.
fn encoded(meta: &Meta) -> Bytes {
    let mut bytes = Vec::with_capacity(512);
    meta.write(meta.version, &mut bytes);
    Bytes::from(bytes)
}

pub(crate) fn corrupt(table: Table, key: &[u8], what: impl std::fmt::Display) -> StoreError {
    let key: String = key.iter().map(|byte| format!("{byte:02x}")).collect();
    StoreError(format!("row {key} of {table:?}: {what}"))
}

/// Returns the id at `at` in a stored key.
pub(crate) fn id_in(table: Table, key: &[u8], at: usize) -> Result<Id, StoreError> {
    crate::storage::keys::id_at(key, at).ok_or_else(|| corrupt(table, key, "short key"))
}

pub(crate) fn decode<T: Versioned>(table: Table, key: &[u8], row: &[u8]) -> Result<T, StoreError> {
    T::read(row).map_err(|error| corrupt(table, key, error))
}

impl<S: Read> State<S> {
    /// Returns the sum of the hashes of all rows. It is equal on two replicas that have applied the same entries.
    pub fn state_hash(&self) -> u128 {
        let meta = Meta { rows_hash: 0, ..self.meta.clone() };
        self.meta.rows_hash.wrapping_add(row_hash(Table::Meta, &[], &encoded(&meta)))
    }

    /// Returns the row at `key`, decoded.
    pub(crate) fn row<T: Versioned>(&self, table: Table, key: &[u8]) -> Result<Option<T>, StoreError> {
        self.store.get(table, key)?.map(|row| decode(table, key, &row)).transpose()
    }

    /// Returns a row that another row refers to.
    pub(crate) fn row_required<T: Versioned>(&self, table: Table, key: &[u8]) -> Result<T, StoreError> {
        self.row(table, key)?.ok_or_else(|| corrupt(table, key, "missing"))
    }

    /// Returns at most `limit` keys of `table` that begin with `prefix`, ascending.
    pub(crate) fn keys(&self, table: Table, prefix: &[u8], limit: usize) -> Result<Vec<Bytes>, StoreError> {
        let to = crate::storage::store::prefix_end(prefix);
        let rows = self.store.range(table, prefix, to.as_deref(), Order::Ascending, limit)?;
        Ok(rows.into_iter().map(|(key, _)| key).collect())
    }

    /// Returns the ids at the ends of the keys that [`State::keys`] returns.
    pub(crate) fn ids_under(&self, table: Table, prefix: &[u8], limit: usize) -> Result<Vec<Id>, StoreError> {
        let id = |key: &Bytes| {
            key.last_chunk().map(|id| Id::from_bytes(*id)).ok_or_else(|| corrupt(table, key, "short key"))
        };
        self.keys(table, prefix, limit)?.iter().map(id).collect()
    }
}

impl<S: Write> State<S> {
    /// Writes a row that may exist already.
    pub(crate) fn put<T: Versioned>(&mut self, table: Table, key: &[u8], row: &T) -> Result<(), StoreError> {
        let row = self.encode_and_hash(table, key, row);
        self.replace(table, key, Some(row)).map(drop)
    }

    /// Writes a row that does not exist yet.
    pub(crate) fn insert<T: Versioned>(&mut self, table: Table, key: &[u8], row: &T) -> Result<(), StoreError> {
        let row = self.encode_and_hash(table, key, row);
        self.store_row(table, key, Some(row))
    }

    /// Deletes a row that must exist.
    pub(crate) fn remove(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        if self.replace(table, key, None)? { Ok(()) } else { Err(corrupt(table, key, "missing")) }
    }

    /// Encodes a row that is about to be stored, and adds it to the state hash.
    fn encode_and_hash<T: Versioned>(&mut self, table: Table, key: &[u8], row: &T) -> Bytes {
        start(&mut self.scratch, table, key);
        let row_starts = self.scratch.len();
        row.write(self.rows_version(), &mut self.scratch);
        self.meta.rows_hash = self.meta.rows_hash.wrapping_add(xxh3_128(&self.scratch));
        self.chunks.copy(&self.scratch[row_starts..])
    }

    /// Writes or deletes the bytes of a row, and subtracts the earlier one from the state hash. Returns whether there was one.
    fn replace(&mut self, table: Table, key: &[u8], row: Option<Bytes>) -> Result<bool, StoreError> {
        let earlier = self.store.replace(table, key, row)?;
        if let Some(replaced_rows) = &mut self.replaced_rows {
            replaced_rows.push((table, key.to_vec(), earlier.clone()));
        }
        let Some(earlier) = earlier else { return Ok(false) };
        self.meta.rows_hash = self.meta.rows_hash.wrapping_sub(hash_through(&mut self.scratch, table, key, &earlier));
        Ok(true)
    }

    /// Writes an index row that does not exist yet.
    pub(crate) fn mark(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        self.insert(table, key, &())
    }

    /// Deletes an empty index row that must exist. It is not read first, because on disk the read would cost more than
    /// all the rest.
    pub(crate) fn unmark(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        start(&mut self.scratch, table, key);
        codec::encode_into(&mut self.scratch, &());
        self.meta.rows_hash = self.meta.rows_hash.wrapping_sub(xxh3_128(&self.scratch));
        self.store_row(table, key, None)
    }

    /// Writes or deletes an index row that may or may not exist. Returns whether it did.
    pub(crate) fn set_mark(&mut self, table: Table, key: &[u8], marked: bool) -> Result<bool, StoreError> {
        let was = self.store.get(table, key)?.is_some();
        match (was, marked) {
            (false, true) => self.mark(table, key)?,
            (true, false) => self.unmark(table, key)?,
            _ => {}
        }
        Ok(was)
    }

    /// Changes a count, whose row exists while it is above 0.
    pub(crate) fn add_to_count(&mut self, table: Table, key: &[u8], step: i32) -> Result<(), StoreError> {
        if step == 0 {
            return Ok(());
        }
        let count = self.row::<u32>(table, key)?.unwrap_or(0).checked_add_signed(step);
        match count.ok_or_else(|| corrupt(table, key, "count out of range"))? {
            0 => self.remove(table, key),
            count => self.put(table, key, &count),
        }
    }

    /// Writes or deletes the bytes of a row. The caller keeps the state hash in step.
    pub(crate) fn store_row(&mut self, table: Table, key: &[u8], row: Option<Bytes>) -> Result<(), StoreError> {
        if let Some(replaced_rows) = &mut self.replaced_rows {
            replaced_rows.push((table, key.to_vec(), self.store.get(table, key)?));
        }
        match row {
            Some(row) => self.store.put(table, key, row),
            None => self.store.delete(table, key),
        }
    }

    /// Writes the meta row. It contains the sum of the other rows' hashes, and is not part of it.
    pub(crate) fn write_meta(&mut self) -> Result<(), StoreError> {
        let row = encoded(&self.meta);
        self.store.put(Table::Meta, &[], row)
    }
}

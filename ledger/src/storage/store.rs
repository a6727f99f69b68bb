//! The ledger's storage: ordered tables of encoded rows, behind two small traits.
//!
//! The ledger reads and writes rows only through [`Read`] and [`Write`]. So the same code runs on a map in memory
//! (tests, simulation) and on the replicated store. The latter keeps recent rows in memory above RocksDB. Rows are
//! bytes here, because the state hash covers the encoded row, and the store writes it unchanged.
//!
//! There are no transactions. One caller applies one entry, and the store underneath makes whole entries atomic.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::ops::Bound;

use bytes::Bytes;

use crate::storage::tables::Table;

/// The store could not be read or written. This is never an outcome: the caller stops the node.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("store: {0}")]
pub struct StoreError(pub String);

/// The end from which a range starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Order {
    Ascending,
    Descending,
}

/// Ordered tables of rows, read at one state.
pub trait Read {
    /// Returns the row at `key`, if there is one.
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError>;

    /// Returns at most `limit` rows with `from <= key < to`, starting at the end that `order` names. If `to` is `None`,
    /// the range reaches to the end of the table.
    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, StoreError>;
}

impl Read for &dyn Read {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        (**self).get(table, key)
    }

    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, StoreError> {
        (**self).range(table, from, to, order, limit)
    }
}

/// A [`Read`] that can also be written. Later reads see earlier writes.
pub trait Write: Read {
    fn put(&mut self, table: Table, key: &[u8], row: Bytes) -> Result<(), StoreError>;
    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError>;

    /// Writes a row, or deletes it for `None`, and returns the earlier one. A store may do both with one lookup.
    fn replace(&mut self, table: Table, key: &[u8], row: Option<Bytes>) -> Result<Option<Bytes>, StoreError> {
        let earlier = self.get(table, key)?;
        match row {
            Some(row) => self.put(table, key, row)?,
            None => self.delete(table, key)?,
        }
        Ok(earlier)
    }
}

/// A store in memory, for tests, simulation and models.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MemoryStore {
    /// No table is empty, so that equal contents are equal values.
    tables: BTreeMap<Table, BTreeMap<Bytes, Bytes>>,
}

impl Read for MemoryStore {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        Ok(self.tables.get(&table).and_then(|rows| rows.get(key)).cloned())
    }

    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, StoreError> {
        let Some(rows) = self.tables.get(&table).filter(|_| to.is_none_or(|to| from < to)) else {
            return Ok(Vec::new());
        };
        let to = to.map_or(Bound::Unbounded, Bound::Excluded);
        let rows = rows.range::<[u8], _>((Bound::Included(from), to)).map(|(key, row)| (key.clone(), row.clone()));
        Ok(match order {
            Order::Ascending => rows.take(limit).collect(),
            Order::Descending => rows.rev().take(limit).collect(),
        })
    }
}

impl Write for MemoryStore {
    fn put(&mut self, table: Table, key: &[u8], row: Bytes) -> Result<(), StoreError> {
        self.tables.entry(table).or_default().insert(Bytes::copy_from_slice(key), row);
        Ok(())
    }

    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        if let Entry::Occupied(mut rows) = self.tables.entry(table) {
            rows.get_mut().remove(key);
            if rows.get().is_empty() {
                rows.remove();
            }
        }
        Ok(())
    }
}

/// Returns the first key after all keys that start with `prefix`, or `None` if there is none.
pub fn prefix_end(prefix: &[u8]) -> Option<Vec<u8>> {
    let last = prefix.iter().rposition(|byte| *byte != u8::MAX)?;
    let mut end = prefix[..=last].to_vec();
    end[last] += 1;
    Some(end)
}

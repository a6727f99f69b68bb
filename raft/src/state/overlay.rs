//! One generation of changed rows: those that are not yet written to the engine.

use std::collections::BTreeMap;
use std::ops::Bound;

use bytes::Bytes;
use holdfast_ledger::storage::tables::Table;

use super::key::Key;
use crate::engine::{self, Batch, ChangedRow, Order};

/// Estimated memory overhead of a row, in bytes.
const ROW_OVERHEAD_BYTES: usize = 96;

/// A changed row; `None`: it was deleted.
pub type Row = Option<Bytes>;

/// Changed rows with their keys, in order.
pub type Changes<'a> = Box<dyn Iterator<Item = (&'a Key, &'a Row)> + 'a>;

/// Changed rows, in order, by table.
#[derive(Debug)]
pub struct Overlay {
    tables: Vec<BTreeMap<Key, Row>>,
    bytes: usize,
}

impl Default for Overlay {
    fn default() -> Overlay {
        Overlay { tables: by_number(), bytes: 0 }
    }
}

/// Makes an empty value for every possible table number.
pub fn by_number<T: Default>() -> Vec<T> {
    let numbers = Table::ALL.iter().map(|table| *table as usize + 1).max().unwrap_or_default();
    (0..numbers).map(|_| T::default()).collect()
}

fn cost(key: &[u8], row: &Row) -> usize {
    ROW_OVERHEAD_BYTES + key.len() + row.as_ref().map_or(0, Bytes::len)
}

impl Overlay {
    /// Returns the estimated memory of the rows, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the row, if it changed.
    pub fn get(&self, table: Table, key: &Key) -> Option<&Row> {
        self.tables[table as usize].get(key)
    }

    /// Sets a row and returns the change that it replaces, if there was one.
    pub fn set(&mut self, table: Table, key: Key, row: Row) -> Option<Row> {
        let (length, row_bytes) = (key.len(), cost(&key, &row));
        let replaced = self.tables[table as usize].insert(key, row);
        self.bytes += row_bytes;
        if let Some(replaced) = &replaced {
            self.bytes -= ROW_OVERHEAD_BYTES + length + replaced.as_ref().map_or(0, Bytes::len);
        }
        replaced
    }

    /// Removes a change and returns it, if there was one.
    pub fn unset(&mut self, table: Table, key: &[u8]) -> Option<Row> {
        let row = self.tables[table as usize].remove(key)?;
        self.bytes -= cost(key, &row);
        Some(row)
    }

    /// Returns the greatest changed key of a table.
    pub fn last_key(&self, table: Table) -> Option<&[u8]> {
        self.tables[table as usize].last_key_value().map(|(key, _)| &key[..])
    }

    /// Returns the changed rows with `from <= key < to`, in order.
    pub fn range(&self, table: Table, from: &[u8], to: Option<&[u8]>, order: Order) -> Changes<'_> {
        let rows = &self.tables[table as usize];
        if rows.is_empty() {
            return Box::new(std::iter::empty());
        }
        let to = to.map_or(Bound::Unbounded, Bound::Excluded);
        let rows = rows.range::<[u8], _>((Bound::Included(from), to));
        match order {
            Order::Ascending => Box::new(rows),
            Order::Descending => Box::new(rows.rev()),
        }
    }

    /// Returns all changed rows, in the order of their tables and keys.
    pub fn rows(&self) -> impl Iterator<Item = ChangedRow<'_>> {
        let tables = self.tables.iter().enumerate();
        tables.flat_map(|(table, rows)| rows.iter().map(move |(key, row)| (table as u8, &key[..], row.as_ref())))
    }

    /// Copies all changed rows into a batch.
    pub fn to_batch(&self) -> Batch {
        engine::to_batch(&mut self.rows())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_its_bytes() {
        let mut overlay = Overlay::default();
        let key = Key::from(&b"key"[..]);
        assert_eq!(overlay.set(Table::Users, key.clone(), Some(Bytes::from_static(b"row"))), None);
        assert_eq!(overlay.bytes(), ROW_OVERHEAD_BYTES + 6);
        assert_eq!(overlay.set(Table::Users, key.clone(), None), Some(Some(Bytes::from_static(b"row"))));
        assert_eq!(overlay.bytes(), ROW_OVERHEAD_BYTES + 3);
        overlay.unset(Table::Users, &key);
        assert_eq!(overlay.bytes(), 0);
        assert_eq!(overlay.get(Table::Users, &key), None);
    }
}

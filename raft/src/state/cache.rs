//! Hot rows of the engine in memory, so that apply and reads seldom need the engine.
//!
//! The cache has two generations of a map. A row that is used moves to the young one. When that fills half of the room,
//! the old one is dropped as a whole. Freeing its many rows takes a while, so the flusher does it while nobody waits.
//! The cache also knows that a row does not exist, because most checks for duplicates look for such rows. Some tables
//! are [not kept](is_kept): their rows are written once, and read in ranges if at all. Most rows of a command belong to
//! them.
//!
//! A cached row must have an allocation of its own. The ledger writes many rows into one, and a single cached row would
//! keep all of them alive.

use std::collections::HashMap;

use foldhash::fast::RandomState;
use holdfast_ledger::storage::tables::Table;

use super::key::Key;
use super::overlay::{Row, by_number};
use crate::caches::buffer_bytes;

/// The memory of a row's slot in a map, which is between 7/16 and 7/8 full, in bytes.
const SLOT_BYTES: usize = size_of::<(Key, Row)>() * 7 / 4;

fn key_bytes(key: &Key) -> usize {
    match key {
        Key::Short { .. } => SLOT_BYTES,
        Key::Long(bytes) => SLOT_BYTES + buffer_bytes(bytes.len()),
    }
}

fn row_bytes(row: &Row) -> usize {
    row.as_ref().map_or(0, |row| buffer_bytes(row.len()))
}

/// Rows of one table.
pub type Rows = HashMap<Key, Row, RandomState>;

/// A bounded cache of rows. It has the latest value of a row, or nothing.
#[derive(Debug)]
pub struct RowCache {
    young: Vec<Rows>,
    old: Vec<Rows>,
    /// The generation that was dropped last, until the flusher frees its memory.
    given_up: Vec<Rows>,
    young_bytes: usize,
    /// The size of the old generation when it became old. Its maps keep their capacity until it is dropped.
    old_bytes: usize,
    generation_bytes_max: usize,
}

/// Returns whether rows of this table are cached.
pub fn is_kept(table: Table) -> bool {
    !matches!(
        table,
        Table::Meta
            | Table::TicketsAvailable
            | Table::TicketsBySeller
            | Table::TicketsByWord
            | Table::OrdersByUser
            | Table::Deadlines
            | Table::PaymentsOpen
            | Table::IdempotencyByAge
            | Table::History
            | Table::Outbox
            | Table::LocksByUser
            | Table::RequestsByEnd
            | Table::LineByTicket
            | Table::Audit
            | Table::ShowsByStart
            | Table::ShowsByWord
            | Table::ShowsSellingLate
            | Table::TicketsByShow
            | Table::FreeRuns
            | Table::FreeStanding
            | Table::GuestsByEnd
            | Table::Pictures
            | Table::UsersByEmailPart
            | Table::ShowsBySection
    )
}

impl RowCache {
    pub fn new(bytes_max: usize) -> RowCache {
        let (young, old, given_up) = (by_number(), by_number(), Vec::new());
        RowCache { young, old, given_up, young_bytes: 0, old_bytes: 0, generation_bytes_max: bytes_max / 2 }
    }

    /// Returns the current value of a row, if the cache knows it.
    pub fn get(&mut self, table: Table, key: &[u8]) -> Option<Row> {
        if let Some(row) = self.young[table as usize].get(key) {
            return Some(row.clone());
        }
        let (key, row) = self.old[table as usize].remove_entry(key)?;
        self.set(table, key, row.clone());
        Some(row)
    }

    /// Stores the current value of a row. Returns the earlier one if it was used lately.
    pub fn set(&mut self, table: Table, key: Key, row: Row) -> Option<Row> {
        let key_bytes = key_bytes(&key);
        self.young_bytes += row_bytes(&row);
        let replaced = self.young[table as usize].insert(key, row);
        match &replaced {
            Some(replaced) => self.young_bytes -= row_bytes(replaced),
            None => self.young_bytes += key_bytes,
        }
        if self.young_bytes > self.generation_bytes_max {
            self.begin_generation();
        }
        replaced
    }

    /// Begins an empty young generation. It has room for as many rows as the last one had, because a large map that
    /// grows would make callers wait.
    fn begin_generation(&mut self) {
        let room = |rows: &Rows| Rows::with_capacity_and_hasher(rows.len(), RandomState::default());
        let young = self.young.iter().map(room).collect();
        let old = std::mem::replace(&mut self.young, young);
        self.given_up = std::mem::replace(&mut self.old, old);
        self.old_bytes = std::mem::take(&mut self.young_bytes);
        metrics::counter!("holdfast_cache_generations_total").increment(1);
    }

    /// Returns the size of both generations, in bytes.
    pub fn bytes(&self) -> usize {
        self.young_bytes + self.old_bytes
    }

    /// Returns the rows that were given up, for the caller to free.
    pub fn take_evicted(&mut self) -> Vec<Rows> {
        std::mem::take(&mut self.given_up)
    }

    /// Removes a row from the cache.
    pub fn forget(&mut self, table: Table, key: &[u8]) {
        self.young[table as usize].remove(key);
        self.old[table as usize].remove(key);
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;

    fn key(number: u32) -> Key {
        Key::from(&number.to_be_bytes()[..])
    }

    fn row(number: u32) -> Row {
        Some(Bytes::copy_from_slice(&number.to_be_bytes()))
    }

    #[test]
    fn the_cache_stays_within_its_limit_and_keeps_used_rows() {
        let one = SLOT_BYTES;
        let mut cache = RowCache::new(20 * one);
        cache.set(Table::Users, key(0), None);
        for number in 1..1_000 {
            cache.set(Table::Users, key(number), None);
            assert_eq!(cache.get(Table::Users, &key(0)), Some(None), "a hot row stays");
            let held = cache.young[Table::Users as usize].len() + cache.old[Table::Users as usize].len();
            assert!(held <= 22, "{held} rows are held");
        }
        assert_eq!(cache.get(Table::Users, &key(1)), None);
        let given_up = cache.take_evicted();
        assert!(given_up.iter().any(|rows| !rows.is_empty()), "the caller frees the rows");
        assert!(cache.take_evicted().is_empty());
    }

    #[test]
    fn a_row_that_changes_often_takes_no_room_from_others() {
        let mut cache = RowCache::new(8 * (SLOT_BYTES + row_bytes(&row(0))));
        cache.set(Table::Users, key(1), row(1));
        for number in 0..1_000 {
            cache.set(Table::Users, key(2), row(number));
        }
        assert_eq!(cache.young[Table::Users as usize].len(), 2);
        assert_eq!(cache.get(Table::Users, &key(1)), Some(row(1)));
    }

    #[test]
    fn never_answers_with_an_older_row() {
        let mut cache = RowCache::new(4 * (SLOT_BYTES + row_bytes(&row(0))));
        for number in 0..100u32 {
            cache.set(Table::Users, key(7), row(number));
            cache.set(Table::Users, key(100 + number), None);
            assert_eq!(cache.get(Table::Users, &key(7)).unwrap_or(row(number)), row(number));
        }
        cache.forget(Table::Users, &key(7));
        assert_eq!(cache.get(Table::Users, &key(7)), None);
    }
}

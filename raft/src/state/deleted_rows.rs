//! Counts the deleted rows that searches pass in the engine.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::storage::store::{Read, Write};
use holdfast_ledger::storage::tables::Table;

use super::StateStore;
use crate::disk::{Purpose, SimDisk};
use crate::engine::simulated::SimEngine;
use crate::engine::{Batch, Durability, Engine, EngineError, Order, TableChange, TableNumber};

const DELETED: u16 = 2_000;
const SEARCHES: u16 = 50;

/// An engine that keeps a mark of each deleted row, as RocksDB does until a compaction.
#[derive(Debug)]
struct Marking {
    rows: SimEngine,
    marks: Mutex<BTreeSet<(TableNumber, Bytes)>>,
    passed: AtomicUsize,
}

impl Engine for Marking {
    fn write(&self, batch: Batch, durability: Durability) -> Result<(), EngineError> {
        for change in &batch {
            if let TableChange::Delete { table, key } = change {
                self.marks.lock().unwrap().insert((*table, key.clone()));
            }
        }
        self.rows.write(batch, durability)
    }

    fn get(&self, table: TableNumber, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        self.rows.get(table, key)
    }

    fn range(
        &self,
        table: TableNumber,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        let rows = self.rows.range(table, from, to, order, limit)?;
        let (from, to) = match (rows.last().filter(|_| rows.len() == limit), order) {
            (None, _) => (from, to),
            (Some((last, _)), Order::Ascending) => (from, Some(&last[..])),
            (Some((last, _)), Order::Descending) => (&last[..], to),
        };
        let is_passed = |key: &[u8]| from <= key && to.is_none_or(|to| key < to);
        let passed = self.marks.lock().unwrap().iter().filter(|(of, key)| *of == table && is_passed(key)).count();
        self.passed.fetch_add(passed, Ordering::Relaxed);
        Ok(rows)
    }

    fn sync(&self) -> Result<(), EngineError> {
        self.rows.sync()
    }

    fn checkpoint(&self, path: &str) -> Result<(), EngineError> {
        self.rows.checkpoint(path)
    }
}

fn key(show: u8, number: u16) -> Vec<u8> {
    [&[show], &number.to_be_bytes()[..]].concat()
}

fn flush(store: &mut StateStore, engine: &Marking) {
    engine.write(store.freeze().to_batch(), Durability::Unsynced).unwrap();
    store.flushed();
}

/// Returns a table with one row of show 1, and rows of show 2 whose first ones are deleted.
fn behind_an_unsold_ticket(table: Table) -> (StateStore, Arc<Marking>) {
    let rows = SimEngine::open(SimDisk::new(1), "state", Purpose::State).unwrap();
    let engine = Arc::new(Marking { rows, marks: Mutex::default(), passed: AtomicUsize::new(0) });
    let mut store = StateStore::new(engine.clone(), 4_000);
    store.put(table, &key(1, 0), Bytes::new()).unwrap();
    (0..DELETED + 200).for_each(|number| store.put(table, &key(2, number), Bytes::new()).unwrap());
    flush(&mut store, &engine);
    (0..DELETED).for_each(|number| store.delete(table, &key(2, number)).unwrap());
    flush(&mut store, &engine);
    (store, engine)
}

#[test]
fn taking_rows_from_the_front_of_a_prefix_passes_each_deleted_one_once() {
    for table in [Table::FreeStanding, Table::WaitingLists, Table::TicketsByShow] {
        let (mut store, engine) = behind_an_unsold_ticket(table);
        store.get(table, &[]).unwrap();
        engine.passed.store(0, Ordering::Relaxed);
        for number in DELETED..DELETED + SEARCHES {
            let first = store.range(table, &[2], Some(&[3]), Order::Ascending, 1).unwrap();
            assert_eq!(first[0].0, key(2, number));
            store.delete(table, &first[0].0).unwrap();
            flush(&mut store, &engine);
        }
        assert_eq!(engine.passed.load(Ordering::Relaxed), usize::from(DELETED + SEARCHES - 1), "{table:?}");
    }
}

#[test]
fn a_list_passes_the_deleted_rows_in_its_middle_once_between_two_flushes() {
    for table in [Table::TicketsAvailable, Table::TicketsByShow] {
        let (store, engine) = behind_an_unsold_ticket(table);
        engine.passed.store(0, Ordering::Relaxed);
        for _ in 0..SEARCHES {
            let page = store.range(table, &[], None, Order::Ascending, PAGE_ROWS_MAX + 1).unwrap();
            assert_eq!(page[1].0, key(2, DELETED));
        }
        assert_eq!(engine.passed.load(Ordering::Relaxed), usize::from(DELETED), "{table:?}");
    }
}

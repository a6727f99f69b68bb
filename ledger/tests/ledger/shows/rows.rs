//! The number of rows that a lock reads and writes.

use std::cell::Cell;

use bytes::Bytes;
use holdfast_ledger::command::{Actor, Batch, Command, Submitted};
use holdfast_ledger::entities;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::{MemoryStore, Order, Read, StoreError, Write};
use holdfast_ledger::storage::tables::Table;

use super::Shop;

/// Counts the rows that are read and written. A read that finds nothing counts as one.
struct CountingStore {
    store: MemoryStore,
    rows: Cell<usize>,
    written: usize,
}

impl Read for CountingStore {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.rows.set(self.rows.get() + 1);
        self.store.get(table, key)
    }

    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, StoreError> {
        let rows = self.store.range(table, from, to, order, limit)?;
        self.rows.set(self.rows.get() + rows.len().max(1));
        Ok(rows)
    }
}

impl Write for CountingStore {
    fn put(&mut self, table: Table, key: &[u8], row: Bytes) -> Result<(), StoreError> {
        self.written += 1;
        self.store.put(table, key, row)
    }

    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        self.written += 1;
        self.store.delete(table, key)
    }
}

impl Shop {
    /// Places an order on a copy of the ledger. Returns it with the numbers of rows that were read and written.
    pub(super) fn rows_of_lock(&self, buyer: &Actor, command: Command) -> (entities::Order, [usize; 2]) {
        let store = CountingStore { store: self.state.store().clone(), rows: Cell::new(0), written: 0 };
        let mut state = State::open(store).unwrap();
        let commands = vec![Submitted { actor: buyer.clone(), idempotency: None, command }];
        state.store().rows.set(0);
        let applied = state.apply(state.meta().index + 1, &Batch { time_ms: self.now_ms, commands }).unwrap();
        let rows = [state.store().rows.get(), state.store().written];
        let Ok(Reply::Order { order, .. }) = applied.outcomes[0].settled else { panic!("{applied:?}") };
        (query::order(&state, order).unwrap().expect("an order"), rows)
    }
}

/// The numbers are the rows read and written. None of them concerns the capacity.
#[test]
fn a_lock_in_a_show_without_a_capacity_needs_no_further_row() {
    let mut shop = Shop::with_show(8, 100);
    shop.sell(Command::AddSeats { show: shop.show, segments: vec![shop.segment(1, 6, None, None)] });
    let buyer = shop.sign_up("buyer");
    let rows = |category| shop.rows_of_lock(&buyer, Command::PlaceBestOrder(shop.party(category, 2))).1;
    assert_eq!([rows(shop.standing), rows(shop.seated)], [[11, 14], [17, 16]]);
}

//! The ledger's store: recent changes in memory, above the engine's rows.
//!
//! A row is first looked up in the cache of hot rows, which also has the newest changes of its tables. Next come the
//! active generation of changes, the generation that is being flushed, and the engine. Flushing does not change the
//! result of a read, so readers need not know about it.
//!
//! An entry's changes can be undone until the next one begins. So a broken invariant or a failed read in the middle of
//! an entry leaves the state as it was before.

use std::iter::Peekable;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use holdfast_ledger::id::Id;
use holdfast_ledger::storage::store::{Order, Read, StoreError, Write};
use holdfast_ledger::storage::tables::Table;

use super::cache::{self, RowCache, Rows};
use super::effort::Effort;
use super::ends::Ends;
use super::key::Key;
use super::overlay::{Changes, Overlay, Row};
use super::page_cache::{FirstRows, Page, PageCache, PageRequest};
use super::starts::{Start, Starts};
use super::watches::{RowWatch, Watches};
use crate::engine::{EngineError, SharedEngine};
use crate::runtime::WatchReceiver;

/// Maximum number of rows that are read from the engine at once.
const PAGE_ROWS_MAX: usize = 1_024;

/// Number of rows that are read from the engine beyond the requested ones, because changes may hide some.
const PAGE_SLACK_ROWS: usize = 8;

/// Rows above an engine.
#[derive(Debug)]
pub struct StateStore {
    engine: SharedEngine,
    active: Overlay,
    /// The generation that is being flushed. The engine may or may not have it.
    frozen: Option<Arc<Overlay>>,
    cache: Mutex<RowCache>,
    pages: Mutex<PageCache>,
    /// The keys at which searches begin.
    starts: Mutex<Starts>,
    /// The keys beyond which the engine and the frozen generation have no rows.
    ends: Mutex<Ends>,
    /// The rows that the current entry replaced in the active generation; `None`: there was no row.
    undo: Vec<(Table, Key, Option<Row>)>,
    watches: Watches,
    pub(super) effort: Effort,
    /// The rows that were read by key, written, and read in ranges so far, by the number of their table.
    counts: Vec<[AtomicU64; 3]>,
}

fn store_error(error: EngineError) -> StoreError {
    StoreError(error.to_string())
}

impl StateStore {
    /// Makes a store on the rows of `engine`, with up to `cache_bytes_max` bytes of them in memory.
    pub fn new(engine: SharedEngine, cache_bytes_max: usize) -> StateStore {
        let cache = Mutex::new(RowCache::new(cache_bytes_max));
        let (active, starts, ends) = (Overlay::default(), Mutex::default(), Mutex::default());
        StateStore {
            engine,
            active,
            frozen: None,
            cache,
            pages: Mutex::default(),
            starts,
            ends,
            undo: Vec::new(),
            watches: Watches::default(),
            effort: Effort::default(),
            counts: (0..=u8::MAX).map(|_| Default::default()).collect(),
        }
    }

    /// Returns the engine's channel; see [`Engine::released`](crate::engine::Engine::released).
    pub(crate) fn released(&self) -> Option<WatchReceiver<()>> {
        self.engine.released()
    }

    /// Returns how many rows of each table this store has read by key, and how many it has written or deleted.
    pub fn row_counts(&self) -> Vec<(Table, [u64; 2])> {
        let counts = |table: Table| [0, 1].map(|kind| self.counts[table as usize][kind].load(Ordering::Relaxed));
        Table::ALL.iter().map(|table| (*table, counts(*table))).collect()
    }

    /// Returns how many rows of a table this store has read, by key and in ranges. An empty range counts as one row.
    pub fn rows_read(&self, table: Table) -> u64 {
        let [by_key, _, in_ranges] = &self.counts[table as usize];
        by_key.load(Ordering::Relaxed) + in_ranges.load(Ordering::Relaxed)
    }

    /// Returns the memory of the active generation, in bytes.
    pub fn active_bytes(&self) -> usize {
        self.active.bytes()
    }

    /// Returns the memory of the row cache, in bytes.
    pub(super) fn cached_bytes(&self) -> usize {
        self.cache.lock().expect("nothing panics while it holds the cache").bytes()
    }

    /// Ends the active generation. The caller then writes it to the engine, and calls [`flushed`](StateStore::flushed).
    pub fn freeze(&mut self) -> Arc<Overlay> {
        assert!(self.frozen.is_none(), "one generation is flushed at a time");
        let frozen = Arc::new(std::mem::take(&mut self.active));
        self.ends.get_mut().expect("nothing panics while it holds the ends").extend_over(&frozen);
        self.frozen = Some(frozen.clone());
        frozen
    }

    /// Records that the engine has the frozen generation. Returns it, so that the caller can drop it where nobody
    /// waits.
    pub fn flushed(&mut self) -> Option<Arc<Overlay>> {
        self.pages.get_mut().expect("nothing panics while it holds the pages").clear();
        self.frozen.take()
    }

    /// Returns the rows that the cache has given up, so that the caller can drop them where nobody waits.
    pub(super) fn take_evicted(&self) -> Vec<Rows> {
        self.cache.lock().expect("nothing panics while it holds the cache").take_evicted()
    }

    /// Begins an entry. Earlier changes can no longer be undone.
    pub fn begin_entry(&mut self) {
        self.undo.clear();
    }

    /// Watches orders, payments or users. No entry is applied during a read, so no change after that read is missed.
    pub fn watch(&self, ids: impl IntoIterator<Item = Id>) -> RowWatch {
        self.watches.watch(ids)
    }

    /// Wakes those who watch a row that the last entry has changed.
    pub(super) fn wake_watchers(&self) {
        self.watches.wake(self.undo.iter().map(|(table, key, _)| (*table, key)));
    }

    /// Undoes the changes of the current entry.
    pub fn roll_back(&mut self) {
        let cache = self.cache.get_mut().expect("nothing panics while it holds the cache");
        let starts = self.starts.get_mut().expect("nothing panics while it holds the starts");
        while let Some((table, key, replaced)) = self.undo.pop() {
            cache.forget(table, &key);
            starts.may_have(table, &key);
            match replaced {
                Some(row) => drop(self.active.set(table, key, row)),
                None => drop(self.active.unset(table, &key)),
            }
        }
    }

    /// Changes a row. Returns the earlier one if the cache or the active generation had it.
    fn set(&mut self, table: Table, key: &[u8], mut row: Row) -> Result<Option<Row>, StoreError> {
        *self.counts[table as usize][1].get_mut() += 1;
        self.effort.count(1);
        let leaves_no_trace = row.is_none() && self.is_beyond_end(table, key)?;
        if row.is_some() {
            let starts = self.starts.get_mut().expect("nothing panics while it holds the starts");
            starts.may_have(table, key);
        }
        let (key, mut cached) = (Key::from(key), None);
        if cache::is_kept(table) {
            row = row.map(|shared| Bytes::copy_from_slice(&shared));
            let cache = self.cache.get_mut().expect("nothing panics while it holds the cache");
            cached = cache.set(table, key.clone(), row.clone());
        }
        let replaced =
            if leaves_no_trace { self.active.unset(table, &key) } else { self.active.set(table, key.clone(), row) };
        let earlier = cached.or_else(|| replaced.clone());
        self.undo.push((table, key, replaced));
        Ok(earlier)
    }

    /// Returns a row as it is below the active generation.
    fn below_active(&self, table: Table, key: &Key) -> Result<Row, StoreError> {
        match self.frozen.as_ref().and_then(|frozen| frozen.get(table, key)) {
            Some(row) => Ok(row.clone()),
            // A row of the engine changes only by a flush, and the layers above hide that.
            None if self.is_beyond_end(table, key)? => Ok(None),
            None => {
                let in_memory = || self.engine.get_in_memory(table as u8, key);
                self.effort.read(in_memory, || self.engine.get(table as u8, key)).map_err(store_error)
            }
        }
    }

    fn engine_range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Page, StoreError> {
        let in_memory = || self.engine.range_in_memory(table as u8, from, to, order, limit);
        self.effort.read(in_memory, || self.engine.range(table as u8, from, to, order, limit)).map_err(store_error)
    }
}

impl Read for StateStore {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.counts[table as usize][0].fetch_add(1, Ordering::Relaxed);
        self.effort.count(1);
        let is_kept = cache::is_kept(table);
        if is_kept {
            let cached = self.cache.lock().expect("nothing panics while it holds the cache").get(table, key);
            if let Some(row) = cached {
                return Ok(row);
            }
        }
        let key = Key::from(key);
        let row = match self.active.get(table, &key) {
            Some(row) => row.clone(),
            None if self.start(table, &[])? == Start::End => return Ok(None),
            None => self.below_active(table, &key)?,
        };
        if is_kept {
            // Nothing is written meanwhile, because a writer borrows the store alone. So the row is still current.
            let mut cache = self.cache.lock().expect("nothing panics while it holds the cache");
            cache.set(table, key, row.clone());
        }
        Ok(row)
    }

    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, StoreError> {
        let in_ranges = &self.counts[table as usize][2];
        in_ranges.fetch_add(1, Ordering::Relaxed);
        let Start::At(start) = self.start(table, from)? else { return Ok(Vec::new()) };
        if to.is_some_and(|to| to <= &start[..]) {
            return Ok(Vec::new());
        }
        let rows = self.merge(table, &start, to, order, limit)?;
        in_ranges.fetch_add(rows.len().saturating_sub(1) as u64, Ordering::Relaxed);
        let first = rows.first().map(|(key, _)| &key[..]).or(to);
        if order == Order::Ascending && limit > 0 && first != Some(&start[..]) {
            self.record_start(table, from, first);
        }
        Ok(rows)
    }
}

impl StateStore {
    /// Returns the first key at which a search from `from` can find a row.
    fn start(&self, table: Table, from: &[u8]) -> Result<Start, StoreError> {
        let known = || self.starts.lock().expect("nothing panics while it holds the starts").of(table, from);
        if let Some(start) = known() {
            return Ok(start);
        }
        let rows = self.merge(table, &[], None, Order::Ascending, 1)?;
        self.record_start(table, &[], rows.first().map(|(key, _)| &key[..]));
        Ok(known().expect("the start of the table is recorded"))
    }

    /// Records what a search has found. Nothing was written meanwhile, because a writer borrows the store alone.
    fn record_start(&self, table: Table, from: &[u8], first: Option<&[u8]>) {
        let start = first.map_or(Start::End, |first| Start::At(Key::from(first)));
        self.starts.lock().expect("nothing panics while it holds the starts").found(table, from, start);
    }

    /// Returns whether `key` follows all keys that the table has in the engine and in the frozen generation.
    fn is_beyond_end(&self, table: Table, key: &[u8]) -> Result<bool, StoreError> {
        let ends = || self.ends.lock().expect("nothing panics while it holds the ends");
        if let Some(is_beyond) = ends().is_beyond(table, key) {
            return Ok(is_beyond);
        }
        let stored = self.engine_range(table, &[], None, Order::Descending, 1)?;
        let frozen = self.frozen.as_ref().and_then(|frozen| frozen.last_key(table));
        let last = stored.first().map(|(key, _)| &key[..]).max(frozen);
        ends().found(table, last);
        Ok(last < Some(key))
    }

    /// Reads rows from the engine, or from the cache of its pages.
    fn page(&self, request: &PageRequest) -> Result<FirstRows, StoreError> {
        if self.is_beyond_end(request.table, &request.from)? {
            return Ok((Page::new(), true));
        }
        let pages = || self.pages.lock().expect("nothing panics while it holds the pages");
        if let Some(page) = request.is_cached().then(|| pages().get(request)).flatten() {
            return Ok(page);
        }
        let PageRequest { table, from, to, order, rows } = request;
        let page = self.engine_range(*table, from, to.as_deref(), *order, *rows)?;
        let is_whole = page.len() < *rows;
        if request.is_cached() {
            pages().insert(request, (page.clone(), is_whole));
        }
        Ok((page, is_whole))
    }

    /// Returns a range of the engine's rows with the changes above them.
    fn merge(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Page, StoreError> {
        let changed = std::iter::once(&self.active).chain(self.frozen.as_deref());
        let mut changed: Vec<_> = changed.map(|layer| layer.range(table, from, to, order).peekable()).collect();
        let mut stored = Stored::new(self, table, from, to, order);
        let mut rows = Vec::new();
        while rows.len() < limit {
            self.effort.count(1);
            stored.fill((limit - rows.len()).min(PAGE_ROWS_MAX) + PAGE_SLACK_ROWS)?;
            let below = stored.page.last().map(|(key, _)| &key[..]);
            let keys = changed.iter_mut().filter_map(|layer| layer.peek().map(|(key, _)| &key[..]));
            let next = match order {
                Order::Ascending => keys.chain(below).min(),
                Order::Descending => keys.chain(below).max(),
            };
            let Some(next) = next else { break };
            let is_below = below == Some(next);
            let changed_row = take(&mut changed, next);
            if !is_below {
                rows.extend(changed_row.flatten().map(|row| (Bytes::copy_from_slice(next), row)));
            } else if let Some((key, row)) = stored.page.pop() {
                rows.extend(changed_row.unwrap_or(Some(row)).map(|row| (key, row)));
            }
        }
        Ok(rows)
    }
}

/// Removes `key` from every layer that has it, and returns the row of the first one.
fn take(layers: &mut [Peekable<Changes<'_>>], key: &[u8]) -> Option<Row> {
    let mut taken = None;
    for layer in layers {
        if let Some((_, row)) = layer.next_if(|(next, _)| next[..] == *key) {
            taken = taken.or_else(|| Some(row.clone()));
        }
    }
    taken
}

/// A range of the engine's rows, read in pages.
struct Stored<'a> {
    store: &'a StateStore,
    /// The rest of the range.
    rest: PageRequest,
    /// The next rows, in reverse order.
    page: Page,
    ended: bool,
}

impl<'a> Stored<'a> {
    fn new(store: &'a StateStore, table: Table, from: &[u8], to: Option<&[u8]>, order: Order) -> Stored<'a> {
        let (from, to) = (Bytes::copy_from_slice(from), to.map(Bytes::copy_from_slice));
        Stored { store, rest: PageRequest { table, from, to, order, rows: 0 }, page: Vec::new(), ended: false }
    }

    /// Reads the next page of up to `rows` rows if the last one is used up.
    fn fill(&mut self, rows: usize) -> Result<(), StoreError> {
        if self.ended || !self.page.is_empty() {
            return Ok(());
        }
        self.rest.rows = rows;
        (self.page, self.ended) = self.store.page(&self.rest)?;
        if let Some((last, _)) = self.page.last() {
            match self.rest.order {
                Order::Ascending => self.rest.from = [last, &[0][..]].concat().into(),
                Order::Descending => self.rest.to = Some(last.clone()),
            }
        }
        self.page.reverse();
        Ok(())
    }
}

impl Write for StateStore {
    fn put(&mut self, table: Table, key: &[u8], row: Bytes) -> Result<(), StoreError> {
        self.set(table, key, Some(row)).map(drop)
    }

    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        self.set(table, key, None).map(drop)
    }

    fn replace(&mut self, table: Table, key: &[u8], row: Row) -> Result<Row, StoreError> {
        if let Some(earlier) = self.set(table, key, row)? {
            return Ok(earlier);
        }
        *self.counts[table as usize][0].get_mut() += 1;
        self.below_active(table, &Key::from(key))
    }
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::storage::store::MemoryStore;
    use rand::rngs::SmallRng;
    use rand::{RngExt, SeedableRng};

    use super::*;
    use crate::disk::{Purpose, SimDisk};
    use crate::engine::Durability;
    use crate::engine::simulated::SimEngine;

    const TABLES: [Table; 3] = [Table::Users, Table::FreeRuns, Table::NodeKeys];

    fn open(disk: &SimDisk) -> StateStore {
        StateStore::new(Arc::new(SimEngine::open(disk.clone(), "state", Purpose::State).expect("opens")), 4_000)
    }

    fn key(rng: &mut SmallRng) -> Vec<u8> {
        let bytes = rng.random_range(0..3);
        (0..bytes).map(|_| rng.random_range(0..8)).collect()
    }

    fn compare(rng: &mut SmallRng, store: &StateStore, model: &MemoryStore) {
        let table = TABLES[rng.random_range(0..3)];
        let (from, to) = (key(rng), rng.random::<bool>().then(|| key(rng)));
        let order = if rng.random() { Order::Ascending } else { Order::Descending };
        let limit = rng.random_range(0..20);
        assert_eq!(store.get(table, &from), model.get(table, &from));
        let range = |store: &dyn Read| store.range(table, &from, to.as_deref(), order, limit);
        assert_eq!(range(store), range(model), "{table:?} {from:?} {to:?} {order:?} {limit}");
    }

    /// Makes one change in both stores, and now and then a step of the flush.
    fn step(rng: &mut SmallRng, store: &mut StateStore, model: &mut MemoryStore) {
        let (table, key) = (TABLES[rng.random_range(0..3)], key(rng));
        let row = (rng.random_range(0..3) > 0).then(|| Bytes::copy_from_slice(&rng.random::<[u8; 4]>()));
        assert_eq!(store.replace(table, &key, row.clone()), model.replace(table, &key, row));
        if rng.random_range(0..20) == 0 {
            match &store.frozen {
                None => drop(store.freeze()),
                Some(frozen) => {
                    store.engine.write(frozen.to_batch(), Durability::Unsynced).expect("written");
                    if rng.random() {
                        store.flushed();
                    }
                }
            }
        }
    }

    #[test]
    fn reads_equal_a_map_during_flushes() {
        for seed in 0..50 {
            let mut rng = SmallRng::seed_from_u64(seed);
            let (mut store, mut model) = (open(&SimDisk::new(seed)), MemoryStore::default());
            for _ in 0..400 {
                step(&mut rng, &mut store, &mut model);
                compare(&mut rng, &store, &model);
            }
        }
    }

    /// Few rows stay, so most searches cross a gap that an earlier one has found.
    #[test]
    fn reads_equal_a_map_while_rows_are_taken_from_the_front_of_their_prefix() {
        for seed in 0..50 {
            let mut rng = SmallRng::seed_from_u64(seed);
            let (mut store, mut model) = (open(&SimDisk::new(seed)), MemoryStore::default());
            for _ in 0..400 {
                step(&mut rng, &mut store, &mut model);
                store.begin_entry();
                let (table, prefix) = (TABLES[rng.random_range(0..3)], rng.random_range(0..8));
                let first = |store: &dyn Read| store.range(table, &[prefix], Some(&[prefix + 1]), Order::Ascending, 2);
                let taken = first(&model).expect("read");
                assert_eq!(first(&store).as_ref(), Ok(&taken));
                taken.iter().for_each(|(key, _)| store.delete(table, key).expect("deleted"));
                first(&store).expect("read");
                match rng.random_range(0..4) {
                    0 => store.roll_back(),
                    _ => taken.iter().for_each(|(key, _)| model.delete(table, key).expect("deleted")),
                }
                compare(&mut rng, &store, &model);
            }
        }
    }

    #[test]
    fn only_a_row_that_may_be_stored_leaves_a_tombstone() {
        let mut store = open(&SimDisk::new(1));
        let put = |store: &mut StateStore, key| store.put(Table::PaymentsOpen, &[key], Bytes::new()).expect("put");
        let delete = |store: &mut StateStore, key| store.delete(Table::PaymentsOpen, &[key]).expect("deleted");
        put(&mut store, 1);
        put(&mut store, 2);
        delete(&mut store, 2);
        assert_eq!(store.freeze().rows().map(|(_, key, _)| key[0]).collect::<Vec<_>>(), [1]);
        put(&mut store, 2);
        delete(&mut store, 1);
        delete(&mut store, 2);
        assert_eq!(store.active.rows().collect::<Vec<_>>(), [(Table::PaymentsOpen as u8, &[1][..], None)]);
    }

    #[test]
    fn a_cached_row_keeps_no_other_row_alive() {
        let (mut store, chunk) = (open(&SimDisk::new(1)), Bytes::from(vec![7; 2_048]));
        store.put(Table::Users, &[1], chunk.slice(..100)).expect("put");
        store.put(Table::History, &[1], chunk.slice(100..200)).expect("put");
        store.begin_entry();
        store.freeze();
        store.flushed();
        assert_eq!(store.get(Table::Users, &[1]), Ok(Some(Bytes::from(vec![7; 100]))), "only the cache has it");
        assert!(chunk.is_unique());
    }

    #[test]
    fn an_entry_can_be_undone() {
        for seed in 0..50 {
            let mut rng = SmallRng::seed_from_u64(seed);
            let (mut store, mut model) = (open(&SimDisk::new(seed)), MemoryStore::default());
            for _ in 0..40 {
                for _ in 0..10 {
                    step(&mut rng, &mut store, &mut model);
                }
                store.begin_entry();
                for _ in 0..10 {
                    let (table, key) = (TABLES[rng.random_range(0..3)], key(&mut rng));
                    match rng.random() {
                        true => store.delete(table, &key).expect("deleted"),
                        false => store.put(table, &key, Bytes::from_static(b"undone")).expect("put"),
                    }
                }
                store.roll_back();
                for _ in 0..10 {
                    compare(&mut rng, &store, &model);
                }
            }
        }
    }
}

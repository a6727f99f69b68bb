//! Rows that many commands of one entry change. Each is decoded once, and written once when the entry ends.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use crate::state::State;
use crate::storage::forms::Versioned;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

#[derive(Clone)]
struct Cached<T> {
    row: T,
    stored: bool,
    changed: bool,
}

/// The rows of one table that an entry has read.
#[derive(Clone)]
pub(crate) struct RowCache<K, T> {
    table: Table,
    rows: BTreeMap<K, Cached<T>>,
}

impl<K: Ord + Copy + AsRef<[u8]>, T: Versioned> RowCache<K, T> {
    pub fn new(table: Table) -> Self {
        RowCache { table, rows: BTreeMap::new() }
    }

    fn load<S: Read>(
        &mut self,
        state: &State<S>,
        key: K,
        absent: Option<T>,
    ) -> Result<Option<&mut Cached<T>>, StoreError> {
        Ok(match self.rows.entry(key) {
            Entry::Occupied(cached) => Some(cached.into_mut()),
            Entry::Vacant(vacant) => {
                let row = state.row(self.table, key.as_ref())?;
                let stored = row.is_some();
                row.or(absent).map(|row| vacant.insert(Cached { row, stored, changed: false }))
            }
        })
    }

    /// Returns a row only if the entry has read it before.
    pub fn peek(&self, key: K) -> Option<&T> {
        self.rows.get(&key).map(|cached| &cached.row)
    }

    pub fn get<S: Read>(&mut self, state: &State<S>, key: K) -> Result<Option<&T>, StoreError> {
        Ok(self.load(state, key, None)?.map(|cached| &cached.row))
    }

    /// Returns a row that another row refers to.
    pub fn required<S: Read>(&mut self, state: &State<S>, key: K) -> Result<&T, StoreError> {
        let table = self.table;
        self.get(state, key)?.ok_or_else(|| corrupt(table, key.as_ref(), "missing"))
    }

    /// Returns a row to change. If there is none, it begins as `absent`; without that, the row is required.
    pub fn change<S: Read>(&mut self, state: &State<S>, key: K, absent: Option<T>) -> Result<&mut T, StoreError> {
        let table = self.table;
        let cached = self.load(state, key, absent)?.ok_or_else(|| corrupt(table, key.as_ref(), "missing"))?;
        cached.changed = true;
        Ok(&mut cached.row)
    }

    /// Adds a row that does not exist yet.
    pub fn insert(&mut self, key: K, row: T) {
        self.rows.insert(key, Cached { row, stored: false, changed: true });
    }

    pub fn changed(&self) -> impl Iterator<Item = (K, &T)> {
        self.rows.iter().filter(|(_, cached)| cached.changed).map(|(key, cached)| (*key, &cached.row))
    }

    /// Writes the changed rows, and deletes those that are empty. Returns the keys of new and of deleted rows.
    pub fn flush<S: Write>(
        &mut self,
        state: &mut State<S>,
        is_empty: impl Fn(&T) -> bool,
    ) -> Result<Vec<K>, StoreError> {
        let mut came_or_went = Vec::new();
        for (key, cached) in std::mem::take(&mut self.rows).into_iter().filter(|(_, cached)| cached.changed) {
            let stays = !is_empty(&cached.row);
            match (cached.stored, stays) {
                (true, true) => state.put(self.table, key.as_ref(), &cached.row)?,
                (false, true) => state.insert(self.table, key.as_ref(), &cached.row)?,
                (true, false) => state.remove(self.table, key.as_ref())?,
                (false, false) => {}
            }
            if cached.stored != stays {
                came_or_went.push(key);
            }
        }
        Ok(came_or_went)
    }
}

//! Wakes the readers that wait for a change of certain rows, so that the others need not read after every entry.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use holdfast_ledger::id::{ID_BYTES, Id};
use holdfast_ledger::storage::tables::Table;
use tokio::sync::Notify;

use super::key::Key;

/// The tables whose rows can be watched. Each key begins with the id of the entity that the row belongs to.
const WATCHED: [Table; 7] = [
    Table::Orders,
    Table::Payments,
    Table::Tickets,
    Table::Users,
    Table::ApiKeys,
    Table::PlacesByUser,
    Table::WaitingByUser,
];

#[derive(Debug, Default)]
struct Readers(BTreeMap<Key, Vec<Arc<Notify>>>);

/// The watches of one store.
#[derive(Debug, Default)]
pub(super) struct Watches(Arc<Mutex<Readers>>);

/// One reader's interest in some rows, until it is dropped.
pub struct RowWatch {
    readers: Weak<Mutex<Readers>>,
    keys: Vec<Key>,
    changed: Arc<Notify>,
}

fn lock(readers: &Mutex<Readers>) -> MutexGuard<'_, Readers> {
    readers.lock().expect("nothing panics while it holds the watches")
}

impl Watches {
    pub(super) fn watch(&self, ids: impl IntoIterator<Item = Id>) -> RowWatch {
        let keys: Vec<Key> = ids.into_iter().map(|id| Key::from(&id.as_bytes()[..])).collect();
        let (changed, mut readers) = (Arc::new(Notify::new()), lock(&self.0));
        keys.iter().for_each(|key| readers.0.entry(key.clone()).or_default().push(changed.clone()));
        RowWatch { readers: Arc::downgrade(&self.0), keys, changed }
    }

    pub(super) fn wake<'a>(&self, changed: impl Iterator<Item = (Table, &'a Key)>) {
        let readers = lock(&self.0);
        let ids = changed.filter(|(table, _)| WATCHED.contains(table)).filter_map(|(_, key)| key.get(..ID_BYTES));
        ids.filter_map(|id| readers.0.get(id)).flatten().for_each(|reader| reader.notify_one());
    }
}

/// A snapshot replaces the store, and may change any row.
impl Drop for Watches {
    fn drop(&mut self) {
        lock(&self.0).0.values().flatten().for_each(|reader| reader.notify_one());
    }
}

impl RowWatch {
    /// Resolves once one of the rows may have changed since the watch began.
    pub async fn changed(self) {
        self.changed.notified().await;
    }
}

impl Drop for RowWatch {
    fn drop(&mut self) {
        let Some(readers) = self.readers.upgrade() else { return };
        let mut readers = lock(&readers);
        for key in &self.keys {
            let Some(watching) = readers.0.get_mut(key) else { continue };
            watching.retain(|reader| !Arc::ptr_eq(reader, &self.changed));
            if watching.is_empty() {
                readers.0.remove(key);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    #[test]
    fn only_a_change_of_its_rows_or_a_new_store_wakes_a_reader() {
        let (watches, [order, other]) = (Watches::default(), [1, 2].map(|index| Id::mint(0, index, 0)));
        let readers = [order, order, other].map(|id| watches.watch([id]));
        let keys = [order, other].map(|id| Key::from(&id.as_bytes()[..]));
        watches.wake([Table::Orders, Table::Personal].into_iter().zip(&keys));
        assert_eq!(readers.map(|reader| reader.changed().now_or_never().is_some()), [true, true, false]);
        assert!(lock(&watches.0).0.is_empty());
        let reader = watches.watch([other]);
        drop(watches);
        assert!(reader.changed().now_or_never().is_some());
    }
}

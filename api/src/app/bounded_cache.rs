//! A cache of bounded size, with strings or bytes as keys.
//!
//! It consists of two tables. When the newer one is full, it becomes the older one, and the older one is dropped. So
//! nothing has to be sorted by age.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Mutex;

use foldhash::quality::RandomState;

type Table<K, V> = HashMap<Box<K>, V, RandomState>;

/// A cache of bounded size.
pub struct BoundedCache<V, K: ?Sized = str> {
    texts_max: usize,
    tables: Mutex<[Table<K, V>; 2]>,
}

impl<V: Clone, K: ?Sized + Hash + Eq> BoundedCache<V, K>
where
    for<'a> Box<K>: From<&'a K>,
{
    /// Creates a cache for `texts_max` keys in each of its two tables.
    pub fn new(texts_max: usize) -> BoundedCache<V, K> {
        BoundedCache { texts_max, tables: Mutex::default() }
    }

    pub fn get(&self, text: &K) -> Option<V> {
        let tables = self.tables.lock().expect("no panic while something is remembered");
        tables.iter().find_map(|table| table.get(text)).cloned()
    }

    pub fn insert(&self, text: &K, value: V) {
        let mut tables = self.tables.lock().expect("no panic while something is remembered");
        if tables[0].len() >= self.texts_max {
            tables.swap(0, 1);
            tables[0].clear();
        }
        tables[0].insert(text.into(), value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_are_remembered_and_the_oldest_forgotten() {
        let remembered: BoundedCache<u32> = BoundedCache::new(2);
        (0..5).for_each(|number| remembered.insert(&number.to_string(), number));
        let known: Vec<u32> = (0..5).filter_map(|number| remembered.get(&number.to_string())).collect();
        assert_eq!(known, [2, 3, 4]);
    }
}

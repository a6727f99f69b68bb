//! The end of each table in the engine, including the generation that is being flushed.
//!
//! Most keys begin with an id or a time, so new rows follow all stored ones. A lookup beyond the end needs no call of the
//! engine: that is the usual result when a new buyer's count or a new order's sale is checked. And a row beyond the end
//! that is deleted before its flush, such as an open payment, reaches the engine neither as a row nor as a tombstone.

use holdfast_ledger::storage::tables::Table;

use super::key::Key;
use super::overlay::{Overlay, by_number};

/// For each table, a key that is greater than all of its stored keys; `None` until the engine has been asked.
#[derive(Debug)]
pub struct Ends(Vec<Option<Key>>);

impl Default for Ends {
    fn default() -> Ends {
        Ends(by_number())
    }
}

/// Returns the first key after `key`.
fn successor(key: &[u8]) -> Key {
    Key::from(&[key, &[0]].concat()[..])
}

impl Ends {
    /// Returns whether `key` follows all stored keys of the table, if that is known.
    pub fn is_beyond(&self, table: Table, key: &[u8]) -> Option<bool> {
        self.0[table as usize].as_ref().map(|end| key >= &end[..])
    }

    /// Records the last stored key of a table.
    pub fn found(&mut self, table: Table, last: Option<&[u8]>) {
        self.0[table as usize] = Some(last.map_or_else(|| Key::from(&[][..]), successor));
    }

    /// Moves the known ends behind the rows of a generation that goes to the engine.
    pub fn extend_over(&mut self, frozen: &Overlay) {
        for table in Table::ALL {
            if let Some(last) = frozen.last_key(*table).filter(|last| self.is_beyond(*table, last) == Some(true)) {
                self.found(*table, Some(last));
            }
        }
    }
}

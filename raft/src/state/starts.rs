//! The first key of each table, as far as searches have found it.
//!
//! Tickets on sale, deadlines and old records are mostly deleted at the beginning of their tables. The engine keeps a
//! mark of every deleted row until it rewrites its files. A search from the beginning would pass all of these marks. So
//! a search begins where an earlier one has found the first row.

use holdfast_ledger::storage::tables::Table;

use super::key::Key;
use super::overlay::by_number;

/// The table has no row before this key. `None`: it has no row at all.
#[derive(Debug)]
struct Start(Option<Key>);

impl Default for Start {
    fn default() -> Start {
        Start(Some(Key::from(&b""[..])))
    }
}

/// The known beginnings of all tables.
#[derive(Debug)]
pub struct Starts(Vec<Start>);

impl Default for Starts {
    fn default() -> Starts {
        Starts(by_number())
    }
}

impl Starts {
    /// Returns a key before which the table has no row, or `None` if it is empty.
    pub fn of(&self, table: Table) -> Option<Key> {
        self.0[table as usize].0.clone()
    }

    /// Records the result of a search from the beginning of the table.
    pub fn found(&mut self, table: Table, first: Option<Key>) {
        self.0[table as usize].0 = first;
    }

    /// Records that the table may now have a row at `key`.
    pub fn may_have(&mut self, table: Table, key: &[u8]) {
        let start = &mut self.0[table as usize].0;
        if start.as_ref().is_none_or(|start| key < &start[..]) {
            *start = Some(Key::from(key));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_begins_at_its_first_row() {
        let mut starts = Starts::default();
        let start = |starts: &Starts| starts.of(Table::Deadlines).map(|key| key.to_vec());
        assert_eq!(start(&starts), Some(Vec::new()), "nothing is known yet");
        starts.found(Table::Deadlines, Some(Key::from(&b"m"[..])));
        starts.may_have(Table::Deadlines, b"x");
        assert_eq!(start(&starts), Some(b"m".to_vec()));
        starts.may_have(Table::Deadlines, b"c");
        assert_eq!(start(&starts), Some(b"c".to_vec()));
        starts.found(Table::Deadlines, None);
        assert_eq!(start(&starts), None);
        starts.may_have(Table::Deadlines, b"x");
        assert_eq!(start(&starts), Some(b"x".to_vec()));
    }
}

//! The first key of each table, as far as searches have found it.
//!
//! Tickets on sale, deadlines and old records are mostly deleted at the beginning of their tables. The engine keeps a
//! mark of every deleted row until it rewrites its files. A search from the beginning would pass all of these marks. So
//! a search begins where an earlier one has found the first row.
//!
//! The first read of a table finds its start. Many tables are usually empty, such as those of refunds and transfers, and
//! reading them then costs no call of the engine.

use holdfast_ledger::storage::tables::Table;

use super::key::Key;
use super::overlay::by_number;

/// What is known about the beginning of a table.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Start {
    #[default]
    Unknown,
    Empty,
    /// The table has no row before this key.
    At(Key),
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
    pub fn of(&self, table: Table) -> Start {
        self.0[table as usize].clone()
    }

    /// Records the result of a search from the beginning of the table.
    pub fn found(&mut self, table: Table, first: Option<Key>) {
        self.0[table as usize] = first.map_or(Start::Empty, Start::At);
    }

    /// Records that the table may now have a row at `key`.
    pub fn may_have(&mut self, table: Table, key: &[u8]) {
        let start = &mut self.0[table as usize];
        let is_before = match start {
            Start::Unknown => false,
            Start::Empty => true,
            Start::At(first) => key < &first[..],
        };
        if is_before {
            *start = Start::At(Key::from(key));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_begins_at_its_first_row() {
        let mut starts = Starts::default();
        let (start, at) = (|starts: &Starts| starts.of(Table::Deadlines), |key: &[u8]| Start::At(Key::from(key)));
        starts.may_have(Table::Deadlines, b"x");
        assert_eq!(start(&starts), Start::Unknown, "the engine may have earlier rows");
        starts.found(Table::Deadlines, Some(Key::from(&b"m"[..])));
        starts.may_have(Table::Deadlines, b"x");
        assert_eq!(start(&starts), at(b"m"));
        starts.may_have(Table::Deadlines, b"c");
        assert_eq!(start(&starts), at(b"c"));
        starts.found(Table::Deadlines, None);
        assert_eq!(start(&starts), Start::Empty);
        starts.may_have(Table::Deadlines, b"x");
        assert_eq!(start(&starts), at(b"x"));
    }
}

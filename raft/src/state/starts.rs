//! The keys at which searches begin, as far as earlier searches have found them.
//!
//! Tickets on sale, deadlines and old records are mostly deleted at the beginning of their table, or of the part that
//! belongs to one show. The engine keeps a mark of every deleted row until it rewrites its files. A search from that
//! beginning would pass all of these marks. So a search begins where an earlier one has found the first row.
//!
//! The first read of a table finds its start. Many tables are usually empty, such as those of refunds and transfers, and
//! reading them then costs no call of the engine.

use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Included, Unbounded};

use holdfast_ledger::storage::tables::Table;

use super::key::Key;
use super::overlay::by_number;

/// The maximum number of gaps that are remembered for one table.
const GAPS_MAX: usize = 256;

/// The first key at which a search can find a row.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Start {
    At(Key),
    /// No row follows.
    End,
}

impl Start {
    fn is_before(&self, key: &[u8]) -> bool {
        matches!(self, Start::At(start) if &start[..] < key)
    }

    fn is_after(&self, key: &[u8]) -> bool {
        !matches!(self, Start::At(start) if &start[..] <= key)
    }
}

/// Ranges without rows, each from a key up to its [`Start`]. They do not overlap.
type Gaps = BTreeMap<Key, Start>;

/// Returns the last gap that begins at `key` or before it.
fn last_gap<'a>(gaps: &'a Gaps, key: &[u8]) -> Option<(&'a Key, &'a Start)> {
    gaps.range::<[u8], _>((Unbounded, Included(key))).next_back()
}

/// The known gaps of all tables.
#[derive(Debug)]
pub struct Starts(Vec<Gaps>);

impl Default for Starts {
    fn default() -> Starts {
        Starts(by_number())
    }
}

impl Starts {
    /// Returns where a search from `from` begins; `None` until the start of the whole table was found.
    pub fn of(&self, table: Table, from: &[u8]) -> Option<Start> {
        let (_, start) = last_gap(&self.0[table as usize], from)?;
        Some(if start.is_before(from) { Start::At(Key::from(from)) } else { start.clone() })
    }

    /// Records that the table has no row from `from` up to `start`. The first call for a table has the empty key.
    pub fn found(&mut self, table: Table, from: &[u8], mut start: Start) {
        let gaps = &mut self.0[table as usize];
        if gaps.len() >= GAPS_MAX {
            gaps.retain(|begin, _| begin.is_empty());
        }
        let begin = match last_gap(gaps, from) {
            Some((begin, end)) if !end.is_before(from) => {
                start = start.max(end.clone());
                begin.clone()
            }
            _ => Key::from(from),
        };
        while let Some((next, end)) = gaps.range::<[u8], _>((Excluded(from), Unbounded)).next()
            && !start.is_before(next)
        {
            let next = next.clone();
            start = start.max(end.clone());
            gaps.remove(&next);
        }
        gaps.insert(begin, start);
    }

    /// Records that the table may now have a row at `key`.
    pub fn may_have(&mut self, table: Table, key: &[u8]) {
        let gaps = &mut self.0[table as usize];
        if let Some((_, start)) = gaps.range_mut::<[u8], _>((Unbounded, Included(key))).next_back()
            && start.is_after(key)
        {
            *start = Start::At(Key::from(key));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TABLE: Table = Table::Deadlines;

    fn at(key: &[u8]) -> Start {
        Start::At(Key::from(key))
    }

    #[test]
    fn a_table_begins_at_its_first_row() {
        let mut starts = Starts::default();
        starts.may_have(TABLE, b"x");
        assert_eq!(starts.of(TABLE, b""), None, "the engine may have earlier rows");
        starts.found(TABLE, b"", at(b"m"));
        starts.may_have(TABLE, b"x");
        assert_eq!(starts.of(TABLE, b""), Some(at(b"m")));
        starts.may_have(TABLE, b"c");
        assert_eq!(starts.of(TABLE, b""), Some(at(b"c")));
        starts.found(TABLE, b"", Start::End);
        assert_eq!(starts.of(TABLE, b""), Some(Start::End));
        starts.may_have(TABLE, b"x");
        assert_eq!(starts.of(TABLE, b""), Some(at(b"x")));
    }

    #[test]
    fn too_many_gaps_are_forgotten_but_not_the_start_of_the_table() {
        let mut starts = Starts::default();
        starts.found(TABLE, b"", at(&[1]));
        for number in 0..1_000u16 {
            let [high, low] = number.to_be_bytes();
            starts.found(TABLE, &[2, high, low], at(&[2, high, low, 9]));
            assert_eq!(starts.of(TABLE, &[2, high, low]), Some(at(&[2, high, low, 9])));
            assert!(starts.0[TABLE as usize].len() <= GAPS_MAX);
        }
        assert_eq!(starts.of(TABLE, b""), Some(at(&[1])));
    }
}

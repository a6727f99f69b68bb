//! Fills the indexes and counts of version 12 for older rows, a bounded number in each entry.
//!
//! The raise only writes a cursor, which passes over the rows of each source in turn. A command keeps the index of a row
//! that [the cursor has passed](State::is_indexed), and leaves the others to the fill. Queries wait until it
//! [is complete](State::is_filled).
//!
//! Story: "the raise fills the indexes of organisers".

use crate::entry::Entry;
use crate::limits::MIGRATED_PER_ENTRY_MAX;
use crate::state::State;
use crate::storage::rows::decode;
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The tables from which new rows follow. The cursor is a position in this list, and then the last key.
const SOURCES: [Table; 9] = [
    Table::Tills,
    Table::BuyerNames,
    Table::Answers,
    Table::ImportsByFile,
    Table::Discounts,
    Table::Orders,
    Table::Profiles,
    Table::Shows,
    Table::Tickets,
];

fn position(source: Table) -> u8 {
    SOURCES.iter().position(|it| *it == source).expect("the table is a source") as u8
}

impl<S: Read> State<S> {
    pub(crate) fn read_fill_front(&mut self) -> Result<(), StoreError> {
        self.fronts.fill_source = self.row::<Vec<u8>>(Table::Fill, &[])?.and_then(|cursor| cursor.first().copied());
        Ok(())
    }

    /// Returns whether the indexes and counts of version 12 cover all rows.
    pub fn is_filled(&self) -> bool {
        Feature::OrganiserIndexes.enabled(self.meta.version) && self.fronts.fill_source.is_none()
    }

    /// Returns whether they cover the row at `key` of a source, which need not exist yet. Only a row of the fill's
    /// present source costs a read.
    pub(crate) fn is_indexed(&self, source: Table, key: &[u8]) -> Result<bool, StoreError> {
        Ok(match self.fronts.fill_source {
            None => self.is_filled(),
            Some(present) if present == position(source) => *key <= self.last_filled_key()?[..],
            Some(present) => position(source) < present,
        })
    }

    fn last_filled_key(&self) -> Result<Vec<u8>, StoreError> {
        Ok(self.row_required::<Vec<u8>>(Table::Fill, &[])?.into_iter().skip(1).collect())
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn begin_fill(&mut self) -> Result<(), StoreError> {
        self.move_fill_cursor(SOURCES[0], &[])
    }

    fn move_fill_cursor(&mut self, source: Table, key: &[u8]) -> Result<(), StoreError> {
        self.state.fronts.fill_source = Some(position(source));
        self.state.put(Table::Fill, &[], &[&[position(source)], key].concat())
    }

    /// Indexes the next rows, until their work adds up to `max`.
    pub fn sweep_fill(&mut self, max: usize) -> Result<(), StoreError> {
        let Some(present) = self.state.fronts.fill_source else { return Ok(()) };
        let mut from = [self.state.last_filled_key()?, vec![0]].concat();
        let mut left = max.clamp(1, MIGRATED_PER_ENTRY_MAX);
        for source in SOURCES.into_iter().skip(usize::from(present)) {
            if source == Table::Shows {
                // The shows that this entry has created or changed are not stored yet.
                self.write_shows()?;
            }
            for (key, row) in self.state.store.range(source, &from, None, Direction::Ascending, left)? {
                left = left.saturating_sub(self.fill_row(source, &key, &row)?.max(1));
                if left == 0 {
                    return self.move_fill_cursor(source, &key);
                }
            }
            from.clear();
        }
        self.state.fronts.fill_source = None;
        self.state.remove(Table::Fill, &[])
    }

    /// Indexes one row, and returns its work as a number of rows.
    fn fill_row(&mut self, source: Table, key: &[u8], row: &[u8]) -> Result<usize, StoreError> {
        match source {
            Table::Tills => self.fill_till(key, &decode(source, key, row)?).map(|()| 1),
            Table::BuyerNames => self.fill_buyer_name(key, &decode::<String>(source, key, row)?),
            Table::Answers => self.fill_answers(key, &decode(source, key, row)?),
            Table::ImportsByFile => self.count_in_import(key, 1).map(|()| 1),
            Table::Discounts => self.fill_discount(key, &decode(source, key, row)?),
            Table::Orders => self.fill_order(key, &decode(source, key, row)?),
            Table::Profiles => self.fill_profile(key, &decode(source, key, row)?),
            Table::Shows => self.fill_show(key, &decode(source, key, row)?),
            Table::Tickets => self.fill_ticket(key, &decode(source, key, row)?),
            _ => unreachable!("{source:?} is no source"),
        }
    }
}

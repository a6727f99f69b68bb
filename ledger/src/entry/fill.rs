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
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The tables from which new rows follow. The cursor is a position in this list, and then the last key.
const SOURCES: [Table; 6] =
    [Table::Tills, Table::BuyerNames, Table::Answers, Table::ImportsByFile, Table::Discounts, Table::Orders];

fn cursor_at(source: Table, key: &[u8]) -> Vec<u8> {
    let position = SOURCES.iter().position(|it| *it == source).expect("the table is a source");
    [&[position as u8], key].concat()
}

impl<S: Read> State<S> {
    pub(crate) fn read_fill_front(&mut self) -> Result<(), StoreError> {
        self.fronts.is_filling = self.store.get(Table::Fill, &[])?.is_some();
        Ok(())
    }

    /// Returns whether the indexes and counts of version 12 cover all rows.
    pub fn is_filled(&self) -> bool {
        Feature::OrganiserIndexes.enabled(self.meta.version) && !self.fronts.is_filling
    }

    /// Returns whether they cover the row at `key` of a source, which need not exist yet.
    pub(crate) fn is_indexed(&self, source: Table, key: &[u8]) -> Result<bool, StoreError> {
        if !self.fronts.is_filling {
            return Ok(self.is_filled());
        }
        Ok(cursor_at(source, key) <= self.row_required::<Vec<u8>>(Table::Fill, &[])?)
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn begin_fill(&mut self) -> Result<(), StoreError> {
        self.state.fronts.is_filling = true;
        self.state.insert(Table::Fill, &[], &cursor_at(SOURCES[0], &[]))
    }

    /// Indexes the next rows, until their work adds up to `max`.
    pub fn sweep_fill(&mut self, max: usize) -> Result<(), StoreError> {
        if !self.state.fronts.is_filling {
            return Ok(());
        }
        let cursor: Vec<u8> = self.state.row_required(Table::Fill, &[])?;
        let (position, last) = cursor.split_first().ok_or_else(|| corrupt(Table::Fill, &[], "empty cursor"))?;
        let mut from = [last, &[0]].concat();
        let mut left = max.clamp(1, MIGRATED_PER_ENTRY_MAX);
        for source in SOURCES.into_iter().skip(usize::from(*position)) {
            for (key, row) in self.state.store.range(source, &from, None, Direction::Ascending, left)? {
                left = left.saturating_sub(self.fill_row(source, &key, &row)?.max(1));
                if left == 0 {
                    return self.state.put(Table::Fill, &[], &cursor_at(source, &key));
                }
            }
            from.clear();
        }
        self.state.fronts.is_filling = false;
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
            Table::Orders => self.fill_order(key, &decode(source, key, row)?).map(|()| 1),
            _ => unreachable!("{source:?} is no source"),
        }
    }
}

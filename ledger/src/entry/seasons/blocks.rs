//! Keeps the [`SegmentBlock`]s of seasons' dates.
//!
//! Each block of such a date is either stored and up to date, or due. The sweep packs a few due blocks in each entry, so
//! that a new season in a stadium delays no other command. Until then, a query packs them for itself.
//!
//! Story: "the map of a season follows its plans".

use xxhash_rust::xxh3::xxh3_128;

use crate::entities::{BLOCK_SEGMENTS, SegmentBlock, SegmentSeats};
use crate::entry::Entry;
use crate::id::{ID_BYTES, ShowId};
use crate::state::State;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::storage::{codec, keys};

const PACKED_PER_ENTRY_MAX: usize = 8;

/// Returns the show and the number in the key of a segment or a block.
fn key_parts(table: Table, key: &[u8]) -> Result<(ShowId, u32), StoreError> {
    let number = key.get(ID_BYTES..).and_then(<[u8]>::first_chunk).map(|bytes| u32::from_be_bytes(*bytes));
    keys::id_at(key, 0).map(ShowId).zip(number).ok_or_else(|| corrupt(table, key, "short key"))
}

impl<S: Read> State<S> {
    pub(crate) fn read_blocks_front(&mut self) -> Result<(), StoreError> {
        self.fronts.blocks_due = !self.keys(Table::SegmentBlocksDue, &[], 1)?.is_empty();
        Ok(())
    }

    /// Returns a block of a show's plan. One beyond its end is empty.
    pub(crate) fn segment_block(&self, show: ShowId, block: u32) -> Result<SegmentBlock, StoreError> {
        self.row(Table::SegmentBlocks, &keys::segment(show, block))?.map_or_else(|| self.pack_block(show, block), Ok)
    }

    /// Derives a block from its stored segments.
    pub(crate) fn pack_block(&self, show: ShowId, block: u32) -> Result<SegmentBlock, StoreError> {
        let (mut packed, mut labels) = (SegmentBlock::default(), Vec::new());
        for number in block * BLOCK_SEGMENTS..(block + 1) * BLOCK_SEGMENTS {
            let key = keys::segment(show, number);
            let Some(segment) = self.row(Table::Segments, &key)? else { break };
            packed.set(number, &segment);
            let SegmentSeats { section, row, seats, .. }: SegmentSeats = self.row_required(Table::Seats, &key)?;
            codec::encode_into(&mut labels, &(section, row, Vec::from_iter(seats.into_iter().map(|(label, _)| label))));
        }
        packed.labels = xxh3_128(&labels);
        Ok(packed)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Discards the blocks of a show from this segment on. If the show is in a season, they become due.
    pub fn reset_blocks(&mut self, id: ShowId, first_segment: u32) -> Result<(), StoreError> {
        let show = self.show_required(id)?;
        let is_due = !show.seasons().is_empty();
        for block in first_segment / BLOCK_SEGMENTS..show.segments.div_ceil(BLOCK_SEGMENTS) {
            let key = keys::segment(id, block);
            if self.state.store.get(Table::SegmentBlocks, &key)?.is_some() {
                self.state.remove(Table::SegmentBlocks, &key)?;
            }
            self.state.set_mark(Table::SegmentBlocksDue, &key, is_due)?;
        }
        self.state.read_blocks_front()
    }

    /// Copies the segments that the entry has changed into their stored blocks.
    pub fn write_blocks(&mut self) -> Result<(), StoreError> {
        for (key, segment) in self.cached.segments.changed() {
            let (show, number) = key_parts(Table::Segments, &key)?;
            if self.cached.shows.required(self.state, *show.as_bytes())?.seasons().is_empty() {
                continue;
            }
            let key = keys::segment(show, number / BLOCK_SEGMENTS);
            if self.cached.blocks.get(self.state, key)?.is_some() {
                self.cached.blocks.change(self.state, key, None)?.set(number, segment);
            }
        }
        self.cached.blocks.flush(self.state, |_| false).map(drop)
    }

    pub fn sweep_blocks(&mut self) -> Result<(), StoreError> {
        if !self.state.fronts.blocks_due {
            return Ok(());
        }
        // The segments that this entry has added are not stored yet.
        self.write_shows()?;
        for key in self.state.keys(Table::SegmentBlocksDue, &[], PACKED_PER_ENTRY_MAX)? {
            let (show, block) = key_parts(Table::SegmentBlocksDue, &key)?;
            let packed = self.state.pack_block(show, block)?;
            self.state.insert(Table::SegmentBlocks, &key, &packed)?;
            self.state.unmark(Table::SegmentBlocksDue, &key)?;
        }
        self.state.read_blocks_front()
    }
}

//! The rows about shows that one entry caches. `entry/shows/mod.rs` changes and writes them.

use std::collections::BTreeMap;

use crate::entities::{Category, Room, Segment, SegmentBlock, Show, Stock};
use crate::id::{ID_BYTES, ShowId};
use crate::storage::keys::{LotKey, SegmentKey};
use crate::storage::row_cache::RowCache;
use crate::storage::tables::Table;

/// The rows about shows that an entry has read.
#[derive(Clone)]
pub(crate) struct ShowRows {
    pub shows: RowCache<[u8; ID_BYTES], Show>,
    pub categories: RowCache<[u8; ID_BYTES], Category>,
    pub segments: RowCache<SegmentKey, Segment>,
    pub blocks: RowCache<SegmentKey, SegmentBlock>,
    pub lots: RowCache<LotKey, Stock>,
    pub buyers: RowCache<[u8; 2 * ID_BYTES], u32>,
    pub rooms: RowCache<[u8; ID_BYTES], Room>,
    pub takings: RowCache<crate::takings::TakingsKey, crate::entities::Takings>,
    /// The segments whose runs are out of date, each with the bitmap that the index still has.
    pub unindexed: BTreeMap<(ShowId, u32), u128>,
}

impl ShowRows {
    pub fn new() -> ShowRows {
        ShowRows {
            shows: RowCache::new(Table::Shows),
            categories: RowCache::new(Table::Categories),
            segments: RowCache::new(Table::Segments),
            blocks: RowCache::new(Table::SegmentBlocks),
            lots: RowCache::new(Table::Lots),
            buyers: RowCache::new(Table::Buyers),
            rooms: RowCache::new(Table::Rooms),
            takings: RowCache::new(Table::Takings),
            unindexed: BTreeMap::new(),
        }
    }
}

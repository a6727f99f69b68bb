//! The free seats of many segments in one row, so that the map of a season reads few rows of each date. Only the dates
//! of seasons have these rows. Since version 12 of the cluster.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::category::Segment;
use crate::id::CategoryId;

/// Block `n` of a plan begins with segment `n * BLOCK_SEGMENTS`.
pub const BLOCK_SEGMENTS: u32 = u64::BITS;
const BITMAP_BYTES: usize = size_of::<u128>();

/// Consecutive segments of a plan. The methods take a segment's number in the plan.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SegmentBlock {
    /// The hash of the sections, rows and labels. Blocks with equal hashes have each seat at the same position.
    pub labels: u128,
    /// Bit `n` is set if the block's segment `n` is in the category. No value is 0.
    pub categories: BTreeMap<CategoryId, u64>,
    /// [`Segment::free`] of each segment, little-endian. As bytes, they are decoded with one copy.
    #[serde(with = "serde_bytes")]
    free: Vec<u8>,
}

impl SegmentBlock {
    /// Sets the category and the free seats of a segment.
    pub(crate) fn set(&mut self, number: u32, segment: &Segment) {
        let at = (number % BLOCK_SEGMENTS) as usize;
        self.categories.retain(|_, segments| {
            *segments &= !(1 << at);
            *segments != 0
        });
        *self.categories.entry(segment.category).or_default() |= 1 << at;
        self.free.resize(self.free.len().max((at + 1) * BITMAP_BYTES), 0);
        self.free.as_chunks_mut::<BITMAP_BYTES>().0[at] = segment.free.to_le_bytes();
    }

    /// Returns the free seats of a segment, or none if it is not in this category.
    pub(crate) fn free_in(&self, number: u32, category: CategoryId) -> u128 {
        let at = (number % BLOCK_SEGMENTS) as usize;
        let is_in = self.categories.get(&category).is_some_and(|segments| segments >> at & 1 == 1);
        let bitmap = self.free.as_chunks::<BITMAP_BYTES>().0.get(at).filter(|_| is_in);
        bitmap.map_or(0, |bitmap| u128::from_le_bytes(*bitmap))
    }
}

//! Pages of the engine's rows that were read since the last flush.
//!
//! During an on-sale, every buyer searches the same few indexes from the same keys, and an iterator of the engine costs
//! more than the rest of such a search. The engine changes only by a flush, and the layers above it hide those changes
//! until the flush is complete. So a page stays valid until then.

use std::collections::HashMap;

use bytes::Bytes;
use foldhash::fast::RandomState;
use holdfast_ledger::storage::tables::Table;

use crate::engine::Order;

/// The maximum number of pages, and of rows in one. The cached tables are indexes with short keys and empty rows.
const PAGES_MAX: usize = 1_024;
const ROWS_MAX: usize = 64;

pub type Page = Vec<(Bytes, Bytes)>;

/// A read of the engine.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct PageRequest {
    pub table: Table,
    pub from: Bytes,
    pub to: Option<Bytes>,
    pub order: Order,
    pub rows: usize,
}

impl PageRequest {
    /// Returns whether many buyers repeat this read.
    pub fn is_cached(&self) -> bool {
        let is_shared = matches!(
            self.table,
            Table::FreeRuns | Table::FreeStanding | Table::ResaleOffers | Table::ShowsByKey | Table::ShowsByStart
        );
        is_shared && self.rows <= ROWS_MAX
    }
}

#[derive(Debug, Default)]
pub struct PageCache(HashMap<PageRequest, Page, RandomState>);

impl PageCache {
    pub fn get(&self, request: &PageRequest) -> Option<Page> {
        self.0.get(request).cloned()
    }

    pub fn insert(&mut self, request: PageRequest, page: Page) {
        if self.0.len() >= PAGES_MAX {
            self.clear();
        }
        self.0.insert(request, page);
    }

    pub fn clear(&mut self) {
        self.0.clear();
    }
}

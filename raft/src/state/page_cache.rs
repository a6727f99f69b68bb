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

/// The maximum number of pages, and of their rows together. The cached tables are indexes with short keys and empty rows.
const PAGES_MAX: usize = 1_024;
const ROWS_MAX: usize = 65_536;
/// The maximum number of rows in one page. It has room for the longest page of a list.
const PAGE_ROWS_MAX: usize = 128;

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
            Table::FreeRuns
                | Table::FreeStanding
                | Table::ResaleOffers
                | Table::ShowsByKey
                | Table::ShowsByStart
                | Table::TicketsAvailable
                | Table::TicketsByShow
        );
        is_shared && self.rows <= PAGE_ROWS_MAX
    }
}

#[derive(Debug, Default)]
pub struct PageCache {
    pages: HashMap<PageRequest, Page, RandomState>,
    rows: usize,
}

impl PageCache {
    pub fn get(&self, request: &PageRequest) -> Option<Page> {
        self.pages.get(request).cloned()
    }

    pub fn insert(&mut self, request: PageRequest, page: Page) {
        if self.pages.len() >= PAGES_MAX || self.rows + page.len() > ROWS_MAX {
            self.clear();
        }
        self.rows += page.len();
        self.pages.insert(request, page);
    }

    pub fn clear(&mut self) {
        self.pages.clear();
        self.rows = 0;
    }
}

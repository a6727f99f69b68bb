//! Pages of the engine's rows that were read since the last flush.
//!
//! During an on-sale, every buyer searches the same few indexes from the same keys, and an iterator of the engine costs
//! more than the rest of such a search. The engine changes only by a flush, and the layers above it hide those changes
//! until the flush is complete. So a page stays valid until then. Each order moves the start of the next search a little
//! further, so a page also serves the searches that begin within it.

use std::collections::BTreeMap;

use bytes::Bytes;
use holdfast_ledger::storage::tables::Table;

use crate::engine::Order;

/// The maximum number of pages, and of their rows together. The cached tables have short keys, and empty or short rows.
const PAGES_MAX: usize = 1_024;
const ROWS_MAX: usize = 65_536;
/// The maximum number of rows in one page. It has room for the longest page of a list.
const PAGE_ROWS_MAX: usize = 128;

pub type Page = Vec<(Bytes, Bytes)>;

/// A read of the engine.
#[derive(Debug)]
pub struct PageRequest {
    pub table: Table,
    pub from: Bytes,
    pub to: Option<Bytes>,
    pub order: Order,
    pub rows: usize,
}

impl PageRequest {
    fn range(&self) -> Range {
        (self.table as u8, self.order == Order::Ascending, self.to.clone(), self.from.clone())
    }

    /// Returns whether many buyers repeat this read.
    pub fn is_cached(&self) -> bool {
        let is_shared = matches!(
            self.table,
            Table::FreeRuns
                | Table::FreeStanding
                | Table::ResaleOffers
                | Table::ServiceKeys
                | Table::ShowsByKey
                | Table::ShowsByStart
                | Table::TicketsAvailable
                | Table::TicketsByShow
        );
        is_shared && self.rows <= PAGE_ROWS_MAX
    }
}

/// The table, whether the order is ascending, and the end and the start of a range.
type Range = (u8, bool, Option<Bytes>, Bytes);

/// Rows from the start of a range, and whether they are all of its rows.
pub type FirstRows = (Page, bool);

#[derive(Debug, Default)]
pub struct PageCache {
    pages: BTreeMap<Range, FirstRows>,
    rows: usize,
}

impl PageCache {
    /// Returns the first rows of a request. They may be fewer than it asks for, but are none only if there are none.
    pub fn get(&self, request: &PageRequest) -> Option<FirstRows> {
        let wanted = request.range();
        let ((table, ascends, to, from), (page, is_whole)) = self.pages.range(..=&wanted).next_back()?;
        if (*table, *ascends, to) != (wanted.0, wanted.1, &wanted.2) || !ascends && *from != request.from {
            return None;
        }
        let rest = &page[page.iter().take_while(|(key, _)| *key < request.from).count()..];
        let rows = &rest[..rest.len().min(request.rows)];
        (*is_whole || !rows.is_empty()).then(|| (rows.to_vec(), *is_whole && rows.len() == rest.len()))
    }

    pub fn insert(&mut self, request: &PageRequest, rows: FirstRows) {
        if self.pages.len() >= PAGES_MAX || self.rows + rows.0.len() > ROWS_MAX {
            self.clear();
        }
        self.rows += rows.0.len();
        self.pages.insert(request.range(), rows);
    }

    pub fn clear(&mut self) {
        self.pages.clear();
        self.rows = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_serves_every_search_that_begins_within_it() {
        let key = |key: u8| Bytes::from(vec![key]);
        let request =
            |from| PageRequest { table: Table::FreeRuns, from: key(from), to: None, order: Order::Ascending, rows: 2 };
        let page = |keys: &[u8]| keys.iter().map(|it| (key(*it), Bytes::new())).collect::<Page>();
        let mut cache = PageCache::default();
        cache.insert(&request(1), (page(&[2, 4]), false));
        cache.insert(&request(6), (page(&[7]), true));
        let found = [0, 3, 5, 8].map(|from| cache.get(&request(from)));
        assert_eq!(found, [None, Some((page(&[4]), false)), None, Some((page(&[]), true))]);
    }
}

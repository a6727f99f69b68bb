//! The stock of open shows. A small one is read for each round of visitors. A large one is cached, so that its page
//! costs the same at any size.

use std::sync::Arc;

use super::stock::Stock;
use crate::client::api::Api;
use crate::client::error::PageError;
use crate::ui::cache::KeyedCache;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// The most free tickets that are not cached: one response of the API.
const UNCACHED_MAX: u64 = 100;
/// Tickets that a stock has at most, the cheapest first.
const TICKETS_MAX: usize = 100_000;
/// Shows in the cache.
const SHOWS_MAX: usize = 32;

/// The large stocks by show id.
#[derive(Default)]
pub struct StockCache(KeyedCache<Stock, SHOWS_MAX>);

impl StockCache {
    /// Returns the stock of a show that has just been read.
    pub async fn get(&self, visit: &Visit, show: &Show) -> Result<Arc<Stock>, PageError> {
        let api = visit.public_api();
        let id = show.id.to_string();
        if u64::from(show.free) <= UNCACHED_MAX {
            return visit.shared(&id, read(api, &id)).await;
        }
        self.0.entry(&id).get(|_| read(api, &id)).await
    }

    /// Returns the cached stock of a show, if there is one.
    pub fn peek(&self, show: &str) -> Option<Arc<Stock>> {
        self.0.peek(show)
    }
}

async fn read(api: Api, show: &str) -> Result<Stock, PageError> {
    let path = format!("/api/shows/{show}/tickets");
    let mut is_cut = false;
    let tickets = api.rows(&path, &[], "", TICKETS_MAX).await?.noting(&mut is_cut);
    Ok(Stock::new(tickets, is_cut))
}

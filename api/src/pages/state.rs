//! The state that all handlers of pages share.

use std::sync::Arc;

use axum::Router;

use super::brand::Brand;
use super::cache::Cached;
use super::catalogue::Catalogue;
use super::derived::front::Front;
use super::loose::LooseTickets;
use super::my_tickets::today::NextShows;
use super::shows::plan_cache::PlanCache;
use super::shows::stock_cache::StockCache;
use crate::app::App;

/// The state of every page's handler: the API that it is a client of.
#[derive(Clone)]
pub struct Pages {
    /// All routes of the API, as a client outside would see them.
    pub api: Router,
    pub app: App,
    pub caches: Arc<Caches>,
}

/// What this node has read for all visitors.
#[derive(Default)]
pub struct Caches {
    /// The front page of a cluster without shows.
    pub front: Cached<Front>,
    pub brand: Cached<Brand>,
    pub catalogue: Cached<Catalogue>,
    pub plans: PlanCache,
    pub loose: Cached<LooseTickets>,
    pub stocks: StockCache,
    pub next_shows: NextShows,
}

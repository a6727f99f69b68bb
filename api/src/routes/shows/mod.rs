//! Shows: finding them, organising them, and buying from their stock. Requires cluster version 6.
//!
//! An organised show has categories and perhaps a seating plan. An open show is derived from the details of loose
//! tickets, and is only read here. A draft exists for its organiser alone: everybody else gets 404.

mod body;
mod categories;
mod changes;
mod details;
mod dry_run;
mod jobs;
mod list;
pub mod matching;
mod moved_seats;
mod offers;
mod orders;
mod picture;
mod plan;
mod productions;
mod resale;
mod seat_map;
mod seats;
mod sections;
mod tickets;
pub mod transcode;
mod venue_map;
mod view;
mod visibility;
mod waiting_list;

pub use details::{Detailed, show};
pub use visibility::{as_seen_by, visible, visible_ticket};

use crate::extract::declared::{ApiRoutes, Load, Need, routes};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(list::list), Need::SellOrRead, Load::Look)
        .route(routes!(details::create), Need::Sell, Load::Begin)
        .route(routes!(details::show), Need::SellOrRead, Load::Look)
        .route(routes!(details::revise), Need::Sell, Load::Exempt)
        .route(routes!(productions::delete_draft), Need::Sell, Load::Exempt)
        .route(routes!(productions::dates), Need::SellOrRead, Load::Exempt)
        .route(routes!(resale::resale_offers), Need::SellOrRead, Load::Look)
        .route(routes!(moved_seats::move_seats), Need::Sell, Load::Exempt)
        .route(routes!(details::publish), Need::Sell, Load::Exempt)
        .route(routes!(changes::cancel), Need::Sell, Load::Exempt)
        .route(routes!(changes::relocate), Need::Sell, Load::Exempt)
        .route(routes!(changes::send_message), Need::Sell, Load::Exempt)
        .route(routes!(jobs::list), Need::SellOrRead, Load::Exempt)
        .route(routes!(categories::create), Need::Sell, Load::Exempt)
        .route(routes!(categories::change), Need::Sell, Load::Exempt)
        .route(routes!(productions::delete_category), Need::Sell, Load::Exempt)
        .route(routes!(seat_map::list), Need::SellOrRead, Load::Look)
        .route(routes!(seats::add), Need::Sell, Load::Begin)
        .route(routes!(sections::list), Need::SellOrRead, Load::Look)
        .route(routes!(offers::list), Need::SellOrRead, Load::Look)
        .route(routes!(plan::import), Need::Sell, Load::Begin)
        .merge(venue_map::routes())
        .route(routes!(picture::put), Need::Sell, Load::Exempt)
        .route(routes!(picture::remove), Need::Sell, Load::Exempt)
        .route(routes!(picture::show), Need::SellOrRead, Load::Exempt)
        .route(routes!(tickets::list), Need::SellOrRead, Load::Look)
        .route(routes!(orders::place), Need::Buy, Load::Begin)
        .route(routes!(waiting_list::join), Need::Buy, Load::Begin)
        .route(routes!(waiting_list::leave), Need::Buy, Load::Exempt)
        .route(routes!(waiting_list::list), Need::Read, Load::Exempt)
}

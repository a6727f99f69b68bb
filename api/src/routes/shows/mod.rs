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

pub use details::show;
pub use visibility::{visible, visible_ticket};

use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(list::list, details::create))
        .routes(routes!(details::show, details::revise, productions::delete_draft))
        .routes(routes!(productions::dates))
        .routes(routes!(resale::resale_offers))
        .routes(routes!(details::publish))
        .routes(routes!(changes::cancel))
        .routes(routes!(changes::relocate))
        .routes(routes!(changes::send_message))
        .routes(routes!(jobs::list))
        .routes(routes!(categories::create))
        .routes(routes!(categories::change, productions::delete_category))
        .routes(routes!(seat_map::list, seats::add))
        .routes(routes!(sections::list))
        .routes(routes!(offers::list))
        .routes(routes!(plan::import))
        .merge(venue_map::routes())
        .routes(routes!(picture::put, picture::remove))
        .routes(routes!(picture::show))
        .routes(routes!(tickets::list))
        .routes(routes!(orders::place))
        .routes(routes!(waiting_list::join, waiting_list::leave))
        .routes(routes!(waiting_list::list))
}

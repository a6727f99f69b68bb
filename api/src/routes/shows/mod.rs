//! Shows: finding them, organising them, and buying from their stock. Since version 6 of the cluster.
//!
//! An organised show has categories and perhaps a seating plan. An open show is derived from the details of loose
//! tickets, and is only read here. A draft exists for its organiser alone: everybody else gets 404.

mod body;
mod categories;
mod details;
mod list;
mod matching;
mod orders;
mod picture;
mod plan;
mod seat_map;
mod seats;
mod tickets;
mod transcode;
mod view;
mod visibility;
mod waiting_list;

use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(list::list, details::create))
        .routes(routes!(details::show, details::revise))
        .routes(routes!(details::publish))
        .routes(routes!(categories::create))
        .routes(routes!(categories::change))
        .routes(routes!(seat_map::list, seats::add))
        .routes(routes!(plan::import))
        .routes(routes!(picture::put, picture::remove))
        .routes(routes!(picture::show))
        .routes(routes!(tickets::list))
        .routes(routes!(orders::place))
        .routes(routes!(waiting_list::join, waiting_list::leave))
        .routes(routes!(waiting_list::list))
}

//! The door of a show: its gates, their scans, and the lists that staff read. Requires cluster version 6.
//!
//! A door covers one seller's tickets of one show. That seller uses it with their session, and staff with the token of
//! a gate, which allows nothing else.

pub mod entry_window;
mod gates;
mod lists;
mod offline;
mod scans;
pub mod staff;
mod view;

pub use lists::named_order;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(gates::list), Need::Sell, Load::Exempt)
        .route(routes!(gates::create), Need::Sell, Load::Exempt)
        .route(routes!(gates::revoke), Need::Sell, Load::Exempt)
        .route(routes!(lists::door), Need::SellOrRead, Load::Exempt)
        .route(routes!(lists::door_list), Need::Sell, Load::Exempt)
        .route(routes!(lists::guests), Need::Sell, Load::Exempt)
        .route(routes!(scans::scan), Need::Sell, Load::Exempt)
        .route(routes!(scans::undo), Need::Sell, Load::Exempt)
        .route(routes!(offline::upload), Need::Sell, Load::Exempt)
        .route(routes!(offline::conflicts), Need::Sell, Load::Exempt)
}

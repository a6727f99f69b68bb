//! The door of a show: its gates, their scans, and the lists that staff read.
//!
//! A door covers one seller's tickets of one show. That seller uses it with their session, and staff with the token of
//! a gate, which allows nothing else.

mod barcodes;
pub mod entry_window;
mod gates;
mod lists;
mod masking;
mod offline;
mod scans;
pub mod staff;
mod view;

pub use lists::named_order;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::wire::error::code_groups::GATES;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(gates::list), Need::Sell, Load::Exempt)
        .long_pages()
        .route(routes!(gates::create), Need::Sell, Load::Exempt)
        .errors(&["gate_not_found too_many_gates"])
        .route(routes!(gates::revoke), Need::Sell, Load::Exempt)
        .errors(&["gate_not_found"])
        .route(routes!(gates::replace), Need::Sell, Load::Exempt)
        .errors(&["too_many_gates", GATES])
        .route(routes!(gates::coming), Need::Sell, Load::Exempt)
        .long_pages()
        .route(routes!(lists::door), Need::SellOrRead, Load::Exempt)
        .errors(&[GATES])
        .route(routes!(lists::door_list), Need::Sell, Load::Exempt)
        .long_pages()
        .errors(&[GATES])
        .route(routes!(lists::guests), Need::Sell, Load::Exempt)
        .long_pages()
        .errors(&[GATES])
        .route(routes!(scans::scan), Need::Sell, Load::Exempt)
        .errors(&[GATES])
        .route(routes!(scans::undo), Need::Sell, Load::Exempt)
        .errors(&["not_admitted other_show ticket_not_found too_many_undos", GATES])
        .route(routes!(offline::upload), Need::Sell, Load::Exempt)
        .errors(&[GATES])
        .route(routes!(offline::conflicts), Need::Sell, Load::Exempt)
        .errors(&[GATES])
}

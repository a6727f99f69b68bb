//! The waiting room of an organised show. Since version 6 of the cluster.
//!
//! A visitor gets a token, polls the status document until the frontier has passed their rank, and exchanges the token
//! for a pass. Only that last step is a log entry.

mod entering;
mod manage;
mod record;
mod status;
mod tokens;
mod turn;

pub use status::{RoomReading, RoomView};
pub use tokens::{cookie, cookie_name};

use crate::extract::declared::{ApiRoutes, Load, Need, routes};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(status::show), Need::SellOrRead, Load::Exempt)
        .route(routes!(manage::put), Need::Sell, Load::Exempt)
        .route(routes!(manage::close), Need::Sell, Load::Exempt)
        .route(routes!(tokens::issue), Need::Buy, Load::Begin)
        .route(routes!(turn::show), Need::Read, Load::Exempt)
        .route(routes!(entering::enter), Need::Buy, Load::Begin)
        .route(routes!(entering::own_pass), Need::Read, Load::Exempt)
        .route(routes!(record::show), Need::SellOrRead, Load::Look)
        .route(routes!(record::advances), Need::SellOrRead, Load::Look)
        .route(routes!(record::passes), Need::SellOrRead, Load::Look)
}

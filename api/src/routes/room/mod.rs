//! The waiting room of an organised show.
//!
//! A visitor gets a token, polls the status document until the frontier has passed their rank, and exchanges the token
//! for a pass. Only that last step is a log entry.

mod entering;
mod manage;
mod record;
mod status;
mod tokens;
mod turn;

pub use status::RoomReading;
pub use tokens::{cookie, cookie_name};

use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::wire::error::code_groups::JOINING;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(status::show), Need::SellOrRead, Load::Exempt)
        .errors(&["room_not_found"])
        .route(routes!(manage::put), Need::Sell, Load::Exempt)
        .errors(&["room_not_found show_cancelled"])
        .route(routes!(manage::close), Need::Sell, Load::Exempt)
        .errors(&["room_not_found"])
        .route(routes!(tokens::issue), Need::Buy, Load::Begin)
        .errors(&[JOINING])
        .route(routes!(turn::show), Need::Read, Load::Exempt)
        .errors(&["room_not_found"])
        .route(routes!(entering::enter), Need::Buy, Load::Begin)
        .errors(&["foreign_token invalid_token not_your_turn own_ticket rank_used room_full sale_not_started"])
        .errors(&["seller_banned turn_missed", JOINING])
        .route(routes!(entering::own_pass), Need::Read, Load::Exempt)
        .errors(&["pass_not_found room_not_found"])
        .route(routes!(record::show), Need::SellOrRead, Load::Look)
        .errors(&["room_not_found"])
        .route(routes!(record::advances), Need::SellOrRead, Load::Look)
        .errors(&["room_not_found"])
        .route(routes!(record::passes), Need::SellOrRead, Load::Look)
        .errors(&["room_not_found"])
}

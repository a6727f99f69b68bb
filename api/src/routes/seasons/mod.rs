//! Seasons: dates of one organiser whose seats are sold together.

mod access;
mod body;
mod changes;
mod holders;
pub mod in_orders;
mod map;
mod orders;
mod submission;
mod view;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::wire::error::code_groups::LOCKS;

const CHANGES: &str = "renewable_seats_taken show_not_found too_many_seasons too_many_taken";
const SEATS: &str = "all_held category_not_found price_not_available season_not_found season_over season_total_changed \
    seat_not_in_season seat_renewable slot_closed sold_out ticket_not_found ticket_reserved ticket_sold";
const ONLINE: &str = "season_room_active ticket_withdrawn";
const RENEWING: &str = "not_renewable renewal_over";

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(view::list_seasons), Need::SellOrRead, Load::Look)
        .route(routes!(view::season), Need::SellOrRead, Load::Look)
        .route(routes!(changes::create_season), Need::Sell, Load::Exempt)
        .errors(&[CHANGES])
        .route(routes!(changes::change_season), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&[CHANGES, "concurrent_change renewal_over season_in_use"])
        .route(routes!(changes::delete_season), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["season_in_use"])
        .route(routes!(map::season_seats), Need::SellOrRead, Load::Look)
        .errors(&["season_over"])
        .route(routes!(map::season_sections), Need::SellOrRead, Load::Look)
        .errors(&["season_over"])
        .route(routes!(orders::order_season), Need::Buy, Load::Begin)
        .errors(&[SEATS, ONLINE, LOCKS, "renewals_only"])
        .route(routes!(orders::issue_season), Need::Sell, Load::Exempt)
        .errors(&[SEATS, RENEWING, "outbox_full sale_ended sale_suspended seller_banned show_not_published"])
        .errors(&["too_many_tickets"])
        .route(routes!(orders::renewals), Need::SellOrRead, Load::Exempt)
        .route(routes!(orders::renew), Need::Buy, Load::Begin)
        .errors(&[SEATS, ONLINE, LOCKS, RENEWING])
        .route(routes!(orders::replace_card), Need::BuyOrSell, Load::Exempt)
        .takes_if_match()
        .errors(&["order_refunded too_many_cards"])
        .route(routes!(holders::holders), Need::SellOrRead, Load::Exempt)
        .route(routes!(holders::message_holders), Need::Sell, Load::Exempt)
        .errors(&["renewal_over season_over show_not_published too_many_messages"])
}

//! Shows: finding them, organising them, and buying from their stock.
//!
//! An organised show has categories and perhaps a seating plan. An open show is derived from the details of loose
//! tickets, and gets only its pictures here. A draft exists for its organiser alone: everybody else gets 404.

mod body;
mod cancel_preview;
mod categories;
pub mod changes;
pub mod days;
mod details;
mod dry_run;
pub mod jobs;
mod list;
mod matching;
mod moved_seats;
pub mod offers;
pub mod orders;
mod own_productions;
mod picture;
pub mod plan;
mod productions;
pub mod questions;
mod resale;
pub mod seat_map;
mod seats;
pub mod sections;
mod similar;
mod slots;
mod tickets;
pub mod transcode;
mod venue_map;
pub mod view;
pub mod visibility;
mod waiting_list;

pub use details::{Detailed, revised, show};
pub use view::{StockedShow, show_view};
pub use visibility::{as_seen_by, visible, visible_ticket};

use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::wire::error::code_groups::{ALL_DATES, LOCKS, PASSES, PRICES, PRODUCTIONS};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(list::list), Need::SellOrRead, Load::Look)
        .errors(&["shows_not_ready"])
        .route(routes!(own_productions::list), Need::SellOrRead, Load::Look)
        .errors(&["shows_not_ready"])
        .route(routes!(similar::similar_shows), Need::SellOrRead, Load::Look)
        .route(routes!(details::create), Need::Sell, Load::Begin)
        .errors(&["bank_transfers_not_permitted organiser_not_approved show_exists too_many_shows", PRODUCTIONS])
        .route(routes!(details::show), Need::SellOrRead, Load::Look)
        .route(routes!(details::revise), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["concurrent_change currency_differs show_cancelled show_exists too_many_moves too_many_names"])
        .errors(&["bank_transfers_not_permitted capacity_too_low too_many_questions too_many_standing_categories"])
        .errors(&[ALL_DATES, PRODUCTIONS])
        .route(routes!(productions::delete_draft), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["category_in_use date_in_season show_not_draft"])
        .route(routes!(productions::dates), Need::SellOrRead, Load::Exempt)
        .long_pages()
        .route(routes!(resale::resale_offers), Need::SellOrRead, Load::Look)
        .route(routes!(moved_seats::move_seats), Need::Sell, Load::Exempt)
        .errors(&["category_not_found show_cancelled"])
        .route(routes!(details::publish), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["show_cancelled show_exists"])
        .route(routes!(cancel_preview::preview), Need::Sell, Load::Exempt)
        .errors(&["show_cancelled show_not_published shows_not_ready"])
        .route(routes!(changes::cancel), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["not_as_expected show_cancelled show_not_published shows_not_ready"])
        .route(routes!(changes::relocate), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["concurrent_change show_cancelled show_exists show_not_published too_many_moves"])
        .route(routes!(changes::send_message), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["show_cancelled show_not_published too_many_messages"])
        .route(routes!(jobs::list), Need::SellOrRead, Load::Exempt)
        .route(routes!(categories::create), Need::Sell, Load::Exempt)
        .errors(&["category_exists limit_too_low show_cancelled too_many_categories", ALL_DATES, PRICES])
        .errors(&["too_many_standing_categories"])
        .route(routes!(categories::change), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["capacity_too_low category_exists category_not_found limit_too_low show_cancelled"])
        .errors(&["category_in_use too_many_standing_categories", ALL_DATES, PRICES])
        .route(routes!(productions::delete_category), Need::Sell, Load::Exempt)
        .errors(&["category_in_use category_not_found show_cancelled too_many_categories", ALL_DATES])
        .route(routes!(seat_map::list), Need::SellOrRead, Load::Look)
        .route(routes!(seats::add), Need::Sell, Load::Begin)
        .errors(&["seat_taken show_cancelled too_many_listings too_many_seats too_many_sections"])
        .route(routes!(sections::list), Need::SellOrRead, Load::Look)
        .route(routes!(offers::list), Need::SellOrRead, Load::Look)
        .route(routes!(plan::import), Need::Sell, Load::Begin)
        .errors(&["category_exists outside_plan seat_taken seat_twice segment_too_long show_cancelled"])
        .errors(&["too_many_categories too_many_listings too_many_seats too_many_sections unknown_category", PRICES])
        .errors(&["too_many_standing_categories"])
        .merge(venue_map::routes())
        .route(routes!(picture::put), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["too_many_dates"])
        .route(routes!(picture::remove), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["too_many_dates"])
        .route(routes!(picture::show), Need::SellOrRead, Load::Exempt)
        .errors(&["file_not_found"])
        .route(routes!(tickets::list), Need::SellOrRead, Load::Look)
        .long_pages()
        .route(routes!(orders::place), Need::Buy, Load::Begin)
        .errors(&["above_max_price all_held category_not_found no_adjacent_seats price_not_available sold_out"])
        .errors(&["managed_by_show price_changed ticket_not_found ticket_reserved ticket_reserved_by_you ticket_sold"])
        .errors(&["currencies_differ price_too_small resale_forbidden ticket_withdrawn", LOCKS, PASSES])
        .errors(&["incomplete_set show_merged slot_closed split_not_allowed"])
        .route(routes!(waiting_list::join), Need::Buy, Load::Begin)
        .errors(&["no_adjacent_seats slot_closed"])
        .errors(&["add_on_limit buyer_limit cooling_down own_ticket price_not_available sale_ended sale_not_started"])
        .errors(&["seller_banned show_cancelled show_not_published stock_available too_many_locks_from_address"])
        .errors(&["ticket_required too_many_places too_many_tickets verified_account_required", PASSES])
        .route(routes!(waiting_list::leave), Need::Buy, Load::Exempt)
        .route(routes!(waiting_list::list), Need::Read, Load::Exempt)
}

//! The box office of an organised show: issuing tickets, its totals, and the show's orders. For the organiser's staff.
//! Requires cluster version 7.

mod actions;
mod buyer_name;
mod exchange;
mod issue;
mod orders;
mod totals;
mod view;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(issue::issue_tickets), Need::Sell, Load::Exempt)
        .route(routes!(totals::box_office_totals), Need::Sell, Load::Exempt)
        .route(routes!(orders::show_orders), Need::Sell, Load::Exempt)
        .route(routes!(orders::show_order), Need::Sell, Load::Exempt)
        .route(routes!(orders::issued_tickets), Need::Sell, Load::Exempt)
        .route(routes!(actions::refund_show_order), Need::Sell, Load::Exempt)
        .route(routes!(exchange::exchange_tickets), Need::Sell, Load::Exempt)
        .route(routes!(actions::record_repaid), Need::Sell, Load::Exempt)
        .route(routes!(actions::record_unpaid), Need::Sell, Load::Exempt)
        .route(routes!(actions::withdraw_repayments), Need::Sell, Load::Exempt)
        .route(routes!(actions::relist_refunded), Need::Sell, Load::Exempt)
        .route(routes!(actions::correct_buyer_email), Need::Sell, Load::Exempt)
        .route(routes!(actions::resend_order), Need::Sell, Load::Exempt)
        .route(routes!(buyer_name::set_buyer_name), Need::Buy, Load::Exempt)
}

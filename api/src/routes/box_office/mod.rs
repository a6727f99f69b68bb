//! The box office of an organised show: issuing tickets, its totals, and the show's orders. For the organiser's staff.
//! Requires cluster version 7.

mod actions;
mod buyer_name;
mod issue;
mod orders;
mod totals;
mod view;

use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(issue::issue_tickets))
        .routes(routes!(totals::box_office_totals))
        .routes(routes!(orders::show_orders))
        .routes(routes!(orders::show_order))
        .routes(routes!(orders::issued_tickets))
        .routes(routes!(actions::refund_show_order))
        .routes(routes!(actions::record_repaid))
        .routes(routes!(actions::record_unpaid))
        .routes(routes!(actions::withdraw_repayments))
        .routes(routes!(actions::relist_refunded))
        .routes(routes!(actions::correct_buyer_email))
        .routes(routes!(actions::resend_order))
        .routes(routes!(buyer_name::set_buyer_name))
}

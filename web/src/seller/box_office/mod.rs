//! The box office of a show: the counter, its totals, and the show's orders. The API decides who may use each page.

mod choice;
mod counter;
mod order;
mod orders;
mod seats;
mod totals;

use axum::Router;
use axum::routing::{get, post};

use crate::client::error::PageError;
use crate::ui::state::Pages;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

pub fn routes() -> Router<Pages> {
    Router::new()
        .route("/sell/shows/{id}/box-office", get(counter::show))
        .route("/sell/shows/{id}/box-office/issue", post(counter::issue))
        .route("/sell/shows/{id}/box-office/admit", post(counter::admit))
        .route("/sell/shows/{id}/box-office/totals", get(totals::show))
        .route("/sell/shows/{id}/orders", get(orders::show))
        .route("/sell/shows/{id}/orders/{order}", get(order::show))
        .route("/sell/shows/{id}/orders/{order}/tickets.pdf", get(order::pdf))
        .route("/sell/shows/{id}/orders/{order}/refund", post(order::refund_tickets))
        .route("/sell/shows/{id}/orders/{order}/refund-amount", post(order::refund_amount))
        .route("/sell/shows/{id}/orders/{order}/relist", post(order::relist))
        .route("/sell/shows/{id}/orders/{order}/repaid", post(order::record_repaid))
        .route("/sell/shows/{id}/orders/{order}/unpaid", post(order::record_unpaid))
        .route("/sell/shows/{id}/orders/{order}/withdraw-refunds", post(order::withdraw_refunds))
        .route("/sell/shows/{id}/orders/{order}/email", post(order::correct_email))
        .route("/sell/shows/{id}/orders/{order}/resend", post(order::resend))
}

async fn read_show(visit: &Visit, id: &str) -> Result<Show, PageError> {
    visit.signed_in()?;
    Ok(Show::read(&visit.api, id).await?.0)
}

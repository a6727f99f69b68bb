//! The forms that staff have for a season order: a new card, and the refund of a seat's coming dates.

use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::id::TicketId;
use holdfast_model::seasons::SeasonView;
use serde_json::json;

use super::order_forms::read;
use super::order_path::{FOR_STAFF, OrderPath};
use crate::client::error::PageError;
use crate::shop::seasons::cards;
use crate::ui::form::Form;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::Order;
use crate::ui::visit::Visit;

pub fn routes() -> PageRoutes {
    PageRoutes::default().form(FOR_STAFF, "/card", Load::Exempt, replace_card).form(
        FOR_STAFF,
        "/refund-season",
        Load::Exempt,
        refund_coming,
    )
}

async fn replace_card(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let done = cards::draw(&visit, &at.order, &form).await;
    at.respond(&visit, &form, done.map(|()| "card")).await
}

/// Puts the refunded seats on sale again, date by date.
async fn relist(visit: &Visit, order: &Order, tickets: &[TicketId]) -> Result<(), PageError> {
    let Some(season) = &order.season else { return Ok(()) };
    let season: SeasonView = visit.api.get(format!("/api/seasons/{}", season.id)).uncounted().json().await?;
    for date in season.dates.iter().filter(|date| date.coming) {
        let path = format!("/api/shows/{}/orders/{}", date.show_id, order.id);
        let part: Order = match visit.api.get(&path).uncounted().json().await {
            // An exchange has taken the order away from this date.
            Err(error) if error.status.is_client_error() && !error.is_transient() => continue,
            part => part?,
        };
        let seats =
            Vec::from_iter(part.tickets.iter().filter(|it| it.off_sale && tickets.contains(&it.id)).map(|it| it.id));
        if !seats.is_empty() {
            visit.api.post(format!("{path}/relist"), json!({ "ticketIds": seats })).uncounted().send().await?;
        }
    }
    Ok(())
}

/// Refunds the lines that the form has shown for one seat, and returns what was done.
async fn refund(visit: &Visit, at: &OrderPath, form: &Form) -> Result<&'static str, PageError> {
    let order = read(visit, at).await?;
    let tickets: Vec<TicketId> = form.get("tickets").split_whitespace().filter_map(|id| id.parse().ok()).collect();
    let body = json!({ "ticketIds": tickets, "expected": { "amount": form.get("amount"), "ticketIds": tickets } });
    visit.api.post(format!("/api/sales/orders/{}/refund", order.id), body).once(form.get("key")).send().await?;
    let is_relisted = !form.get("relist").is_empty() && relist(visit, &order, &tickets).await.is_ok();
    Ok(if is_relisted { "season-relisted" } else { "season-refunded" })
}

async fn refund_coming(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let done = refund(&visit, &at, &form).await;
    at.respond(&visit, &form, done).await
}

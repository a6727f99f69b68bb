//! What the page of a paid season order shows in place of its lines: a card for each seat, and the dates.

use axum::extract::Path;
use axum::response::Response;
use holdfast_language::t;
use holdfast_ledger::id::ShowId;
use holdfast_model::season_wording::by_card;
use holdfast_model::seasons::CardView;
use holdfast_model::times::VenueTime;
use holdfast_printing::Code;
use serde_json::json;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::orders::settled;
use crate::ui::form::Form;
use crate::ui::held::Held;
use crate::ui::views::{Line, Order};
use crate::ui::visit::Visit;

pub struct ShownCard<'a> {
    pub card: &'a CardView,
    /// The first ticket that it opens.
    pub ticket: &'a Held,
    /// Its code as SVG.
    pub code: String,
}

pub struct ShownDate {
    pub name: String,
    pub starts: VenueTime,
    /// The page of its tickets, while the buyer has one.
    pub page: Option<String>,
    /// What has become of the tickets that the cards no longer open. Each names its seat, unless it is for all.
    pub notes: Vec<String>,
}

/// Returns the cards that open one of the buyer's tickets.
pub fn cards(bought: &[Held]) -> Vec<ShownCard<'_>> {
    let groups = by_card(bought, |ticket| ticket.card.as_ref()).into_iter();
    let shown = groups.filter_map(|tickets| {
        let (ticket, card) = (tickets[0], tickets[0].card.as_ref()?);
        Some(ShownCard { card, ticket, code: Code::new(&card.number).ok()?.svg() })
    });
    shown.collect()
}

/// Returns the dates of an order, the earliest first.
pub fn dates(order: &Order, bought: &[Held]) -> Vec<ShownDate> {
    let mut lines: Vec<&Line> = order.tickets.iter().collect();
    lines.sort_by_key(|line| (line.seat.starts_ms(), line.seat.show_id));
    let note = |line: &&Line| match bought.iter().find(|held| held.ticket_id == line.id) {
        _ if line.show_cancelled => Some(t!("cancelled")),
        _ if line.custody.is_some() => line.passed_on(),
        _ if line.refund.is_some() => Some(t!("refunded")),
        Some(held) if held.card.is_none() => Some(t!("season-ticket-has-own-code")),
        _ => None,
    };
    let page = |show: Option<ShowId>| bought.iter().find(|held| held.seat.show_id == show).map(Held::page);
    let date = |lines: &[&Line]| {
        let seat = &lines[0].seat;
        let named = |line: &&Line| Some(format!("{}: {}", line.short_name(), note(line)?));
        let notes = match note(&lines[0]) {
            Some(first) if lines.iter().all(|line| note(line) == Some(first)) => vec![first.into()],
            _ => lines.iter().filter_map(named).collect(),
        };
        let name = seat.event_name.as_deref().unwrap_or_default().into();
        Some(ShownDate { name, starts: seat.starts()?, page: page(seat.show_id), notes })
    };
    lines.chunk_by(|one, other| one.seat.show_id == other.seat.show_id).filter_map(date).collect()
}

/// `POST /orders/{id}/card`: replaces the card of one seat.
pub async fn replace(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    settled(&visit, &id, draw(&visit, &id, &form).await.map(|()| "card")).await
}

/// Draws a new card for the seat that a form names.
pub async fn draw(visit: &Visit, order: &str, form: &Form) -> Result<(), PageError> {
    let path = format!("/api/orders/{}/cards", encoded(order));
    let body = json!({ "seat": form.get("place").parse::<u32>().ok() });
    visit.api.post(path, body).once(form.get("key")).send().await.map(drop)
}

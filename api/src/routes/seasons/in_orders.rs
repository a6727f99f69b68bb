//! What the requests and responses of other routes say of seasons.

use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Order, OrderStatus, SeatLabels};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::limits::PAGE_SCAN_MAX;
use holdfast_ledger::query::{self, HeldTicket};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::labels::seat_label;
use holdfast_model::orders::LineView;
use holdfast_model::seasons::{CardView, OrderSeasonView, OrderSeatView, RenewalSeatView, RenewalState, RenewalView};

use crate::app::Ledger;
use crate::wire::fields::{self, FieldErrors, Raw};

/// Reads the member `overrideRenewals`. An empty list is none.
pub fn read_overrides(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<Vec<TicketId>> {
    let read = |raw| fields::ids(raw, PAGE_SCAN_MAX);
    errors.optional(raw, read, "overrideRenewals", "Must be at most 2,000 ids of seats").filter(|ids| !ids.is_empty())
}

/// Returns the section, the row and the label of a seat, as far as it has them.
pub(super) fn parts(labels: Option<SeatLabels>) -> [Option<String>; 3] {
    labels.unwrap_or_default().map(|text| Some(text).filter(|text| !text.is_empty()))
}

fn place(labels: Option<SeatLabels>) -> String {
    let [section, row, seat] = parts(labels);
    seat_label(section.as_deref(), row.as_deref(), seat.as_deref())
}

/// `lines` are the views of all the order's lines.
pub fn order_season(order: &Order, lines: &[LineView], now_ms: u64) -> Option<OrderSeasonView> {
    let season = order.season()?;
    let price = |minor| Price::new(minor, order.currency);
    let is_coming = |at: &usize| {
        let line = &lines[*at];
        order.status == OrderStatus::Complete
            && line.refund.is_none()
            && !line.show_cancelled
            && Some(now_ms) < line.seat.starts_ms()
    };
    let left_minor = |at: usize| lines[at].refundable.unwrap_or(lines[at].price).minor(order.currency);
    let seats = season.seats.iter().enumerate().map(|(at, seat)| OrderSeatView {
        number: at as u32 + 1,
        category: order.terms[at].category.clone().unwrap_or_default(),
        price_name: seat.price_name.clone(),
        place: place(seat.labels.clone()),
        price: price(season.lines_of(at).map(|line| order.lines[line].price_minor).sum()),
        ticket_ids: season.lines_of(at).map(|line| lines[line].id).collect(),
        coming: season.lines_of(at).filter(is_coming).map(|line| lines[line].id).collect(),
        refundable: price(season.lines_of(at).filter(is_coming).filter_map(left_minor).sum()),
        given_up: seat.is_given_up,
    });
    let dates = season.dates.len() as u32;
    Some(OrderSeasonView { id: season.id, name: season.name.clone(), dates, seats: seats.collect() })
}

pub fn card_view(held: &HeldTicket) -> Option<CardView> {
    let card = held.card.as_ref().filter(|_| held.no_code().is_none())?;
    let (season_name, number) = (card.season_name.clone(), card.card.text());
    Some(CardView { season_id: card.season, season_name, seat: card.seat as u32 + 1, number })
}

pub fn read_renewals(state: &Ledger, order: (OrderId, &Order), now_ms: u64) -> Result<Vec<RenewalView>, StoreError> {
    let views = query::renewals(state, order, now_ms)?.into_iter().map(|renewal| {
        let seats = renewal.seats.into_iter().map(|(seat, ticket_id, category_id)| RenewalSeatView {
            place: place(seat.labels),
            category: seat.category,
            price_name: seat.price_name,
            ticket_id: ticket_id.filter(|_| !renewal.taken.contains(&seat.position)),
            category_id: category_id.filter(|_| !renewal.taken.contains(&seat.position)),
            renewal: RenewalState { renewed_by: seat.renewed_by, taken: renewal.taken.contains(&seat.position) },
        });
        let until = rfc3339(renewal.until_ms);
        RenewalView { season_id: renewal.season, name: renewal.name, until, seats: seats.collect() }
    });
    Ok(views.collect())
}

//! Builds the representations of days.

use holdfast_ledger::entities::{DaySpan, Days, Sale, Show, Ticket};
use holdfast_model::days::{DayView, DaysView};

use crate::routes::door::entry_window::zone_of;

const DAY_MS: i64 = 24 * 60 * 60 * 1_000;

/// Returns the day with the same number, if its show starts at `to_ms` instead of `from_ms`.
fn moved(span: DaySpan, from_ms: u64, to_ms: u64) -> DaySpan {
    let day = |ms: u64| (ms as i64 - span.date_ms as i64).div_euclid(DAY_MS);
    // The only day of a show begins with its start, and any other in the morning.
    let shift_ms =
        if span.date_ms == from_ms { to_ms as i64 - from_ms as i64 } else { (day(to_ms) - day(from_ms)) * DAY_MS };
    let shifted = |ms: u64| ms.saturating_add_signed(shift_ms);
    let date_ms = shifted(span.date_ms);
    DaySpan { date_ms, starts_ms: date_ms.max(to_ms), ends_ms: span.ends_ms.map(shifted), ..span }
}

/// Returns these days of a show.
pub fn day_views(show: &Show, days: Option<Days>) -> Vec<DayView> {
    days.map_or(Vec::new(), |days| DayView::of_spans(&show.day_spans(days), || zone_of(&show.details)))
}

/// Returns the days of a show that has several.
pub fn all_day_views(show: &Show) -> Vec<DayView> {
    day_views(show, (show.day_count() > 1).then_some(Days::ALL))
}

/// Returns the days of a ticket for the start that its sale names, so a later move changes no receipt.
pub fn days_of_sale(ticket: Option<Ticket>, sale: &Sale) -> DaysView {
    let Some(mut ticket) = ticket else { return DaysView::default() };
    if let Some((then_ms, now_ms)) = sale.details.starts_ms.zip(ticket.details.starts_ms) {
        ticket.day_spans.iter_mut().for_each(|span| *span = moved(*span, now_ms, then_ms));
    }
    // A sale does not record the time of a slot, which can change. So it has the day, and the slot's name in its title.
    if let Some(starts_ms) = ticket.slot.take().and(sale.details.starts_ms) {
        ticket.day_spans = vec![DaySpan { number: 1, date_ms: starts_ms, starts_ms, ends_ms: None }];
    }
    DaysView::of(&ticket)
}

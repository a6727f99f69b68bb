//! Builds the representations of days.

use holdfast_events::wire::time::rfc3339;
use holdfast_intake::moment::Zone;
use holdfast_ledger::entities::{DaySpan, Days, Sale, Show, Ticket};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;

use crate::app::Ledger;
use crate::model::days::{DayView, DaysView};
use crate::routes::door::entry_window::zone_of;

const DAY_MS: i64 = 24 * 60 * 60 * 1_000;

fn views(spans: &[DaySpan], zone: impl Fn() -> Zone) -> Vec<DayView> {
    let view = |span: &DaySpan| DayView {
        number: span.number,
        date: zone().field(span.date_ms).and_then(|time| Some(time.split_once('T')?.0.into())).unwrap_or_default(),
        starts_at: rfc3339(span.starts_ms),
        ends_at: span.ends_ms.map(rfc3339),
    };
    spans.iter().map(view).collect()
}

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

impl DayView {
    /// Returns these days of a show.
    pub fn of(show: &Show, days: Option<Days>) -> Vec<DayView> {
        days.map_or(Vec::new(), |days| views(&show.day_spans(days), || zone_of(&show.details)))
    }

    /// Returns the days of a show that has several.
    pub fn all(show: &Show) -> Vec<DayView> {
        DayView::of(show, (show.day_count() > 1).then_some(Days::ALL))
    }
}

impl DaysView {
    /// Returns the days of a ticket for the start that its sale names, so a later move changes no receipt.
    pub fn of_sale(state: &Ledger, ticket: TicketId, sale: &Sale) -> Result<DaysView, StoreError> {
        let Some(mut ticket) = query::ticket(state, ticket)? else { return Ok(DaysView::default()) };
        if let Some((then_ms, now_ms)) = sale.details.starts_ms.zip(ticket.details.starts_ms) {
            ticket.day_spans.iter_mut().for_each(|span| *span = moved(*span, now_ms, then_ms));
        }
        Ok(DaysView::of(&ticket))
    }

    pub fn of(ticket: &Ticket) -> DaysView {
        let zone = || ticket.timing.zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc);
        DaysView {
            days: ticket.tagged.days.map(|days| days.numbers().collect()),
            day_times: views(&ticket.day_spans, zone),
        }
    }
}

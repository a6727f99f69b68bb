//! Builds the representations of days.

use holdfast_events::wire::time::rfc3339;
use holdfast_intake::moment::Zone;
use holdfast_ledger::entities::{DaySpan, Days, Show, Ticket};

use crate::model::days::{DayView, DaysView};
use crate::routes::door::entry_window::zone_of;

fn views(spans: &[DaySpan], zone: impl Fn() -> Zone) -> Vec<DayView> {
    let view = |span: &DaySpan| DayView {
        number: span.number,
        date: zone().field(span.date_ms).and_then(|time| Some(time.split_once('T')?.0.into())).unwrap_or_default(),
        starts_at: rfc3339(span.starts_ms),
        ends_at: span.ends_ms.map(rfc3339),
    };
    spans.iter().map(view).collect()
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
    pub fn of(ticket: &Ticket) -> DaysView {
        let zone = || ticket.timing.zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc);
        DaysView {
            days: ticket.tagged.days.map(|days| days.numbers().collect()),
            day_times: views(&ticket.day_spans, zone),
        }
    }
}

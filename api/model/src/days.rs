//! The days of a show, and those on which a ticket admits.

use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_intake::moment::Zone;
use holdfast_ledger::entities::{DaySpan, Ticket};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::display;
use crate::entry::{EntryView, without_clock};
use crate::times::ms;

/// One day of a show. A new day begins at 05:00 at the venue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Day)]
#[serde(rename_all = "camelCase")]
pub struct DayView {
    /// The day on which the show starts is 1.
    pub number: u32,
    /// Its date at the venue, such as `2031-07-05`.
    pub date: String,
    pub starts_at: Rfc3339,
    /// Absent if the show has no end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<Rfc3339>,
}

impl DayView {
    pub fn of_spans(spans: &[DaySpan], zone: impl Fn() -> Zone) -> Vec<DayView> {
        let view = |span: &DaySpan| DayView {
            number: span.number,
            date: zone().field(span.date_ms).and_then(|time| Some(time.split_once('T')?.0.into())).unwrap_or_default(),
            starts_at: rfc3339(span.starts_ms),
            ends_at: span.ends_ms.map(rfc3339),
        };
        spans.iter().map(view).collect()
    }
}

/// The days on which a ticket admits.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Days)]
#[serde(rename_all = "camelCase")]
pub struct DaysView {
    /// The numbers of the show's days on which it admits. Absent for all days, and empty for an add-on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub days: Option<Vec<u32>>,
    /// The dates and times of those days.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub day_times: Vec<DayView>,
    /// Present if it admits at one time of the day.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub entry: Option<EntryView>,
}

impl DaysView {
    pub fn of(ticket: &Ticket) -> DaysView {
        let zone = || ticket.timing.zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc);
        DaysView {
            days: ticket.tagged.days.map(|days| days.numbers().collect()),
            day_times: DayView::of_spans(&ticket.day_spans, zone),
            entry: ticket.slot.as_ref().map(|(slot, span)| EntryView::new(*slot, span, &zone())),
        }
    }

    pub fn is_add_on(&self) -> bool {
        self.days.as_ref().is_some_and(Vec::is_empty)
    }

    /// Returns whether it admits on only some days of its show, or at one time.
    pub fn is_partial(&self) -> bool {
        !self.day_times.is_empty() || self.entry.is_some()
    }

    /// Returns a ticket's kind for a place that also shows its days or its time.
    pub fn kind_alone(&self, kind: &str) -> String {
        display::kind_with_days(if self.entry.is_some() { without_clock(kind) } else { kind }, "", self.is_add_on())
    }

    /// Returns a ticket's kind with its days or its time: `Family · Entry 10:30–11:00`.
    pub fn after_kind(&self, kind: &str) -> String {
        match &self.entry {
            Some(entry) => display::kind_with_days(without_clock(kind), &entry.sentence(), false),
            None => display::kind_with_days(kind, &days_label(&self.day_times), self.is_add_on()),
        }
    }
}

/// Names days: `Sat 5 Jul and Sun 6 Jul`.
pub fn days_label<'a>(days: impl IntoIterator<Item = &'a DayView>) -> String {
    display::days(days.into_iter().map(|day| (day.number, day.date.as_str())))
}

/// Like [`days_label`], but `None` if there are no days.
pub fn named_days<'a>(days: impl IntoIterator<Item = &'a DayView>) -> Option<String> {
    Some(days_label(days)).filter(|days| !days.is_empty())
}

/// Names the days of a show that have these numbers.
pub fn named_days_label(all: &[DayView], numbers: &[u32]) -> String {
    days_label(all.iter().filter(|day| numbers.contains(&day.number)))
}

/// Returns whether there are days, and all have ended.
pub fn days_are_over<'a>(days: impl IntoIterator<Item = &'a DayView>, now_ms: u64) -> bool {
    let end_ms = days.into_iter().last().and_then(|day| day.ends_at).map(ms);
    end_ms.is_some_and(|end_ms| end_ms <= now_ms)
}

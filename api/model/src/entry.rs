//! The time at which the tickets of a slot admit.

use std::ops::Range;

use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_intake::moment::Zone;
use holdfast_language::{DateStyle, LocalTime, Locale, t};
use holdfast_ledger::entities::Slot;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::times::ms;

/// How long before its time a ticket admits, in milliseconds.
const EARLY_MS: u64 = 10 * 60_000;

/// A time of entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Entry)]
#[serde(rename_all = "camelCase")]
pub struct EntryView {
    /// The minutes from the start of the show, by the venue's clocks.
    pub after: u32,
    pub minutes: u32,
    pub starts_at: Rfc3339,
    pub ends_at: Rfc3339,
    /// `startsAt` on the venue's clocks, such as `10:30`.
    pub from: String,
    /// The same for `endsAt`.
    pub until: String,
    /// Ten minutes before `startsAt`. Before then, and from `endsAt` on, a scan needs `anyDay`.
    pub admits_from: Rfc3339,
}

impl EntryView {
    pub fn new(slot: Slot, span: &Range<u64>, zone: &Zone) -> EntryView {
        let clock = |ms| zone.show(ms).map(|shown| shown.clock).unwrap_or_default();
        EntryView {
            after: slot.after,
            minutes: slot.minutes,
            starts_at: rfc3339(span.start),
            ends_at: rfc3339(span.end),
            from: clock(span.start),
            until: clock(span.end),
            admits_from: rfc3339(span.start.saturating_sub(EARLY_MS)),
        }
    }

    /// Returns its times in milliseconds since the Unix epoch.
    pub fn span(&self) -> Range<u64> {
        ms(self.starts_at)..ms(self.ends_at)
    }

    /// Returns whether a scan at `now_ms` is in time.
    pub fn admits(&self, now_ms: u64) -> bool {
        (ms(self.admits_from)..ms(self.ends_at)).contains(&now_ms)
    }

    /// `10:30–11:00`, or `10:30 am–11:00 am` for a reader whose clock has twelve hours.
    pub fn label(&self) -> String {
        let clock = |hour, minute| {
            Locale::current().date(DateStyle::Clock, LocalTime { year: 2000, month: 1, day: 1, hour, minute })
        };
        let in_twelve = |time: &str| {
            let (hour, minute) = time.split_once(':').filter(|_| !clock(13, 0).contains("13"))?;
            Some(clock(hour.parse().ok()?, minute.parse().ok()?))
        };
        [&self.from, &self.until].map(|time| in_twelve(time).unwrap_or_else(|| time.clone())).join("–")
    }

    /// `Entry 10:30–11:00`
    pub fn sentence(&self) -> String {
        t!("entry-time", time = self.label())
    }
}

/// Leaves out the name of a slot that is only a time: `Family` for `10:30 (Family)`. A move may have changed that time.
pub fn without_clock(kind: &str) -> &str {
    let (name, price) = kind.strip_suffix(')').and_then(|rest| rest.split_once(" (")).unwrap_or((kind, ""));
    let is_clock = name.contains(':') && name.chars().all(|it| it.is_ascii_digit() || it == ':');
    if is_clock { price } else { kind }
}

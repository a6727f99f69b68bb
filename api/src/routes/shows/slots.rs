//! Timed entry in requests: the time of a slot, and what the ledger has to be told about the venue's clocks.

use std::collections::BTreeMap;

use holdfast_ledger::entities::{ClockChange, NewClock, Show, ShowDetails, Slot};
use holdfast_ledger::id::ShowId;

use super::productions::coming_dates;
use crate::app::App;
use crate::routes::door::entry_window::zone_of;
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, request};

const MINUTE_MS: u64 = 60_000;

request! {
    /// The time at which the tickets of a slot admit. It ends within 1,440 minutes of the show's start.
    #[schema(as = NewEntry, example = json!({"after": 30, "minutes": 30}))]
    pub struct EntryBody<'a> {
        /// The minutes from the start of the show, by the venue's clocks. An omitted field keeps its value.
        #[schema(maximum = 1_439)]
        after: Option<u32>,
        #[schema(minimum = 1, maximum = 1_440)]
        minutes: Option<u32>,
    }
    READ_ONLY = ["startsAt", "endsAt", "from", "until", "admitsFrom"];
}

impl EntryBody<'_> {
    /// Returns `after` and `minutes`.
    pub fn read(&self, saved: Option<Slot>, errors: &mut FieldErrors) -> Option<(u32, u32)> {
        let kept = |sent: Option<_>| saved.filter(|_| sent.is_none());
        let after = kept(self.after).map(|slot| slot.after);
        let after = after.or_else(|| errors.number(self.after, "after", 0..=Slot::END_MAX - 1));
        let minutes = kept(self.minutes).map(|slot| slot.minutes);
        after.zip(minutes.or_else(|| errors.number(self.minutes, "minutes", 1..=Slot::END_MAX)))
    }
}

fn offset_minutes(show: &ShowDetails) -> i16 {
    zone_of(show).offset_minutes(show.starts_ms).unwrap_or(0)
}

/// Returns the change of the venue's clocks that a slot of the show could meet.
pub fn clock_change(show: &ShowDetails) -> Option<ClockChange> {
    let zone = zone_of(show);
    let last_ms = show.starts_ms + u64::from(Slot::END_MAX) * MINUTE_MS;
    let at_ms = zone.next_change_ms(show.starts_ms).filter(|at_ms| *at_ms <= last_ms)?;
    Some(ClockChange { at_ms, forward_minutes: zone.offset_minutes(at_ms)? - offset_minutes(show) })
}

/// Returns the venue's clocks, if a show gets another start or zone.
pub fn new_clock(was: &ShowDetails, new: &ShowDetails) -> Option<NewClock> {
    let is_other = (was.starts_ms, &was.zone) != (new.starts_ms, &new.zone);
    is_other.then(|| NewClock { offsets_minutes: [was, new].map(offset_minutes), change: clock_change(new) })
}

/// Returns whether a show with slots gets another start on the same day, so that its other times stay too.
pub fn keeps_times(show: &Show, new: &ShowDetails) -> bool {
    let clock = new_clock(&show.details, new).filter(|_| show.is_timed() && show.details.zone == new.zone);
    clock.and_then(|clock| clock.later_on_same_day(show.details.starts_ms, new.starts_ms)).is_some()
}

/// Returns by how many minutes `other` starts later in its day than `show`, by their clocks.
pub fn later_minutes(show: &Show, other: &Show) -> i16 {
    let minute_of_day = |show: &Show| {
        let local = zone_of(&show.details).local(show.details.starts_ms);
        local.map_or(0, |time| i16::from(time.hour) * 60 + i16::from(time.minute))
    };
    minute_of_day(other) - minute_of_day(show)
}

/// Returns the other coming dates that start at another time on the clock, and how many minutes later.
pub async fn later_starts(app: &App, id: ShowId, show: &Show) -> Result<Option<BTreeMap<ShowId, i16>>, ApiError> {
    let dates = coming_dates(app, id, show).await?;
    let later = dates.iter().map(|(id, date)| (*id, later_minutes(show, date))).filter(|(_, minutes)| *minutes != 0);
    Ok(Some(BTreeMap::from_iter(later)).filter(|later| !later.is_empty()))
}

//! Timed entry: a day is one show, and a *slot* is a standing category with a time. Since version 12 of the cluster.

use serde::{Deserialize, Serialize};

pub(super) const MINUTE_MS: i64 = 60_000;
const DAY_MINUTES: i64 = 24 * 60;

/// The time at which the tickets of a category admit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slot {
    /// The minutes from the start of the show, by the venue's clocks.
    pub after: u32,
    pub minutes: u32,
    /// Whether it sells nothing. Its tickets stay valid.
    pub is_closed: bool,
}

/// A change of the venue's clocks within a day of a show's start. The ledger knows no zones, so the proposer finds it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockChange {
    pub at_ms: u64,
    /// Negative if the clocks go back.
    pub forward_minutes: i16,
}

/// The venue's clocks, for a show that gets another start or zone.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewClock {
    /// The minutes by which the clocks are ahead of UTC at the old start, and at the new one.
    pub offsets_minutes: [i16; 2],
    pub change: Option<ClockChange>,
}

impl Slot {
    /// The latest end, in minutes from the start of the show.
    pub const END_MAX: u32 = DAY_MINUTES as u32;

    pub(crate) fn is_valid(self) -> bool {
        self.minutes > 0 && self.after.saturating_add(self.minutes) <= Slot::END_MAX
    }

    /// Returns the slot with the same time in a show that starts later. `None` if that has no such time.
    pub fn with_later_start(self, minutes: i64) -> Option<Slot> {
        Some(Slot { after: u32::try_from(i64::from(self.after) - minutes).ok()?, ..self }).filter(|it| it.is_valid())
    }
}

impl NewClock {
    /// Returns the old and the new start on the clock, in minutes since the Unix epoch.
    pub(crate) fn minutes(&self, from_ms: u64, to_ms: u64) -> [i64; 2] {
        let minute = |ms: u64, offset: i16| (ms / MINUTE_MS as u64) as i64 + i64::from(offset);
        [minute(from_ms, self.offsets_minutes[0]), minute(to_ms, self.offsets_minutes[1])]
    }

    /// Returns by how many minutes the new start is later on the clock, or `None` if it is on another day.
    pub fn later_on_same_day(&self, from_ms: u64, to_ms: u64) -> Option<i64> {
        let [from, to] = self.minutes(from_ms, to_ms);
        (from.div_euclid(DAY_MINUTES) == to.div_euclid(DAY_MINUTES)).then_some(to - from)
    }
}

//! Days of the calendar, which have no time zone.

use holdfast_intake::moment::Zone;
use holdfast_language::{DateStyle, Locale};

pub const DAY_MS: u64 = 24 * 3_600_000;

/// Counts from 1 January 1970.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Day(u64);

/// Returns the time at which a clock in UTC reads what the zone's reads at `ms`.
fn clock_ms(ms: u64, zone: &Zone) -> u64 {
    zone.same_clock_in(&Zone::utc(), ms).unwrap_or(ms)
}

/// Returns the minutes since midnight on the zone's clock.
pub fn minute_of_day(ms: u64, zone: &Zone) -> u32 {
    (clock_ms(ms, zone) % DAY_MS / 60_000) as u32
}

impl Day {
    /// Reads a field of type `date`.
    pub fn read(text: &str) -> Option<Day> {
        Zone::utc().day_bounds(text).ok().map(|(from_ms, _)| Day(from_ms / DAY_MS))
    }

    pub fn of(ms: u64, zone: &Zone) -> Day {
        Day(clock_ms(ms, zone) / DAY_MS)
    }

    /// Returns the time at which the zone's clock reads so many minutes after this day's midnight.
    pub fn at(self, minute: u32, zone: &Zone) -> u64 {
        let ms = self.0 * DAY_MS + u64::from(minute) * 60_000;
        Zone::utc().same_clock_in(zone, ms).unwrap_or(ms)
    }

    /// Returns this day and the following ones, without an end.
    pub fn onwards(self) -> impl Iterator<Item = Day> {
        (self.0..).map(Day)
    }

    /// Monday is 0.
    pub fn weekday(self) -> usize {
        ((self.0 + 3) % 7) as usize
    }

    /// Returns its number in the month, from 1.
    pub fn number(self) -> u8 {
        Zone::utc().local(self.0 * DAY_MS).map_or(1, |local| local.day)
    }

    /// Returns the first day of its month.
    pub fn month(self) -> Day {
        Day(self.0 + 1 - u64::from(self.number()))
    }

    pub fn next_month(self) -> Day {
        Day(self.month().0 + 31).month()
    }

    pub fn previous_month(self) -> Day {
        Day(self.month().0.saturating_sub(1)).month()
    }

    /// `2027-07-25`
    pub fn field(self) -> String {
        Zone::utc().field(self.0 * DAY_MS).unwrap_or_default().chars().take(10).collect()
    }

    pub fn label(self, style: DateStyle) -> String {
        Zone::utc().local(self.0 * DAY_MS).map(|local| Locale::current().date(style, local)).unwrap_or_default()
    }
}

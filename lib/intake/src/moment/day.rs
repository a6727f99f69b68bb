//! Whole days in a time zone, for periods.

use jiff::{Timestamp, ZonedDateTime};

use super::{Expected, Zone, read};
use crate::ParseError;
use crate::text::{clipped, tidy};

impl Zone {
    /// Reads a date, and returns the start of that day and of the next, in milliseconds since the Unix epoch.
    pub fn day_bounds(&self, text: &str) -> Result<(u64, u64), ParseError> {
        let start_ms = |day: &ZonedDateTime| u64::try_from(day.start_of_day().ok()?.timestamp().as_millisecond()).ok();
        let bounds = || {
            // No clock changes at noon.
            let noon_ms = read(&format!("{text} 12:00"), Expected { zone: Some(self), order: None }).ok()?;
            let noon =
                Timestamp::from_millisecond(i64::try_from(noon_ms).ok()?).ok()?.to_zoned_datetime(self.zone().clone());
            Some((start_ms(&noon)?, start_ms(&noon.tomorrow().ok()?)?))
        };
        let message = || format!("“{}” is no clear date. Write it like 2027-02-05", clipped(&tidy(text), 40));
        bounds().ok_or_else(|| ParseError::invalid(message()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_follows_the_clocks_of_its_zone() {
        let zone = Zone::read("Europe/Zurich").unwrap();
        let hours = |day: &str| zone.day_bounds(day).map(|(from_ms, until_ms)| (until_ms - from_ms) / 3_600_000).ok();
        assert_eq!(
            ["2027-02-05", "2027-03-28", "5 Feb 2027", "2027-02-30", "soon"].map(hours),
            [Some(24), Some(23), Some(24), None, None]
        );
        let (from_ms, _) = zone.day_bounds("2027-02-05").unwrap();
        assert_eq!(Zone::utc().field(from_ms).as_deref(), Some("2027-02-04T23:00"));
    }
}

//! Times as people read them. Times of an event are in the time zone of its venue. All others are shown in UTC, and the
//! page's script converts them to local time.

use std::borrow::Borrow;

use holdfast_events::wire::time::{Rfc3339, parse_rfc3339};
use holdfast_language::DateStyle;
pub use holdfast_model::times::duration;
use holdfast_model::times::{VenueTime, clock_in_utc, full_in_utc, in_utc};

/// An RFC 3339 time of the API: UTC, to the millisecond.
pub type Moment = Rfc3339;

/// The pages' wording of a type that `holdfast_events` owns.
pub trait MomentExt: Borrow<Moment> {
    fn iso(&self) -> &str {
        self.borrow().as_str()
    }

    /// `22 Nov 2026`
    fn day(&self) -> String {
        in_utc(self.borrow(), DateStyle::DayMonthYear)
    }

    /// `Nov 2026`
    fn month(&self) -> String {
        in_utc(self.borrow(), DateStyle::MonthYear)
    }

    /// `16:25 UTC`
    fn clock(&self) -> String {
        clock_in_utc(self.borrow())
    }

    /// `22 Nov 2026, 16:25 UTC`
    fn full(&self) -> String {
        full_in_utc(self.borrow())
    }

    /// `2026-11-22T16:25Z`, as a URL names it.
    fn minute(&self) -> Option<String> {
        Some(format!("{}Z", self.iso().get(..16)?))
    }

    /// Returns the time in milliseconds since the Unix epoch.
    fn ms(&self) -> Option<u64> {
        parse_rfc3339(self.iso())
    }

    /// Returns the time in the named zone, or in UTC if none is named.
    fn at_venue(&self, zone: Option<&str>) -> VenueTime {
        VenueTime::of(self.borrow(), zone)
    }
}

impl MomentExt for Moment {}

#[cfg(test)]
mod tests {
    use holdfast_model::times::{countdown, venue_zone};

    use super::*;

    #[test]
    fn times_are_read_at_a_glance() {
        let moment = serde_json::from_str::<Moment>(r#""2026-11-02T16:25:07.123Z""#).unwrap();
        assert_eq!(moment.full(), "2 Nov 2026, 16:25 UTC");
        assert_eq!(moment.minute().as_deref(), Some("2026-11-02T16:25Z"));
        assert_eq!(moment.at_venue(Some("America/New_York")).text, "Mon 2 Nov 2026, 11:25 New York time");
        assert_eq!(moment.at_venue(None).day, "Mon 2 Nov");
        assert_eq!([Some("America/New_York"), None].map(|zone| moment.at_venue(zone).clock), ["11:25", "16:25 UTC"]);
        assert_eq!(moment.at_venue(None).text, "Mon 2 Nov 2026, 16:25 UTC");
        let zone = venue_zone(None, Some("Dodger Stadium, Los Angeles"));
        assert_eq!(moment.at_venue(zone.as_deref()).text, "Mon 2 Nov 2026, 08:25 Los Angeles time");
        assert_eq!(venue_zone(Some("Europe/Berlin"), Some("Café, Paris")).as_deref(), Some("Europe/Berlin"));
        assert_eq!(duration(1), "1 second");
        assert_eq!(duration(900), "15 minutes");
        assert_eq!([899, 11_699, 200_000].map(countdown), ["14:59", "3:14:59", "2 days"]);
    }
}

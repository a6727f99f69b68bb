//! Times as people read them. Times of an event are in the time zone of its venue. All others are shown in UTC, and the
//! page's script converts them to local time.

use holdfast_intake::moment::{self, Zone};
use serde::Deserialize;

const MONTHS: [&str; 12] = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/// A time in the time zone of a venue.
#[derive(Clone)]
pub struct VenueTime {
    pub iso: String,
    /// `Sun 25 Jul 2027, 19:10 Los Angeles time`
    pub text: String,
    /// `Sun 25 Jul`
    pub day: String,
    /// `19:10`, or `16:25 UTC` if no zone is known.
    pub clock: String,
    /// The seller named the venue's zone. Without one the page's script shows the visitor's own, with its offset.
    pub has_zone: bool,
}

/// An RFC 3339 time of the interface: UTC, to the millisecond.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Moment(String);

impl Moment {
    pub fn iso(&self) -> &str {
        &self.0
    }

    /// `22 Nov 2026`
    pub fn day(&self) -> String {
        let part = |range: std::ops::Range<usize>| self.0.get(range).unwrap_or_default();
        let month = part(5..7).parse::<usize>().ok().and_then(|month| MONTHS.get(month.wrapping_sub(1)));
        format!("{} {} {}", part(8..10).trim_start_matches('0'), month.unwrap_or(&"?"), part(0..4))
    }

    /// `Nov 2026`
    pub fn month(&self) -> String {
        self.day().split_once(' ').map_or("", |(_, month)| month).to_string()
    }

    /// `16:25 UTC`
    pub fn clock(&self) -> String {
        format!("{} UTC", self.0.get(11..16).unwrap_or_default())
    }

    /// `22 Nov 2026, 16:25 UTC`
    pub fn full(&self) -> String {
        format!("{}, {}", self.day(), self.clock())
    }

    /// `2026-11-22T16:25Z`, as an address names it.
    pub fn minute(&self) -> Option<String> {
        Some(format!("{}Z", self.0.get(..16)?))
    }

    /// Returns the time in milliseconds since the Unix epoch.
    pub fn ms(&self) -> Option<u64> {
        moment::read(&self.0, moment::Expected::default()).ok()
    }

    /// Returns the time in the named zone, or in UTC if none is named.
    pub fn at_venue(&self, zone: Option<&str>) -> VenueTime {
        let named = zone.and_then(|name| Zone::read(name).ok());
        let has_zone = named.is_some();
        let shown = self.ms().and_then(|ms| named.unwrap_or_else(Zone::utc).show(ms));
        let day = shown.as_ref().map(|shown| shown.day.rsplit_once(' ').map_or("", |(day, _)| day).to_string());
        let clock = shown.as_ref().filter(|_| has_zone).map_or(self.clock(), |shown| shown.clock.clone());
        let text = shown.map_or(self.full(), |shown| shown.to_string());
        VenueTime { iso: self.0.clone(), text, day: day.unwrap_or_default(), clock, has_zone }
    }
}

/// Returns the name of a venue's time zone: the one that the seller chose, or that of the city in the venue's name.
pub fn venue_zone(time_zone: Option<&str>, venue: Option<&str>) -> Option<String> {
    let of_city = || Some(Zone::of_venue(venue?)?.name().to_string());
    time_zone.map(str::to_string).or_else(of_city)
}

/// Formats a duration in words: `45 seconds`, `2 minutes`, `3 hours`.
pub fn duration(seconds: u64) -> String {
    let (count, unit) = match seconds {
        0..=90 => (seconds, "second"),
        91..=5_400 => (seconds.div_ceil(60), "minute"),
        _ => (seconds.div_ceil(3_600), "hour"),
    };
    format!("{count} {unit}{}", if count == 1 { "" } else { "s" })
}

/// Formats the remaining time for a countdown: `14:59`.
pub fn countdown(seconds: u64) -> String {
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_read_at_a_glance() {
        let moment = Moment("2026-11-02T16:25:07.123Z".into());
        assert_eq!(moment.full(), "2 Nov 2026, 16:25 UTC");
        assert_eq!(moment.minute().as_deref(), Some("2026-11-02T16:25Z"));
        assert_eq!(moment.at_venue(Some("America/New_York")).text, "Mon 2 Nov 2026, 11:25 New York time");
        assert_eq!(moment.at_venue(None).day, "Mon 2 Nov");
        assert_eq!([Some("America/New_York"), None].map(|zone| moment.at_venue(zone).clock), ["11:25", "16:25 UTC"]);
        assert_eq!(moment.at_venue(None).text, "Mon 2 Nov 2026, 16:25 UTC");
        let zone = venue_zone(None, Some("Dodger Stadium, Los Angeles"));
        assert_eq!(moment.at_venue(zone.as_deref()).text, "Mon 2 Nov 2026, 08:25 Los Angeles time");
        assert_eq!(venue_zone(Some("Europe/Berlin"), Some("Café, Paris")).as_deref(), Some("Europe/Berlin"));
        assert_eq!(Moment("?".into()).at_venue(None).text, " ? ,  UTC", "what is no time does no harm");
        assert_eq!(duration(1), "1 second");
        assert_eq!(duration(900), "15 minutes");
        assert_eq!(countdown(899), "14:59");
    }
}

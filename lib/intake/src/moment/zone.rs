//! Time zones of venues, by the names of the IANA database.

use holdfast_language::t;
use holdfast_language::{DateStyle, LocalTime, Locale};
use jiff::civil::DateTime;
use jiff::tz::{Offset, TimeZone};
use jiff::{Timestamp, tz};

use super::countries::Country;
use super::places;
use crate::ParseError;
use crate::text::tidy;

/// Names of the time of a region, in lower case, with a zone that has it.
const TIMES: [(&str, &str); 15] = [
    ("eastern time", "America/New_York"),
    ("et", "America/New_York"),
    ("edt", "America/New_York"),
    ("central time", "America/Chicago"),
    ("ct", "America/Chicago"),
    ("cdt", "America/Chicago"),
    ("mountain time", "America/Denver"),
    ("mdt", "America/Denver"),
    ("pacific time", "America/Los_Angeles"),
    ("pt", "America/Los_Angeles"),
    ("pst", "America/Los_Angeles"),
    ("pdt", "America/Los_Angeles"),
    ("mez", "Europe/Berlin"),
    ("mesz", "Europe/Berlin"),
    ("cest", "Europe/Berlin"),
];

/// Fixed-offset zones of the database, although the regions of these names observe daylight saving time.
const WITHOUT_SUMMER: [&str; 3] = ["EST", "MST", "HST"];

/// Ends of zones' names that are also names of larger or other places: Córdoba in Spain, San Juan in Puerto Rico.
const SEVERAL: [&str; 12] = [
    "center",
    "cordoba",
    "la_rioja",
    "merida",
    "north",
    "petersburg",
    "san_juan",
    "san_luis",
    "south",
    "victoria",
    "vincennes",
    "west",
];

/// Offsets that are not whole hours, in minutes, with the region that always has them.
const HALF_HOURS: [(i32, &str); 5] =
    [(210, "Asia/Tehran"), (270, "Asia/Kabul"), (330, "Asia/Kolkata"), (345, "Asia/Kathmandu"), (390, "Asia/Yangon")];

/// The zone of a venue.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Zone(TimeZone);

/// An instant in a place's local time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shown {
    /// `Sun 25 Jul 2027`
    pub day: String,
    /// `19:10`
    pub clock: String,
    /// `Los Angeles time`, `UTC-7` or `UTC`
    pub place: String,
}

impl Zone {
    /// Reads the name of a zone, such as `America/Los_Angeles`, that of a city or a country, or what people call their time.
    pub fn read(text: &str) -> Result<Zone, ParseError> {
        // Each page and email reads the stored name of its show's zone.
        if names().binary_search_by(|name| name.as_str().cmp(text)).is_ok()
            && let Ok(zone) = tz::db().get(text)
        {
            return Ok(Zone(zone));
        }
        let text = tidy(text);
        let name = text.replace(' ', "_");
        let named = |known: &&str| known.eq_ignore_ascii_case(&name);
        let of_city = |known: &&str| known.rsplit('/').next().is_some_and(|city| city.eq_ignore_ascii_case(&name));
        let called = TIMES.iter().find(|(known, _)| known.eq_ignore_ascii_case(&text)).map(|(_, zone)| *zone);
        let called = called.or_else(|| Country::named(&text)?.zone());
        let zones = zones();
        let found = zones.iter().copied().find(named).or(called).or_else(|| places::zone_of_city(&text));
        if found.is_none() && SEVERAL.contains(&name.to_lowercase().as_str()) {
            let message =
                format!("“{text}” can be several places. Use the name of the time zone, such as Europe/Madrid");
            return Err(ParseError::ambiguous(message));
        }
        // Older names, such as `US/Pacific`, are known to the database and not offered.
        let name = found.or_else(|| zones.iter().copied().find(of_city)).unwrap_or(&name);
        if WITHOUT_SUMMER.iter().any(|known| known.eq_ignore_ascii_case(name)) {
            let message = format!("“{text}” can mean several time zones. Name a city, such as New York");
            return Err(ParseError::ambiguous(message));
        }
        let zone = tz::db().get(name).ok().filter(|zone| zone.iana_name().is_some());
        let unread = || ParseError::invalid(format!("“{text}” is no time zone. Use a name such as Europe/Berlin"));
        zone.map(Zone).ok_or_else(unread)
    }

    pub fn utc() -> Zone {
        Zone(TimeZone::UTC)
    }

    /// Returns the time zone of the city in a venue's name, as a separate part or at its end: `Dodger Stadium, Los
    /// Angeles`.
    pub fn of_venue(venue: &str) -> Option<Zone> {
        Zone::read(places::zone_of_venue(&tidy(venue))?).ok()
    }

    /// Returns the time zone of an offset. `None` for UTC, which exporters write for every venue, and for an offset
    /// that no region has all year.
    pub(super) fn of_offset(offset: Offset) -> Option<Zone> {
        let minutes = offset.seconds() / 60;
        let name = match minutes % 60 {
            _ if minutes == 0 => return None,
            // POSIX counts west of Greenwich as positive: `Etc/GMT+7` is `-07:00`.
            0 => format!("Etc/GMT{:+}", -minutes / 60),
            _ => HALF_HOURS.iter().find(|(known, _)| *known == minutes)?.1.to_string(),
        };
        Zone::read(&name).ok()
    }

    /// Returns the name by which a zone is stored: `America/Los_Angeles`.
    pub fn name(&self) -> &str {
        self.0.iana_name().unwrap_or("UTC")
    }

    /// Returns the place whose time it is: `Los Angeles`.
    pub fn city(&self) -> String {
        self.name().rsplit('/').next().unwrap_or_default().replace('_', " ")
    }

    /// Names the time of this zone: `Los Angeles time`, `UTC-7` or `UTC`.
    pub fn words(&self) -> String {
        let name = self.name();
        match name.strip_prefix("Etc/GMT").map(str::parse::<i32>) {
            Some(Ok(hours)) if hours != 0 => format!("UTC{:+}", -hours),
            None if !["UTC", "GMT", "Etc/UTC"].contains(&name) => format!("{} time", self.city()),
            _ => "UTC".to_string(),
        }
    }

    /// Like [`Zone::words`], in the reader's language.
    pub fn in_language(&self) -> String {
        let words = self.words();
        if words.starts_with("UTC") { words } else { t!("zone", city = self.city()) }
    }

    /// Returns what a calendar and a clock in this zone show at a time in milliseconds since the Unix epoch.
    pub fn local(&self, ms: u64) -> Option<LocalTime> {
        let at = Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?.to_zoned_datetime(self.0.clone());
        Some(LocalTime {
            year: at.year().into(),
            month: at.month() as u8,
            day: at.day() as u8,
            hour: at.hour() as u8,
            minute: at.minute() as u8,
        })
    }

    /// Like [`Zone::show`], in the reader's language.
    pub fn show_in_language(&self, ms: u64) -> Option<Shown> {
        let (locale, local) = (Locale::current(), self.local(ms)?);
        Some(Shown {
            day: locale.date(DateStyle::Full, local),
            clock: locale.date(DateStyle::Clock, local),
            place: self.in_language(),
        })
    }

    /// Converts a time in milliseconds since the Unix epoch to this zone.
    pub fn show(&self, ms: u64) -> Option<Shown> {
        let at = Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?.to_zoned_datetime(self.0.clone());
        let (day, clock) = (at.strftime("%a %-d %b %Y").to_string(), at.strftime("%H:%M").to_string());
        Some(Shown { day, clock, place: self.words() })
    }

    /// Formats a time for a field of type `datetime-local`.
    pub fn field(&self, ms: u64) -> Option<String> {
        let at = Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?.to_zoned_datetime(self.0.clone());
        Some(at.strftime("%Y-%m-%dT%H:%M").to_string())
    }

    /// Returns the time at which the clocks of `other` read what this zone's clocks read at `ms`.
    pub fn same_clock_in(&self, other: &Zone, ms: u64) -> Option<u64> {
        let clock = self.0.to_datetime(Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?);
        u64::try_from(other.0.to_timestamp(clock).ok()?.as_millisecond()).ok()
    }

    /// Returns the minutes by which this zone's clocks are ahead of UTC at a time.
    pub fn offset_minutes(&self, ms: u64) -> Option<i16> {
        let at = Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?;
        i16::try_from(self.0.to_offset(at).seconds() / 60).ok()
    }

    /// Returns the time of the first change of this zone's clocks after `ms`.
    pub fn next_change_ms(&self, ms: u64) -> Option<u64> {
        let change = self.0.following(Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?).next()?;
        u64::try_from(change.timestamp().as_millisecond()).ok()
    }

    /// Returns the time that is as far from `to_ms` as `ms` is from `from_ms`, by this zone's clocks. They may change in
    /// between. The result stays on its side of `to_ms`.
    pub fn moved(&self, ms: u64, from_ms: u64, to_ms: u64) -> u64 {
        let utc = Zone::utc();
        let by_clock = || {
            let [time, from, to] = [ms, from_ms, to_ms].map(|ms| self.same_clock_in(&utc, ms));
            utc.same_clock_in(self, (time? + to?).checked_sub(from?)?)
        };
        let is_right = |moved: &u64| from_ms != to_ms && moved.cmp(&to_ms) == ms.cmp(&from_ms);
        by_clock().filter(is_right).unwrap_or((ms + to_ms).saturating_sub(from_ms))
    }

    pub(super) fn zone(&self) -> &TimeZone {
        &self.0
    }

    /// Returns the abbreviation of this zone's time at this offset: `PDT`.
    pub(super) fn abbreviation(&self, at: DateTime, offset: Offset) -> String {
        let Ok(moment) = offset.to_timestamp(at) else { return String::new() };
        self.0.to_offset_info(moment).abbreviation().to_string()
    }
}

impl std::fmt::Display for Shown {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}, {} {}", self.day, self.clock, self.place)
    }
}

/// Returns the names of zones that have a region and a city, and `UTC`, in alphabetical order.
pub fn zones() -> Vec<&'static str> {
    names().iter().map(String::as_str).collect()
}

fn names() -> &'static [String] {
    const REGIONS: [&str; 10] = [
        "Africa/",
        "America/",
        "Antarctica/",
        "Arctic/",
        "Asia/",
        "Atlantic/",
        "Australia/",
        "Europe/",
        "Indian/",
        "Pacific/",
    ];
    static NAMES: std::sync::OnceLock<Vec<String>> = std::sync::OnceLock::new();
    NAMES.get_or_init(|| {
        let known = tz::db().available().map(|name| name.as_str().to_string());
        let mut names: Vec<String> =
            known.filter(|name| name == "UTC" || REGIONS.iter().any(|region| name.starts_with(region))).collect();
        names.sort();
        names
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zones_by_name_and_city() {
        for (text, name) in [
            ("America/Los_Angeles", "America/Los_Angeles"),
            ("los angeles", "America/Los_Angeles"),
            ("Boston", "America/New_York"),
            ("München", "Europe/Berlin"),
            ("Pacific time", "America/Los_Angeles"),
            ("US/Eastern", "US/Eastern"),
            ("europe/berlin", "Europe/Berlin"),
            ("utc", "UTC"),
        ] {
            assert_eq!(Zone::read(text).unwrap().name(), name);
        }
        for bad in ["", "Mars/Base", "+02:00", "CET5"] {
            assert!(Zone::read(bad).is_err(), "{bad}");
        }
        assert_eq!(Zone::read("est").unwrap_err().code, "ambiguous", "its clocks would be wrong in summer");
        assert_eq!(Zone::read("San Juan").unwrap_err().code, "ambiguous", "the zone of that name is in Argentina");
        assert_eq!(Zone::read("America/Argentina/San_Juan").unwrap().city(), "San Juan");
        assert!(zones().len() > 300 && zones().contains(&"Europe/Berlin"));
        assert!(zones().iter().all(|name| Zone::read(name).unwrap() == Zone::read(&name.to_lowercase()).unwrap()));
        assert!(TIMES.iter().all(|(_, name)| Zone::read(name).is_ok()));
    }

    #[test]
    fn a_province_rules_out_a_namesake_on_another_continent() {
        assert_eq!(Zone::of_venue("Sydney, Nova Scotia"), None);
    }

    #[test]
    fn an_offset_is_kept_with_its_sign() {
        let shown = |hours, minutes| {
            let zone = Zone::of_offset(Offset::from_seconds(hours * 3_600 + minutes * 60).unwrap())?;
            Some(zone.show(1_816_567_800_000).unwrap().to_string())
        };
        assert_eq!(shown(-7, 0).as_deref(), Some("Sun 25 Jul 2027, 19:10 UTC-7"));
        assert_eq!(shown(2, 0).as_deref(), Some("Mon 26 Jul 2027, 04:10 UTC+2"));
        assert_eq!(shown(5, 30).as_deref(), Some("Mon 26 Jul 2027, 07:40 Kolkata time"));
        assert_eq!([shown(0, 0), shown(9, 30)], [None, None]);
    }

    #[test]
    fn a_moment_by_the_clock_of_the_venue() {
        let zone = Zone::read("America/Los_Angeles").unwrap();
        let shown = zone.show(1_816_567_800_000).unwrap();
        assert_eq!(shown.to_string(), "Sun 25 Jul 2027, 19:10 Los Angeles time");
        assert_eq!(zone.field(1_816_567_800_000).as_deref(), Some("2027-07-25T19:10"));
        assert_eq!(Zone::read("UTC").unwrap().show(0).unwrap().to_string(), "Thu 1 Jan 1970, 00:00 UTC");
    }
}

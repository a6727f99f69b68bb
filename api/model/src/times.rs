//! Times as people read them. Times of an event are in the time zone of its venue.

use std::cell::RefCell;
use std::collections::VecDeque;

use holdfast_events::wire::time::{Rfc3339, parse_rfc3339};
use holdfast_intake::moment::Zone;
use holdfast_language::{DateStyle, Locale, t};

/// The times that a thread keeps. A page or an email names its show's start several times, and so does the next.
const KEPT_MAX: usize = 8;

/// A time, the name of its zone, and the tag of a language.
type Key = (Rfc3339, Option<String>, &'static str);

thread_local! {
    static KEPT: RefCell<VecDeque<(Key, VenueTime)>> = const { RefCell::new(VecDeque::new()) };
}

/// A time in the time zone of a venue.
#[derive(Clone)]
pub struct VenueTime {
    pub iso: String,
    /// `Sun 25 Jul 2027, 19:10 Los Angeles time`
    pub text: String,
    /// `Sun 25 Jul 2027, 19:10`, for lists and for pages that name the zone elsewhere. It has `UTC` if no zone is known.
    pub local: String,
    /// `Jul` and `25`, for a date block.
    pub month_and_day: (String, String),
    /// `Sun 25 Jul`
    pub day: String,
    /// `19:10`, or `16:25 UTC` if no zone is known.
    pub clock: String,
    /// The seller named the venue's zone. Without one the page's script shows the visitor's own, with its offset.
    pub has_zone: bool,
}

impl VenueTime {
    /// Returns a time in the named zone, or in UTC if none is named.
    pub fn of(moment: &Rfc3339, zone: Option<&str>) -> VenueTime {
        let key = (*moment, zone.map(String::from), Locale::current().tag());
        KEPT.with_borrow_mut(|kept| {
            let found = kept.iter().position(|(other, _)| *other == key).and_then(|at| kept.remove(at));
            kept.truncate(KEPT_MAX - 1);
            kept.push_front(found.unwrap_or_else(|| (key, VenueTime::worded(moment, zone))));
            kept[0].1.clone()
        })
    }

    fn worded(moment: &Rfc3339, zone: Option<&str>) -> VenueTime {
        let named = zone.and_then(|name| Zone::read(name).ok());
        let has_zone = named.is_some();
        let iso = moment.as_str().to_string();
        let zone = named.unwrap_or_else(Zone::utc);
        let Some(local) = zone.local(ms(*moment)) else {
            let (text, local, clock) = (full_in_utc(moment), full_in_utc(moment), clock_in_utc(moment));
            return VenueTime {
                iso,
                text,
                local,
                month_and_day: Default::default(),
                day: String::new(),
                clock,
                has_zone,
            };
        };
        let locale = Locale::current();
        let (date, time) = (locale.date(DateStyle::Full, local), locale.date(DateStyle::Clock, local));
        let clock = if has_zone { time.clone() } else { clock_in_utc(moment) };

        VenueTime {
            iso,
            text: format!("{date}, {time} {}", zone.in_language()),
            local: format!("{date}, {clock}"),
            month_and_day: (locale.date(DateStyle::Month, local), local.day.to_string()),
            day: locale.date(DateStyle::WithoutYear, local),
            clock,
            has_zone,
        }
    }
}

/// Returns a time in milliseconds since the Unix epoch.
pub fn ms(moment: Rfc3339) -> u64 {
    parse_rfc3339(moment.as_str()).expect("the type holds only valid times")
}

pub fn in_utc(moment: &Rfc3339, style: DateStyle) -> String {
    Zone::utc().local(ms(*moment)).map(|local| Locale::current().date(style, local)).unwrap_or_default()
}

/// `16:25 UTC`
pub fn clock_in_utc(moment: &Rfc3339) -> String {
    in_utc(moment, DateStyle::Clock) + " UTC"
}

/// `22 Nov 2026, 16:25 UTC`
pub fn full_in_utc(moment: &Rfc3339) -> String {
    format!("{}, {}", in_utc(moment, DateStyle::DayMonthYear), clock_in_utc(moment))
}

/// Returns the name of a venue's time zone: the one that the seller chose, or that of the city in the venue's name.
pub fn venue_zone(time_zone: Option<&str>, venue: Option<&str>) -> Option<String> {
    let of_city = || Some(Zone::of_venue(venue?)?.name().to_string());
    time_zone.map(str::to_string).or_else(of_city)
}

/// Formats the remaining time for a countdown: `14:59`, `3:14:59` or `2 days`. `web/assets/clocks.js` has the same forms.
pub fn countdown(seconds: u64) -> String {
    match (seconds / 3_600, seconds / 60 % 60, seconds % 60) {
        (0, minutes, seconds) => format!("{minutes}:{seconds:02}"),
        (hours @ 1..48, minutes, seconds) => format!("{hours}:{minutes:02}:{seconds:02}"),
        (hours, ..) => t!("count-days", count = hours / 24),
    }
}

/// Formats a duration in words: `45 seconds`, `2 minutes`, `3 hours`.
pub fn duration(seconds: u64) -> String {
    match seconds {
        0..=90 => t!("count-seconds", count = seconds),
        91..=5_400 => t!("count-minutes", count = seconds.div_ceil(60)),
        _ => t!("count-hours", count = seconds.div_ceil(3_600)),
    }
}

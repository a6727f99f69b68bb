//! Parses dates and times as people write them, in a venue's time zone.
//!
//! `25.07.2027 19:10`, `July 25, 2027 7:10 pm` and `2027-07-25T19:10:00-07:00` are the same instant in Los Angeles.

mod countries;
mod day;
mod mention;
mod parts;
mod places;
mod zone;

pub use countries::Country;
pub(crate) use mention::{Local, Mention};
pub use parts::DateOrder;
pub use zone::{Shown, Zone, zones};

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::{AmbiguousOffset, Offset};

use crate::ParseError;
use crate::text::{clipped, tidy};
use parts::{Place, Written};

/// The maximum length of a time string, in bytes. The cost of parsing is superlinear in the length.
const TIME_BYTES_MAX: usize = 256;

/// Everything that is known about a time before it is read.
#[derive(Debug, Clone, Copy, Default)]
pub struct Expected<'a> {
    /// The zone of the venue, for a time without one.
    pub zone: Option<&'a Zone>,
    /// How the other dates of the file are written.
    pub order: Option<DateOrder>,
}

/// Parses an instant to milliseconds since the Unix epoch.
pub fn read(text: &str, expected: Expected<'_>) -> Result<u64, ParseError> {
    let too_long = || ParseError::invalid(format!("“{}” is too long for a date and time", clipped(&tidy(text), 40)));
    let text = bounded(text).ok_or_else(too_long)?;
    if is_day_number(&text) {
        let message = format!("“{text}” is a number of days, as spreadsheets count them. Format the column as a date");
        return Err(ParseError::invalid(message));
    }
    let Written { at, place } = parts::read(&text, expected.order)?;
    let offset = match (&place, expected.zone) {
        (Place::Offset(offset), _) => *offset,
        (Place::Zone(zone), _) | (Place::Unnamed, Some(zone)) => offset_of(&text, at, zone, None)?,
        (Place::Abbreviation(short), Some(zone)) => offset_of(&text, at, zone, Some(short))?,
        (Place::Abbreviation(short), None) => {
            let message = format!("“{short}” names several time zones. Write the offset from UTC, such as -07:00");
            return Err(ParseError::ambiguous(message));
        }
        (Place::Unnamed, None) => {
            return Err(ParseError {
                code: "no_zone", message: format!("“{text}” needs the time zone of the venue")
            });
        }
    };
    let past = || ParseError::invalid(format!("“{text}” is before 1970 or after 9999"));
    let moment = offset.to_timestamp(at).map_err(|_| past())?;
    u64::try_from(moment.as_millisecond()).map_err(|_| past())
}

/// Returns the tidied text, unless it is too long to be a time.
fn bounded(text: &str) -> Option<String> {
    Some(tidy(text)).filter(|text| text.len() <= TIME_BYTES_MAX)
}

/// Returns whether a string is a spreadsheet's serial date. `46593.79861` is 25 July 2027, or four years later in files
/// of older Macs.
fn is_day_number(text: &str) -> bool {
    let (days, time) = text.split_once('.').unwrap_or((text, ""));
    days.len() == 5 && [days, time].iter().all(|part| part.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Returns the time zone that a time contains, as a name or an offset from UTC. `None` for UTC, which exporters write
/// for every venue.
pub fn zone_of(text: &str, order: Option<DateOrder>) -> Option<Zone> {
    match parts::read(&bounded(text)?, order).ok()?.place {
        Place::Zone(zone) => Some(zone),
        Place::Offset(offset) => Zone::of_offset(offset),
        Place::Abbreviation(_) | Place::Unnamed => None,
    }
}

/// Formats a time as RFC 3339: `2027-07-26T02:10:00Z`. `None` after the year 9999.
pub fn rfc3339(ms: u64) -> Option<String> {
    Some(Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?.to_string())
}

/// Returns the order of day and month, if a date with slashes or hyphens can be read in only one way.
pub fn order_of(text: &str) -> Option<DateOrder> {
    parts::order_of(&bounded(text)?)
}

/// Returns whether a text is a time of day without a date: `19:30`, `8 pm`.
pub(crate) fn is_time_of_day(text: &str) -> bool {
    bounded(text).is_some_and(|text| parts::is_time_of_day(&text))
}

/// Returns whether a spreadsheet may have made this date of two numbers with a hyphen, such as those of a row and a
/// seat.
pub(crate) fn is_made_of_numbers(text: &str) -> bool {
    bounded(text).is_some_and(|text| parts::is_made_of_numbers(&text))
}

/// Returns the offset of a zone at a local time. An abbreviation must be the zone's at that time. When clocks go back,
/// it also distinguishes the two hours with the same name.
fn offset_of(text: &str, at: DateTime, zone: &Zone, abbreviation: Option<&str>) -> Result<Offset, ParseError> {
    let is_meant = |offset: &Offset| abbreviation.is_none_or(|short| is_called(&zone.abbreviation(at, *offset), short));
    match zone.zone().to_ambiguous_timestamp(at).offset() {
        AmbiguousOffset::Unambiguous { offset } if is_meant(&offset) => Ok(offset),
        AmbiguousOffset::Gap { .. } => {
            let message = format!("“{text}” does not exist in {}: the clocks go forward then", zone.city());
            Err(ParseError::invalid(message))
        }
        AmbiguousOffset::Fold { before, after } => match (is_meant(&before), is_meant(&after)) {
            (true, false) => Ok(before),
            (false, true) => Ok(after),
            _ => {
                let (city, at) = (zone.city(), at.strftime("%Y-%m-%dT%H:%M").to_string());
                let message =
                    format!("“{text}” comes twice in {city}, as the clocks go back. Write {at}{before} or {at}{after}");
                Err(ParseError::ambiguous(message))
            }
        },
        AmbiguousOffset::Unambiguous { offset } => {
            let (short, own) = (abbreviation.unwrap_or_default(), zone.abbreviation(at, offset));
            Err(ParseError::invalid(format!("“{text}” is in {short}, and the venue has {own} then")))
        }
    }
}

/// Returns whether a name is a common alias of this abbreviation: `PDT` is also `PT`, and `CEST` is `MESZ` in German.
fn is_called(own: &str, short: &str) -> bool {
    match (own.as_bytes(), short) {
        ([region, b'S' | b'D', b'T'], _) if short.as_bytes() == [*region, b'T'] => true,
        (b"CET", "MEZ") | (b"CEST", "MESZ") => true,
        _ => own == short,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 25 July 2027, 19:10 in Los Angeles.
    const GAME_MS: u64 = 1_816_567_800_000;

    fn in_los_angeles(text: &str) -> Result<u64, ParseError> {
        let zone = Zone::read("America/Los_Angeles").unwrap();
        read(text, Expected { zone: Some(&zone), order: None })
    }

    #[test]
    fn a_long_text_is_rejected_unread() {
        let error = in_los_angeles(&"25 July ".repeat(30_000)).unwrap_err();
        assert!(error.message.ends_with("…” is too long for a date and time"), "{}", error.message);
    }

    #[test]
    fn one_moment_in_many_forms() {
        for text in [
            "2027-07-25T19:10",
            "2027-07-25 19:10:00",
            "2027-07-25T19:10:00-07:00",
            "2027-07-26T02:10:00Z",
            "2027-07-26 04:10 Europe/Berlin",
            "2027-07-26T04:10+02:00[Europe/Berlin]",
            "25.07.2027 19:10",
            "25.7.2027, 19.10 Uhr",
            "25.07.27 19:10",
            "So, 25. Juli 2027 um 19:10 Uhr",
            "25/07/2027 19:10",
            "07/25/2027 7:10 PM",
            "7/25/2027 7:10 p.m.",
            "Sunday, July 25, 2027 at 7:10pm",
            "July 25th 2027 19:10 PDT",
            "25 de julio de 2027 a las 19:10",
            "25 juillet 2027 19h10",
            "25-Jul-2027 19:10",
            "25 luglio 2027, 19:10",
            "25 de julho de 2027 19:10",
            "25 juli 2027 19:10",
            "Sun, 25 Jul 2027 19:10 -0700",
            "2027-07-25 19:10:00-07:00",
            "٢٥/٠٧/٢٠٢٧ ١٩:١٠",
            "2027年7月25日 19:10",
            "19:10 25.07.2027",
            "25 July 2027, 7.10pm",
            "25.07.2027 7.10 p.m.",
            "25/07/2027 7:10 p.\u{a0}m.",
            "25.07.2027 19.10",
            "25. Juli 2027, 19.10",
            "25/07/2027 às 19h10",
            "25 de julio de 2027 a las 19.10 h",
            "25/07/2027 19:10 horas",
            "7/25/2027 7:10 PM PT",
            "25 Temmuz 2027 Pazar, saat 19:10",
            "٢٥/٠٧/٢٠٢٧، ٧:١٠ م",
            "So., 25.07.2027, 19:10 Uhr",
            "Sun. 7/25/2027 7:10 PM",
            "dim. 25/07/2027 19h10",
            "25.07.2027 - 19:10 Uhr",
            "25.07.2027 – 19.10 Uhr",
            "25.07.2027 | 19:10",
            "25.07.2027 ab 19:10 Uhr",
            "7/25/2027 @ 7:10 PM",
        ] {
            assert_eq!(in_los_angeles(text), Ok(GAME_MS), "{text}");
        }
    }

    #[test]
    fn two_readings_are_named() {
        let unread = in_los_angeles("01/02/2027 19:10").unwrap_err();
        assert_eq!(unread.code, "ambiguous");
        assert!(unread.message.contains("1 February 2027") && unread.message.contains("2 January 2027"), "{unread}");
        let zone = Zone::read("Europe/Berlin").unwrap();
        let by = |order| read("01/02/2027 19:10", Expected { zone: Some(&zone), order: Some(order) }).unwrap();
        assert_eq!(by(DateOrder::DayFirst) - by(DateOrder::MonthFirst), 30 * 86_400_000);
        assert_eq!(in_los_angeles("2027-11-07 01:30").unwrap_err().code, "ambiguous");
        assert!(in_los_angeles("2027-11-07 01:30").unwrap_err().message.contains("2027-11-07T01:30-08"));
        assert!(in_los_angeles("2027-11-07T01:30-08").is_ok() && in_los_angeles("2027-11-07 01:30 PST").is_ok());
        assert_eq!(order_of("07/25/2027 19:10"), Some(DateOrder::MonthFirst));
        assert_eq!(order_of("25/07/2027"), Some(DateOrder::DayFirst));
        assert_eq!([order_of("01/02/2027"), order_of("2027-07-25"), order_of("?")], [None; 3]);
        assert_eq!((order_of("27-07-25 19:10"), order_of("25/07/27")), (None, Some(DateOrder::DayFirst)));
        assert_eq!(in_los_angeles("27-07-25 19:10").unwrap_err().code, "ambiguous");
        for span in [
            "25.07.2027 19:10-22:00",
            "2027-07-25 10:00-12:00",
            "2027-07-25 19-22",
            "25.07.2027 22:00 - 2:00",
            "25.07.2027 19 Uhr - 22 Uhr",
            "25.07.2027 19.10 Uhr - 22:00 Uhr",
            "25 juillet 2027 19h10-22h",
            "July 25, 2027 7:10 pm - 22:00",
        ] {
            assert_eq!(in_los_angeles(span).unwrap_err().code, "ambiguous", "{span}");
        }
    }

    #[test]
    fn a_weekday_decides_or_contradicts() {
        let read = |text: &str| in_los_angeles(text).map(|ms| Zone::utc().show(ms).unwrap().day);
        assert_eq!(read("Sun 08/01/2027 13:10").as_deref(), Ok("Sun 1 Aug 2027"));
        assert_eq!(read("Freitag, 08/01/2027 13:10").as_deref(), Ok("Fri 8 Jan 2027"));
        assert_eq!(read("Sun 01/02/2027 13:10").unwrap_err().code, "invalid");
        let unread = read("Fr, 25.07.2027 19:10").unwrap_err();
        assert!(unread.message.contains("25 July 2027 is a Sunday"), "{unread}");
    }

    #[test]
    fn the_time_of_a_venue_has_several_names() {
        let berlin = Zone::read("Berlin").unwrap();
        let read = |text: &str| read(text, Expected { zone: Some(&berlin), order: None }).map_err(|unread| unread.code);
        assert_eq!(read("25.07.2027 19:10 MESZ"), read("2027-07-25 19:10"));
        assert_eq!(read("24.12.2027 19:10 MEZ"), read("2027-12-24 19:10 CET"));
        assert_eq!([read("25.07.2027 19:10 MEZ"), read("25.07.2027 19:10 PT")], [Err("invalid"); 2]);
        let november = in_los_angeles("2027-11-07 01:30 PT").unwrap_err();
        assert_eq!(november.code, "ambiguous", "both hours are in Pacific time");
        assert_eq!(read("5 EKİM 2027 20:00"), read("2027-10-05 20:00"));
        assert!(is_time_of_day("19.30 Uhr") && is_time_of_day("8 pm") && !is_time_of_day("25.07.2027"));
        assert!(!is_time_of_day("25.07.2027 19:30") && !is_time_of_day("noon"));
    }

    #[test]
    fn a_day_that_does_not_exist_is_the_reason() {
        let why = |text: &str| in_los_angeles(text).unwrap_err().message;
        for text in ["31.02.2031", "31.02.2031 19:10", "2031-02-31", "30 February 2031", "31/02/2031 7:10 pm"] {
            assert!(why(text).contains("a day that does not exist"), "{}", why(text));
        }
        assert!(why("28.02.2031").contains("no time of day"), "{}", why("28.02.2031"));
    }

    #[test]
    fn a_time_names_its_zone() {
        let named = |text: &str| zone_of(text, None).map(|zone| zone.name().to_string());
        assert_eq!(named("2027-07-25T19:10:00-07:00").as_deref(), Some("Etc/GMT+7"));
        assert_eq!(named("25.07.2027 19:10 Europe/Berlin").as_deref(), Some("Europe/Berlin"));
        assert!(["2027-07-26T02:10:00Z", "2027-07-25 19:10", "soon"].iter().all(|text| named(text).is_none()));
    }

    #[test]
    fn other_texts_are_no_times() {
        for text in [
            "",
            "soon",
            "19:10",
            "2027-07-25",
            "25.07.2027",
            "1816567800",
            "46593.79861",
            "2027-02-30 19:10",
            "2027-07-25 25:00",
            "32.01.2027 19:10",
            "2027-03-14 02:30",
            "2027-07-25 19:10 CET",
            "25.07.2027 13:00 pm",
            "25.07.2027 19:10 20:10",
            "25.07.2027 19:10 or so",
            "25 marraskuu 2027 19:10",
            "25.07.2027 19:10 – 22:00",
            "25.07.2027 19–22 Uhr",
            "25. Juli 19–22 Uhr",
            "July 25, 19–22:00",
            "1.2.3.4 19:10",
            "25.07.2027 25.10",
            "25.07.2027 19.1",
            "2027 25.07",
            "2027-07-25 19:10:00.123456789123",
            "2031-07-25T19:10:00-0999999997:00",
            "25.07.2027 19:10 +01:999999999",
            "25.07.2027 19:10 +0175",
        ] {
            assert!(in_los_angeles(text).is_err(), "{text}");
        }
        assert!(in_los_angeles("46593.79861").unwrap_err().message.contains("number of days"));
        assert_eq!(read("2027-07-25 19:10", Expected::default()).unwrap_err().code, "no_zone");
        assert!(read("2027-07-25 19:10Z", Expected::default()).is_ok());
    }
}

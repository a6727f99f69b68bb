//! Times on the wire: RFC 3339 in UTC, to the millisecond.

use std::borrow::Cow;
use std::fmt;

use holdfast_ledger::limits::TIME_MS_MAX;
use jiff::SignedDuration;
use jiff::civil::DateTime;
use jiff::fmt::temporal::Pieces;
use jiff::tz::Offset;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// Civil times reach the end of the year 9999, which the timestamps of `jiff` do not.
const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

/// `2026-01-31T12:00:00.000Z`, without an allocation, because every order has three times.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Rfc3339([u8; 24]);

impl Rfc3339 {
    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.0).expect("digits and separators are ASCII")
    }
}

impl fmt::Debug for Rfc3339 {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl<'de> Deserialize<'de> for Rfc3339 {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Rfc3339, D::Error> {
        let text = Cow::<str>::deserialize(deserializer)?;
        parse_rfc3339(&text).map(rfc3339).ok_or_else(|| de::Error::custom("not a time in RFC 3339"))
    }
}

impl Serialize for Rfc3339 {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

/// Formats `time_ms` since the Unix epoch. Times past the year 9999 are shown as its last second.
pub fn rfc3339(time_ms: u64) -> Rfc3339 {
    let time = EPOCH + SignedDuration::from_millis(time_ms.min(TIME_MS_MAX) as i64);
    let mut text = *b"0000-00-00T00:00:00.000Z";
    let mut write = |range: std::ops::Range<usize>, mut value: i16| {
        for digit in text[range].iter_mut().rev() {
            (*digit, value) = (b'0' + (value % 10) as u8, value / 10);
        }
    };
    write(0..4, time.year());
    write(5..7, time.month().into());
    write(8..10, time.day().into());
    write(11..13, time.hour().into());
    write(14..16, time.minute().into());
    write(17..19, time.second().into());
    write(20..23, time.millisecond());
    Rfc3339(text)
}

/// Parses an RFC 3339 time with any offset to milliseconds since the Unix epoch, and some related notations of ISO 8601.
/// Returns `None` for anything else, and for times before 1970 or past [`TIME_MS_MAX`]. Fractions below a millisecond
/// are truncated.
pub fn parse_rfc3339(text: &str) -> Option<u64> {
    // ISO 8601 needs no seconds, and would read the end of `2030-06-01 19:00-22:00` as an offset.
    let has_seconds = text.get(13..14) == Some(":") && text.get(16..17) == Some(":");
    let pieces = Pieces::parse(text).ok().filter(|_| has_seconds)?;
    let local = pieces.date().to_datetime(pieces.time()?);
    let since_epoch = local.duration_since(EPOCH) - pieces.to_numeric_offset()?.duration_since(Offset::UTC);
    u64::try_from(since_epoch.as_millis()).ok().filter(|ms| *ms <= TIME_MS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_round_trip() {
        for (ms, text) in [
            (0, "1970-01-01T00:00:00.000Z"),
            (951_782_400_123, "2000-02-29T00:00:00.123Z"),
            (1_700_000_000_000, "2023-11-14T22:13:20.000Z"),
            (TIME_MS_MAX, "9999-12-31T23:59:59.000Z"),
        ] {
            assert_eq!(rfc3339(ms).as_str(), text);
            assert_eq!(parse_rfc3339(text), Some(ms));
        }
        assert_eq!(parse_rfc3339("2023-11-14T23:13:20.5+01:00"), Some(1_700_000_000_500));
        assert_eq!(rfc3339(u64::MAX).as_str(), "9999-12-31T23:59:59.000Z");
    }

    #[test]
    fn malformed_times_are_rejected() {
        for bad in [
            "",
            "tomorrow",
            "2023-02-29T00:00:00Z",
            "2023-13-01T00:00:00Z",
            "2023-11-14T24:00:00Z",
            "2023-11-14T22:13:20",
            "2023-11-14T22:13:20+1:00",
            "2023-11-14 19:00-22:00",
            "2023-11-14 19-22:00",
            "2023-11-14T22:13:20.Z",
            "1969-12-31T23:59:59Z",
            "2023-11-14T22:13:20Zé",
        ] {
            assert_eq!(parse_rfc3339(bad), None, "{bad}");
        }
    }
}

//! Times on the wire: RFC 3339 in UTC, to the millisecond.

use std::borrow::Cow;
use std::fmt;

use holdfast_ledger::limits::TIME_MS_MAX;
use jiff::SignedDuration;
use jiff::civil::DateTime;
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

/// Parses an RFC 3339 time with any offset to milliseconds since the Unix epoch. Returns `None` for anything else, and
/// for times before 1970 or past [`TIME_MS_MAX`]. Fractions below a millisecond are truncated.
pub fn parse_rfc3339(text: &str) -> Option<u64> {
    let bytes = text.as_bytes();
    if !text.is_ascii() || bytes.len() < 20 {
        return None;
    }
    let separators = [(4, "-"), (7, "-"), (10, "Tt "), (13, ":"), (16, ":")];
    if !separators.iter().all(|(at, allowed)| allowed.as_bytes().contains(&bytes[*at])) {
        return None;
    }
    let (year, month, day) = (number(&text[0..4])?, number(&text[5..7])?, number(&text[8..10])?);
    let (hour, minute, second) = (number(&text[11..13])?, number(&text[14..16])?, number(&text[17..19])?);
    // A leap second counts as the second before it.
    let second = if second == 60 { 59 } else { second };
    let civil = DateTime::new(year as i16, month as i8, day as i8, hour as i8, minute as i8, second as i8, 0).ok()?;
    let (milli, zone) = fraction(&text[19..])?;
    let seconds = civil.duration_since(EPOCH).as_secs();
    let ms = (seconds - offset_s(zone)?).checked_mul(1_000)?.checked_add(milli)?;
    u64::try_from(ms).ok().filter(|ms| *ms <= TIME_MS_MAX)
}

fn number(digits: &str) -> Option<i64> {
    digits.bytes().all(|byte| byte.is_ascii_digit()).then(|| digits.parse().ok()).flatten()
}

/// Returns the milliseconds of an optional `.fraction`, and the text after it.
fn fraction(text: &str) -> Option<(i64, &str)> {
    let Some(rest) = text.strip_prefix('.') else { return Some((0, text)) };
    let length = rest.bytes().take_while(u8::is_ascii_digit).count();
    if !(1..=9).contains(&length) {
        return None;
    }
    let digits = length.min(3);
    Some((number(&rest[..digits])? * 10_i64.pow(3 - digits as u32), &rest[length..]))
}

/// Converts `Z` or `±hh:mm` to seconds east of Greenwich.
fn offset_s(zone: &str) -> Option<i64> {
    if zone.eq_ignore_ascii_case("z") {
        return Some(0);
    }
    let sign = match zone.as_bytes().first()? {
        b'+' => 1,
        b'-' => -1,
        _ => return None,
    };
    let (hours, minutes) = zone[1..].split_once(':')?;
    if hours.len() != 2 || minutes.len() != 2 {
        return None;
    }
    let (hours, minutes) = (number(hours)?, number(minutes)?);
    (hours < 24 && minutes < 60).then_some(sign * (hours * 3_600 + minutes * 60))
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
            "2023-11-14T22:13:20.Z",
            "1969-12-31T23:59:59Z",
            "2023-11-14T22:13:20Zé",
        ] {
            assert_eq!(parse_rfc3339(bad), None, "{bad}");
        }
    }
}

//! The visitor's conventions for dates and numbers, from `Accept-Language`. The text of the pages is always English.
//!
//! The locale belongs to the task that serves the request, so that every time and amount follows it. Values that are
//! cached for all visitors must therefore hold no formatted text.

use http::{HeaderMap, header};

/// Regions in which people write `Feb 14` and `7:10 pm`.
const MONTH_FIRST: [&str; 4] = ["ca", "ph", "pr", "us"];
/// Regions in which people write `14 Feb` and `7:10 pm`.
const TWELVE_HOURS: [&str; 6] = ["au", "in", "my", "nz", "pk", "sg"];
/// Languages that write `1.250,00`.
const POINT_AND_COMMA: [&str; 13] = ["ca", "da", "de", "el", "es", "hr", "id", "it", "nl", "pt", "ro", "sl", "tr"];
/// Languages that write `1 250,00`.
const SPACE_AND_COMMA: [&str; 14] =
    ["bg", "cs", "et", "fi", "fr", "hu", "lt", "lv", "nb", "pl", "ru", "sk", "sv", "uk"];

tokio::task_local! {
    static CURRENT: Locale;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Locale {
    pub is_month_first: bool,
    pub has_twelve_hours: bool,
    /// Separates groups of three digits.
    pub group: char,
    pub decimal: char,
}

impl Default for Locale {
    fn default() -> Locale {
        Locale { is_month_first: false, has_twelve_hours: false, group: ',', decimal: '.' }
    }
}

impl Locale {
    /// Returns the locale of the first language that a request accepts. Browsers list the preferred one first.
    pub fn of(headers: &HeaderMap) -> Locale {
        let accepted = headers.get(header::ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let tag = accepted.split([',', ';']).next().unwrap_or_default().trim().to_ascii_lowercase();
        let mut parts = tag.split('-');
        let language = parts.next().unwrap_or_default();
        let region = parts.find(|part| part.len() == 2).unwrap_or_default();
        let (group, decimal) = match (language, region) {
            ("de" | "it", "ch" | "li") => ('’', '.'),
            ("es", "mx" | "pr" | "us") => (',', '.'),
            _ if POINT_AND_COMMA.contains(&language) => ('.', ','),
            _ if SPACE_AND_COMMA.contains(&language) => ('\u{a0}', ','),
            _ => (',', '.'),
        };
        let is_month_first = language != "fr" && MONTH_FIRST.contains(&region);
        Locale { is_month_first, has_twelve_hours: is_month_first || TWELVE_HOURS.contains(&region), group, decimal }
    }

    /// Returns the locale of the request that is being served, or the default outside of one.
    pub fn current() -> Locale {
        CURRENT.try_with(|locale| *locale).unwrap_or_default()
    }

    /// Runs `future` with this as the current locale.
    pub fn scope<F: Future>(self, future: F) -> impl Future<Output = F::Output> {
        CURRENT.scope(self, future)
    }

    /// Returns the tag of an English with these conventions for dates. The pages' script formats times by it.
    pub fn language(self) -> &'static str {
        match (self.is_month_first, self.has_twelve_hours) {
            (true, _) => "en-US",
            (false, true) => "en-AU",
            (false, false) => "en-GB",
        }
    }

    /// Formats a time of day that is given as `19:10`.
    pub fn clock(self, clock: &str) -> String {
        let parts = clock.split_once(':').and_then(|(hour, minute)| Some((hour.parse::<u8>().ok()?, minute)));
        match parts.filter(|_| self.has_twelve_hours) {
            Some((hour, minute)) => {
                format!("{}:{minute}\u{a0}{}", (hour + 11) % 12 + 1, if hour < 12 { "am" } else { "pm" })
            }
            None => clock.to_string(),
        }
    }

    /// Formats a date that is given as `Sun 25 Jul 2027`, `Sun 25 Jul` or `25 Jul 2027`.
    pub fn date(self, date: &str) -> String {
        let is_number = |part: &str| part.starts_with(|character: char| character.is_ascii_digit());
        match date.split(' ').collect::<Vec<_>>()[..] {
            _ if !self.is_month_first => date.to_string(),
            [weekday, day, month, year] => format!("{weekday}, {month} {day}, {year}"),
            [day, month, year] if is_number(day) => format!("{month} {day}, {year}"),
            [weekday, day, month] => format!("{weekday}, {month} {day}"),
            _ => date.to_string(),
        }
    }
}

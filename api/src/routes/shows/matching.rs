//! A search for shows as people type it: `cubs june 26`, `Cubs vs Dodgers`, `LA`, `dogers`, `6/26`.
//!
//! Each word must begin a word of the name, the venue, the city or the organiser, differ from one by a typo, be the initials of some, or be a
//! part of the date at the venue. The name of a section or a category counts too: `dodgers loge`.

use std::collections::BTreeMap;

use holdfast_intake::moment::Zone;
use holdfast_ledger::entities::ShowDetails;
use holdfast_ledger::identity::words;
use holdfast_ledger::limits::SECTION_WORD_BYTES_MIN;

/// Stop words, which say nothing about a show.
const FILLERS: [&str; 14] =
    ["a", "and", "at", "for", "game", "in", "of", "on", "the", "ticket", "tickets", "v", "versus", "vs"];
const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
const WEEKDAYS: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
/// The maximum number of words of a search that are used.
const WORDS_MAX: usize = 8;
/// A longer word of a search is cut to this many characters, and still matches the word that it begins.
const WORD_CHARACTERS_MAX: usize = 40;
/// In shorter words, a wrong letter makes another word.
const TYPO_CHARACTERS_MIN: usize = 4;
const INITIALS_MAX: usize = 3;

/// The words of a search.
pub struct Search {
    words: Vec<String>,
}

/// Time zones by name. Looking one up costs more than matching a show.
#[derive(Default)]
pub struct Zones(BTreeMap<Option<String>, Zone>);

impl Search {
    /// Returns `None` for a string without words. Stop words are used only if there are no other words, as in "The
    /// The".
    pub fn new(text: &str) -> Option<Search> {
        let (fillers, telling): (Vec<_>, Vec<_>) = words(text).into_iter().partition(|word| FILLERS.contains(&&**word));
        let mut words = if telling.is_empty() { fillers } else { telling };
        words.truncate(WORDS_MAX);
        let words: Vec<String> = words.iter().map(|word| word.chars().take(WORD_CHARACTERS_MAX).collect()).collect();
        (!words.is_empty()).then_some(Search { words })
    }

    /// Returns its words, with a space between them.
    pub fn text(&self) -> String {
        self.words.join(" ")
    }

    /// Returns the words that can only be meant as a part of a name, a venue or a section, the longest first.
    pub fn name_words(&self) -> Vec<&str> {
        let is_name = |word: &&str| word.chars().count() > INITIALS_MAX && !may_be_date(word);
        let mut words: Vec<&str> = self.words.iter().map(String::as_str).filter(is_name).collect();
        words.sort_by_key(|word| std::cmp::Reverse(word.len()));
        words
    }

    /// Returns the words that may be meant as a part of a section or a category. `vip` and `112` may; `26` and `sun`
    /// are parts of a date.
    pub fn section_words(&self) -> Vec<&str> {
        let is_short_date = |word: &str| word.len() == 3 && is_month_or_weekday(word);
        let may_be_section = |word: &&str| word.len() >= SECTION_WORD_BYTES_MIN && !is_short_date(word);
        self.words.iter().map(String::as_str).filter(may_be_section).collect()
    }

    /// Returns whether every word matches the show, or is one of `in_sections`, which the caller has found in the
    /// show's sections or categories.
    pub fn finds(&self, show: &ShowDetails, in_sections: &[&str], zones: &mut Zones) -> bool {
        let names = [words(&show.name), words(&show.venue), words(&show.city), words(&show.organiser_name)].concat();
        let initials: String = names.iter().filter_map(|name| name.chars().next()).collect();
        let is_named = |word: &&String| {
            names.iter().any(|name| fits(word, name))
                || in_sections.contains(&word.as_str())
                || (2..=INITIALS_MAX).contains(&word.len()) && initials.contains(word.as_str())
        };
        let rest: Vec<&str> = self.words.iter().filter(|word| !is_named(word)).map(String::as_str).collect();
        rest.is_empty() || rest.iter().all(|word| may_be_date(word)) && self.is_date(&rest, &zones.date_of(show))
    }

    /// Returns whether all words are parts of a date such as `sun 25 jul 2027`. `july` and `25th` are, and so is `7`
    /// in a search that has the day too.
    fn is_date(&self, words: &[&str], date: &[String]) -> bool {
        let [weekday, day, month, year] = date else { return false };
        let Some(month) = MONTHS.iter().position(|name| name.starts_with(month.as_str())) else { return false };
        let weekday = WEEKDAYS.iter().find(|name| name.starts_with(weekday.as_str())).unwrap_or(&"");
        let is = |word: &str, part: &str| number(word).is_some_and(|number| part.parse() == Ok(number));
        let has_day = self.words.iter().any(|word| is(word, day));
        words.iter().all(|word| {
            [MONTHS[month], weekday].iter().any(|name| name.starts_with(word))
                || is(word, day)
                || is(word, year)
                || has_day && number(word) == Some(month + 1)
        })
    }
}

impl Zones {
    /// Returns the words of a show's date at its venue.
    fn date_of(&mut self, show: &ShowDetails) -> Vec<String> {
        let read = || show.zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc);
        let shown = self.0.entry(show.zone.clone()).or_insert_with(read).show(show.starts_ms);
        shown.map(|shown| words(&shown.day)).unwrap_or_default()
    }
}

/// Returns whether a searched word begins a word of a name, or is that word with a typo.
pub fn fits(word: &str, name: &str) -> bool {
    name.starts_with(word) || is_almost(word, name)
}

/// Reads `26` or `26th`.
fn number(word: &str) -> Option<usize> {
    ["st", "nd", "rd", "th"].iter().find_map(|ending| word.strip_suffix(ending)).unwrap_or(word).parse().ok()
}

fn may_be_date(word: &str) -> bool {
    number(word).is_some() || is_month_or_weekday(word)
}

fn is_month_or_weekday(word: &str) -> bool {
    word.len() >= 3 && MONTHS.iter().chain(&WEEKDAYS).any(|name| name.starts_with(word))
}

/// Returns whether two words differ in at most one character, or by one transposition.
fn is_almost(one: &str, other: &str) -> bool {
    // One character has at most four bytes.
    if one.len().abs_diff(other.len()) > 4 {
        return false;
    }
    let (one, other): (Vec<char>, Vec<char>) = (one.chars().collect(), other.chars().collect());
    if one.len().min(other.len()) < TYPO_CHARACTERS_MIN || one.iter().all(char::is_ascii_digit) {
        return false;
    }
    let same = one.iter().zip(&other).take_while(|(one, other)| one == other).count();
    let (one, other) = (&one[same..], &other[same..]);
    match one.len().abs_diff(other.len()) {
        0 => one.get(1..) == other.get(1..) || is_swapped(one, other),
        1 => one.get(1..) == Some(other) || other.get(1..) == Some(one),
        _ => false,
    }
}

/// Returns whether two words differ only by a transposition of their first two characters.
fn is_swapped(one: &[char], other: &[char]) -> bool {
    match (one, other) {
        ([first, second, rest @ ..], [other_first, other_second, other_rest @ ..]) => {
            (first, second, rest) == (other_second, other_first, other_rest)
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use holdfast_events::wire::time::parse_rfc3339;

    use super::*;

    #[test]
    fn people_find_a_show_by_whatever_they_know_of_it() {
        let show = ShowDetails {
            name: "Cubs at Dodgers".into(),
            venue: "Dodger Stadium, Los Ángeles".into(),
            zone: Some("America/Los_Angeles".into()),
            starts_ms: parse_rfc3339("2031-06-27T02:10:00Z").unwrap(),
            ..ShowDetails::default()
        };
        let finds =
            |text: &str| Search::new(text).is_some_and(|search| search.finds(&show, &[], &mut Zones::default()));
        let typos = ["dodgres", "dogers", "doddgers", "dodgert", "fodgers"];
        let dates = ["cubs june 26", "thu 26th jun", "thursday cubs 2031", "6/26", "26.06."];
        for search in [&typos[..], &dates, &["Cubs vs. Dodgers", "LA", "angeles"]].concat() {
            assert!(finds(search), "{search}");
        }
        for search in ["", "vs", "cubs july", "cubs 27", "cubs 6", "7/26", "mets", "cats", "dodgers mets", "ju", "26x"]
        {
            assert!(!finds(search), "{search}");
        }
    }

    #[test]
    fn a_letter_of_unicode_18_divides_words_as_in_the_index() {
        assert_eq!(Search::new("cubs\u{a7dd}mets").unwrap().words, ["cubs", "mets"]);
    }
}

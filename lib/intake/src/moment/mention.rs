//! Finds a day, a weekday and a time of day within any text, such as `Adult, Sun 4th Feb 7:30pm - 10pm`.
//!
//! That is too vague to create a date, and enough to choose among the few that an event has.

use jiff::Timestamp;
use jiff::civil::DateTime;

use super::parts::Token::{Mark, Number, Word};
use super::parts::{DateOrder, Token, month_of, tokens, weekday_of};
use super::zone::Zone;
use crate::digits;

/// The longest text that is searched, in bytes.
const TEXT_BYTES_MAX: usize = 256;

/// A time by the clocks of a venue.
#[derive(Clone, Copy)]
pub(crate) struct Local(DateTime);

impl Local {
    pub fn of(ms: u64, zone: &Zone) -> Option<Local> {
        Some(Local(zone.zone().to_datetime(Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?)))
    }

    pub fn has_day_of(self, other: Local) -> bool {
        self.0.date() == other.0.date()
    }
}

#[derive(Default)]
pub(crate) struct Mention {
    /// Each reading of a day: its month, its day, and the last two digits of its year.
    days: Vec<(i32, i32, Option<i32>)>,
    weekdays: Vec<i8>,
    /// Each time of day with the hours that it can mean, and its minute.
    clocks: Vec<([i32; 2], i32)>,
    /// The numbers that are no time of day.
    numbers: Vec<i32>,
}

fn number(token: Option<&Token>, digits_max: usize) -> Option<i32> {
    match token {
        Some(Number(digits)) if digits.len() <= digits_max => digits.parse().ok(),
        _ => None,
    }
}

fn word(token: Option<&Token>) -> &str {
    if let Some(Word(word)) = token { word } else { "" }
}

/// Returns the time of day with which the tokens begin, and the number of its tokens.
fn clock(tokens: &[Token]) -> Option<(([i32; 2], i32), usize)> {
    let has_unit = |at: usize| ["am", "pm", "uhr", "h"].contains(&word(tokens.get(at)));
    let (hour, minute) = (number(tokens.first(), 2)?, number(tokens.get(2), 2));
    let (minute, length) = match (tokens.get(1), minute) {
        (Some(Mark(':')), Some(minute)) => (minute, if tokens.get(3) == Some(&Mark(':')) { 5 } else { 3 }),
        (Some(Mark('.')), Some(minute)) if has_unit(3) => (minute, 3),
        (Some(Word(unit)), Some(minute)) if unit == "h" => (minute, 3),
        _ if has_unit(1) => (0, 1),
        _ => return None,
    };
    let hours = match word(tokens.get(length)) {
        "am" => [hour % 12; 2],
        "pm" => [hour % 12 + 12; 2],
        _ => [hour, hour + 12],
    };
    Some(((hours, minute), length))
}

impl Mention {
    pub fn of(text: &str, order: Option<DateOrder>) -> Mention {
        let all = if text.len() <= TEXT_BYTES_MAX { tokens(&digits::ascii(text)) } else { Vec::new() };
        let (mut mention, mut rest, mut at) = (Mention::default(), Vec::new(), 0);
        while at < all.len() {
            match (clock(&all[at..]), &all[at]) {
                (Some((clock, length)), _) => {
                    mention.clocks.push(clock);
                    rest.push(Mark(':'));
                    at += length - 1;
                }
                (_, Word(word)) if ["st", "nd", "rd", "th", "er", "of", "de"].contains(&word.as_str()) => {}
                (_, token) => rest.push(token.clone()),
            }
            at += 1;
        }
        mention.numbers = rest.iter().filter_map(|token| number(Some(token), 9)).collect();
        // `so` and `di` are words too, and `mar` is a month.
        let words = rest.iter().map(|token| word(Some(token))).filter(|word| word.len() > 2);
        mention.weekdays = words.filter_map(weekday_of).collect();
        mention.add_named_months(&rest);
        if mention.days.is_empty() {
            mention.add_numeric(&rest, order);
        }
        mention
    }

    /// Adds `3 Feb`, `Feb 3`, and both days of `3-4 Feb`.
    fn add_named_months(&mut self, tokens: &[Token]) {
        let tokens: Vec<&Token> = tokens.iter().filter(|token| !matches!(token, Mark(mark) if *mark != ':')).collect();
        let day = |token: &&Token| number(Some(*token), 2).filter(|day| *day <= 31);
        for (at, month) in tokens.iter().enumerate().filter_map(|(at, it)| Some((at, month_of(word(Some(*it)))?))) {
            let days = tokens[..at].iter().rev().map_while(day).chain(tokens[at + 1..].iter().map_while(day));
            self.days.extend(days.map(|day| (i32::from(month), day, None)));
        }
    }

    /// Adds `2035. 02. 03.`, `20350203`, `3/2/35` and `3.2.`.
    fn add_numeric(&mut self, tokens: &[Token], order: Option<DateOrder>) {
        let mut at = 0;
        while at < tokens.len() {
            let (first, mark) =
                (number(tokens.get(at), 8), tokens.get(at + 1).filter(|it| matches!(it, Mark('.' | '/' | '-'))));
            let second = mark.and_then(|_| number(tokens.get(at + 2), 2));
            let third = second.filter(|_| tokens.get(at + 3) == mark).and_then(|_| number(tokens.get(at + 4), 4));
            match (first, second, third) {
                (Some(all @ 20_000_101..), ..) => {
                    self.days.push((all / 100 % 100, all % 100, Some(all / 10_000 % 100)))
                }
                (Some(year @ 2_000..), Some(month), Some(day)) => self.days.push((month, day, Some(year % 100))),
                (Some(first), Some(second), year) if year.is_some() || mark != Some(&Mark('-')) => {
                    let (year, is_dotted) = (year.map(|year| year % 100), mark == Some(&Mark('.')));
                    self.days
                        .extend((is_dotted || order != Some(DateOrder::MonthFirst)).then_some((second, first, year)));
                    self.days
                        .extend((!is_dotted && order != Some(DateOrder::DayFirst)).then_some((first, second, year)));
                }
                _ => {}
            }
            at += if third.is_some() { 5 } else { 1 };
        }
        self.days.retain(|(month, day, _)| (1..=12).contains(month) && (1..=31).contains(day));
    }

    pub fn has_day(&self) -> bool {
        !self.days.is_empty()
    }

    pub fn has_clock(&self) -> bool {
        !self.clocks.is_empty()
    }

    /// Returns whether the text names the day of a time. A time of day with no other number names every day.
    pub fn fits_day(&self, Local(at): Local) -> bool {
        let (year, month, day) = (i32::from(at.year()), i32::from(at.month()), i32::from(at.day()));
        let has_weekday = self.weekdays.contains(&at.weekday().to_monday_zero_offset());
        if self.days.is_empty() {
            let is_bare_clock = self.has_clock() && self.weekdays.is_empty() && self.numbers.is_empty();
            return is_bare_clock || (has_weekday && self.numbers.iter().all(|number| [day, year].contains(number)));
        }
        let years = || self.numbers.iter().filter(|number| (2_000..2_100).contains(*number));
        self.days.iter().any(|it| (it.0, it.1) == (month, day) && it.2.is_none_or(|short| short == year % 100))
            && (years().next().is_none() || years().any(|number| *number == year))
            && (has_weekday || self.weekdays.is_empty())
    }

    /// Returns whether one of the text's first `count` times of day is that of a time.
    pub fn fits_clock(&self, Local(at): Local, count: usize) -> bool {
        let (hour, own) = (i32::from(at.hour()), i32::from(at.minute()));
        self.clocks.iter().take(count).any(|(hours, minute)| hours.contains(&hour) && *minute == own)
    }
}

//! Extracts the date, the time of day and the zone from a string.

use jiff::civil::{Date, DateTime, Time};
use jiff::fmt::temporal::{Pieces, PiecesOffset};
use jiff::tz::Offset;

use super::zone::Zone;
use crate::{ParseError, digits};

/// Which number comes first in `01/02/2027`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DateOrder {
    DayFirst,
    MonthFirst,
}

/// A local date and time, and its zone.
pub(super) struct Written {
    pub at: DateTime,
    pub place: Place,
}

/// The zone that a text names.
pub(super) enum Place {
    Unnamed,
    Offset(Offset),
    Zone(Zone),
    /// Such as `CET`.
    Abbreviation(String),
}

/// Names of months: English, German, Spanish, French, Italian, Portuguese, Dutch, Turkish. Prefixes are not enough: the
/// Finnish `marraskuu` is November.
const MONTHS: [&str; 12] = [
    "jan january januar jänner jän enero ene janvier janv gennaio janeiro januari ocak oca",
    "feb february februar febrero février fevrier févr fév fev febbraio fevereiro februari şubat şub",
    "mar march märz maerz mär mrz marzo mars março maart mrt mart",
    "apr april abril abr avril avr aprile nisan nis",
    "may mai mayo maggio mag maio mei mayıs mayis",
    "jun june juni junio juin giugno giu junho haziran haz",
    "jul july juli julio juillet juil luglio lug julho temmuz tem",
    "aug august agosto ago août aout augustus ağustos ağu",
    "sep sept september septiembre setiembre septembre settembre set setembro eylül eyl",
    "oct october oktober okt octubre octobre ottobre ott outubro ekim eki",
    "nov november noviembre novembre novembro kasım kasim kas",
    "dec december dezember dez diciembre dic décembre decembre déc dicembre dezembro aralık aralik ara",
];

/// Words next to a date and a time that do not change their meaning.
const FILLERS: &str = "at on the of from um am ab den de del el la las a à le th st nd rd er h hrs hours uhr horas heures saat às \
    alle ore om";

/// Names of weekdays, Monday first: English, German, Spanish, French, Turkish.
const WEEKDAYS: [&str; 7] = [
    "mo mon monday montag lun lunes lundi pazartesi",
    "di tue tues tuesday dienstag martes mardi salı sali",
    "mi wed wednesday mittwoch mié mie miércoles mer mercredi çarşamba",
    "do thu thur thurs thursday donnerstag jue jueves jeu jeudi perşembe",
    "fr fri friday freitag vie viernes ven vendredi cuma",
    "sa sat saturday samstag sáb sab sábado sam samedi cumartesi",
    "so sun sunday sonntag dom domingo dim dimanche pazar",
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Token {
    Number(String),
    Word(String),
    Mark(char),
}

use Token::{Mark, Number, Word};

pub(super) fn read(text: &str, order: Option<DateOrder>) -> Result<Written, ParseError> {
    let ascii = digits::ascii(text);
    if is_span(&ascii) {
        let message = format!(
            "“{text}” can name an end or an offset from UTC after its time. Write the start alone, or 2027-07-25T19:10-07:00"
        );
        return Err(ParseError::ambiguous(message));
    }
    if let Some(written) = iso(&ascii) {
        return written;
    }
    let unread = || ParseError::invalid(format!("“{text}” is not a date. Write it as 2027-07-25 19:10"));
    let no_date = |tokens: &[Token]| match date_of(tokens, None) {
        Ok(dates) if dates.is_empty() => ParseError::invalid(format!("“{text}” names a day that does not exist")),
        _ => unread(),
    };
    let (ascii, zone) = take_zone(&ascii);
    let mut tokens = tokens(&ascii);
    let (time, end) = take_time(&mut tokens).ok_or_else(|| match date_of(&tokens, order) {
        Ok(dates) if !dates.is_empty() => no_time(text),
        _ => no_date(&tokens),
    })?;
    let time = time.ok_or_else(unread)?;
    let place = match zone {
        Some(zone) => Place::Zone(zone),
        None => take_place(&mut tokens, end).ok_or_else(unread)?,
    };
    let dates = date_of(&tokens, order).map_err(|_| unread())?;
    let weekday = tokens.iter().find_map(|token| if let Word(word) = token { weekday_of(word) } else { None });
    let is_meant = |date: &Date| weekday.is_none_or(|weekday| date.weekday().to_monday_zero_offset() == weekday);
    let fitting: Vec<Date> = dates.iter().copied().filter(is_meant).collect();
    match fitting[..] {
        [date] => Ok(Written { at: date.to_datetime(time), place }),
        [] => Err(match dates.first() {
            Some(date) => {
                let date = date.strftime("%-d %B %Y is a %A");
                ParseError::invalid(format!("“{text}” names another weekday than its date has: {date}"))
            }
            None => no_date(&tokens),
        }),
        [first, second, ..] => {
            let [first, second] = [first, second].map(|date| date.strftime("%-d %B %Y").to_string());
            Err(ParseError::ambiguous(format!("“{text}” can be {first} or {second}. Write the year first: 2027-07-25")))
        }
    }
}

/// Returns whether a text ends like `19:10-22:00` or `19 Uhr - 22 Uhr`. An offset after a time in that form has a `T`
/// before the time, seconds, or four digits.
fn is_span(text: &str) -> bool {
    let is_short = |text: &str| (1..=2).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit());
    let Some((before, after)) = text.rsplit_once('-') else { return false };
    let is_unit = |character: char| character.is_alphabetic() || " .".contains(character);
    let clock = before.trim_end_matches(is_unit);
    let unit = before[clock.len()..].trim_matches([' ', '.']).to_lowercase();
    let is_clock = clock.rsplit([' ', ',']).next().is_some_and(|word| match word.split_once([':', 'h', '.']) {
        Some((hour, minute)) => is_short(hour) && is_short(minute) && !["gmt", "utc"].contains(&unit.as_str()),
        None => is_short(word) && ["", "uhr", "h", "am", "pm"].contains(&unit.as_str()),
    });
    is_clock && after.trim_start().split(|character: char| !character.is_ascii_digit()).next().is_some_and(is_short)
}

/// Returns whether a spreadsheet may have made a date of two numbers: `5-6` becomes `5-Jun`, `Jun-05`, `05. Jun` or
/// `05.06.2027`.
pub(super) fn is_made_of_numbers(text: &str) -> bool {
    let tokens = tokens(&digits::ascii(text));
    match &tokens[..] {
        // `SET-5` is a name.
        [Number(number), Mark('-' | '.'), Word(word)] | [Word(word), Mark('-'), Number(number)] => {
            number.len() <= 2 && word != "set" && month_of(word).is_some()
        }
        [Number(first), Mark(_), Number(_), Mark(_), Number(last)] => {
            let has_year = [first, last].iter().any(|number| number.len() == 4 && number.starts_with("20"));
            has_year && date_of(&tokens, None).is_ok_and(|dates| !dates.is_empty())
        }
        _ => false,
    }
}

/// Returns whether a text is a time of day without a date.
pub(super) fn is_time_of_day(text: &str) -> bool {
    let mut tokens = tokens(&digits::ascii(text));
    // `19.30` is a day and a month, or a time. Next to a complete date it is the time.
    if matches!(&tokens[..], [Number(hour), Mark('.'), Number(minute)] if hour.len() <= 2 && minute.len() == 2) {
        return true;
    }
    let is_time = matches!(take_time(&mut tokens), Some((Some(_), _)));
    is_time && tokens.iter().all(|token| matches!(token, Word(word) if is_filler(word)))
}

fn no_time(text: &str) -> ParseError {
    ParseError { code: "no_time", message: format!("“{text}” has no time of day. Write it as 2027-07-25 19:10") }
}

/// Parses ISO 8601 and similar machine-written formats. `None` for any other format.
fn iso(text: &str) -> Option<Result<Written, ParseError>> {
    let pieces = Pieces::parse(text).ok()?;
    let Some(time) = pieces.time() else { return Some(Err(no_time(text))) };
    let place = match (pieces.offset(), pieces.time_zone_annotation().is_some()) {
        (Some(PiecesOffset::Zulu), _) => Place::Offset(Offset::UTC),
        (Some(PiecesOffset::Numeric(numeric)), _) => Place::Offset(numeric.offset()),
        (None, true) => {
            let name = text.split_once('[')?.1.split(']').next()?;
            Place::Zone(Zone::read(name).ok()?)
        }
        _ => Place::Unnamed,
    };
    Some(Ok(Written { at: pieces.date().to_datetime(time), place }))
}

pub(super) fn order_of(text: &str) -> Option<DateOrder> {
    let mut tokens = tokens(&digits::ascii(text));
    take_time(&mut tokens);
    let is_of = |order| date_of(&tokens, Some(order)).is_ok_and(|dates| !dates.is_empty());
    let has_order = tokens.iter().any(|token| matches!(token, Mark('/' | '-')));
    let is_numeric = !tokens.iter().any(|token| matches!(token, Word(_)));
    let starts_with_year = matches!(tokens.first(), Some(Number(digits)) if digits.len() == 4);
    // The year can come first in `27-07-25`.
    let is_short = tokens.contains(&Mark('-')) && matches!(tokens.last(), Some(Number(digits)) if digits.len() == 2);
    match (is_of(DateOrder::DayFirst), is_of(DateOrder::MonthFirst)) {
        _ if !has_order || !is_numeric || starts_with_year || is_short => None,
        (true, false) => Some(DateOrder::DayFirst),
        (false, true) => Some(DateOrder::MonthFirst),
        _ => None,
    }
}

/// Returns the text without a zone's name such as `Europe/Berlin`, and that zone.
fn take_zone(text: &str) -> (String, Option<Zone>) {
    let is_name = |word: &&str| word.contains('/') && word.starts_with(char::is_alphabetic);
    let found = text.split(' ').find(is_name).and_then(|word| Some((word, Zone::read(word).ok()?)));
    match found {
        Some((word, zone)) => (text.replacen(word, "", 1), Some(zone)),
        None => (text.to_string(), None),
    }
}

pub(super) fn tokens(text: &str) -> Vec<Token> {
    // In lower case, the Turkish `İ` keeps its dot as a separate character.
    let text = text.to_lowercase().replace('\u{307}', "").replace("a. m.", "am").replace("p. m.", "pm");
    let text = text.replace("a.m.", "am").replace("p.m.", "pm");
    // `2027年7月25日`, and the same in Korean.
    let text = text.replace(['年', '月', '년', '월'], "-").replace(['日', '일'], " ");
    let mut tokens: Vec<Token> = Vec::new();
    let mut is_new = true;
    for character in text.chars() {
        match (tokens.last_mut().filter(|_| !is_new), character) {
            // A point after a word ends an abbreviation: `So., 25.07.2027`.
            (_, ' ' | ',' | '،' | '|' | '@') | (Some(Word(_)), '.') => {
                is_new = true;
                continue;
            }
            (Some(Number(digits)), '0'..='9') => digits.push(character),
            (_, '0'..='9') => tokens.push(Number(character.into())),
            (Some(Word(word)), _) if character.is_alphabetic() => word.push(character),
            _ if character.is_alphabetic() => tokens.push(Word(character.into())),
            _ => tokens.push(Mark(character)),
        }
        is_new = false;
    }
    for token in &mut tokens {
        // AM and PM in Arabic.
        match token {
            Word(word) if word.as_str() == "ص" => *word = "am".into(),
            Word(word) if word.as_str() == "م" => *word = "pm".into(),
            _ => {}
        }
    }
    tokens
}

/// Removes the time of day from the tokens. Returns it, `None` for an impossible time, and its position.
fn take_time(tokens: &mut Vec<Token>) -> Option<(Option<Time>, usize)> {
    let number = |at: usize| match tokens.get(at) {
        Some(Number(digits)) if digits.len() <= 2 => digits.parse::<i8>().ok(),
        _ => None,
    };
    let word = |at: usize| match tokens.get(at) {
        Some(Word(word)) => word.as_str(),
        _ => "",
    };
    let is = |at: usize, mark: char| tokens.get(at) == Some(&Mark(mark));
    let half = |at: usize| ["am", "pm"].contains(&word(at)) && at > 0 && number(at - 1).is_some();
    // The hour in `7.30 pm` and `20.30 h`, whose unit is at this position.
    let dotted = |at: usize| {
        let has_minutes = matches!(tokens.get(at - 1), Some(Number(digits)) if digits.len() == 2);
        (at >= 3 && has_minutes && is(at - 2, '.')).then(|| number(at - 3)).flatten()
    };
    let colon = (1..tokens.len()).find(|at| is(*at, ':'));
    let (start, mut end, hour, minute) = if let Some(at) = colon {
        (at - 1, at + 2, number(at - 1)?, number(at + 1)?)
    } else if let Some(at) = (1..tokens.len()).find(|at| word(*at) == "uhr") {
        match (at >= 3 && is(at - 2, '.')).then(|| number(at - 3)).flatten() {
            Some(hour) => (at - 3, at, hour, number(at - 1)?),
            None => (at - 1, at, number(at - 1)?, 0),
        }
    } else if let Some(at) = (1..tokens.len()).find(|at| word(*at) == "h" && number(*at - 1).is_some()) {
        match (number(at + 1), dotted(at)) {
            (Some(minute), _) => (at - 1, at + 2, number(at - 1)?, minute),
            (None, Some(hour)) => (at - 3, at + 1, hour, number(at - 1)?),
            (None, None) => (at - 1, at + 1, number(at - 1)?, 0),
        }
    } else if let Some(hour) = after_year(&tokens[..]).then(|| dotted(tokens.len())).flatten() {
        (tokens.len() - 3, tokens.len(), hour, number(tokens.len() - 1)?)
    } else {
        let at = (1..tokens.len()).find(|at| half(*at))?;
        match dotted(at) {
            Some(hour) => (at - 3, at, hour, number(at - 1)?),
            None => (at - 1, at, number(at - 1)?, 0),
        }
    };
    let mut second = 0;
    if colon.is_some() && is(end, ':') {
        (second, end) = (number(end + 1)?, end + 2);
        if is(end, '.') && matches!(tokens.get(end + 1), Some(Number(fraction)) if fraction.len() <= 9) {
            end += 2;
        }
    }
    let hour = match word(end) {
        "am" | "pm" if !(1..=12).contains(&hour) => -1,
        "am" => hour % 12,
        "pm" => hour % 12 + 12,
        _ => hour,
    };
    end += usize::from(["am", "pm", "uhr"].contains(&word(end)));
    let start = start - usize::from(follows_dash(&tokens[..start]));
    tokens.drain(start..end);
    Some((Time::new(hour, minute, second, 0).ok(), start))
}

/// Returns whether a dash between a year and the time is the last of these tokens: `25.07.2027 - 19:30`. After another
/// number, it stands between two times.
fn follows_dash(tokens: &[Token]) -> bool {
    matches!(tokens, [.., Number(year), Mark('-' | '–' | '—' | '/')] if year.len() == 4)
}

/// Returns whether three tokens at the end follow a year, as in `25.07.2027 19.30`.
fn after_year(tokens: &[Token]) -> bool {
    matches!(tokens, [.., Number(year), _, _, _] if year.len() == 4)
}

/// Removes an offset or a zone's abbreviation from the tokens: it follows the time, at `at`.
fn take_place(tokens: &mut Vec<Token>, at: usize) -> Option<Place> {
    let mut end = at;
    let mut place = Place::Unnamed;
    match tokens.get(at) {
        Some(Word(word)) if ["z", "utc", "gmt"].contains(&word.as_str()) => {
            (place, end) = (Place::Offset(Offset::UTC), at + 1);
        }
        Some(Word(word)) if (2..=5).contains(&word.len()) && month_of(word).is_none() && !is_filler(word) => {
            (place, end) = (Place::Abbreviation(word.to_uppercase()), at + 1);
        }
        _ => {}
    }
    if let (Some(Mark(sign @ ('+' | '-'))), Some(Number(digits))) = (tokens.get(end), tokens.get(end + 1)) {
        let (hours, mut minutes) = digits.split_at(digits.len().min(2));
        end += 2;
        if let (Some(Mark(':')), Some(Number(rest)), "") = (tokens.get(end), tokens.get(end + 1), minutes) {
            (minutes, end) = (rest.as_str(), end + 2);
        }
        let minutes = format!("0{minutes}").parse::<i32>().ok().filter(|minutes| *minutes < 60)?;
        let seconds = hours.parse::<i32>().ok()? * 3_600 + minutes * 60;
        place = Place::Offset(Offset::from_seconds(if *sign == '-' { -seconds } else { seconds }).ok()?);
    }
    tokens.drain(at..end);
    Some(place)
}

/// Returns whether a word contains no date, time or place.
fn is_filler(word: &str) -> bool {
    weekday_of(word).is_some() || FILLERS.split_whitespace().any(|filler| filler == word)
}

/// Returns the number of days from Monday to the weekday that a word names.
pub(super) fn weekday_of(word: &str) -> Option<i8> {
    let at = WEEKDAYS.iter().position(|names| names.split_whitespace().any(|name| name == word))?;
    i8::try_from(at).ok()
}

pub(super) fn month_of(word: &str) -> Option<i8> {
    let at = MONTHS.iter().position(|names| names.split_whitespace().any(|name| name == word))?;
    i8::try_from(at + 1).ok()
}

/// Returns the dates that tokens can mean, each once, or an error if they are no date.
fn date_of(tokens: &[Token], order: Option<DateOrder>) -> Result<Vec<Date>, ()> {
    let rest: Vec<&Token> = tokens.iter().filter(|token| !matches!(token, Word(word) if is_filler(word))).collect();
    let month = rest.iter().find_map(|token| if let Word(word) = token { month_of(word) } else { None });
    let dates = match (&rest[..], month) {
        ([Number(first), Mark(mark), Number(second), Mark(again), Number(third)], None) if mark == again => {
            numeric([first, second, third], *mark, order)
        }
        (_, Some(month)) => {
            let is_other = |token: &&&Token| !matches!(token, Word(_) | Mark('.' | '-' | '/'));
            let words = rest.iter().filter(|token| matches!(token, Word(_))).count();
            match rest.iter().filter(is_other).copied().collect::<Vec<_>>()[..] {
                [Number(year), Number(day)] if words == 1 && year.len() == 4 => vec![date(year, month, day)],
                [Number(day), Number(year)] if words == 1 => vec![date(year, month, day)],
                _ => return Err(()),
            }
        }
        _ => return Err(()),
    };
    let mut dates: Vec<Date> = dates.into_iter().flatten().collect();
    dates.sort();
    dates.dedup();
    Ok(dates)
}

/// Returns the dates that three numbers can mean. With points, the order is day, month, year, unless a year of four
/// digits comes first.
fn numeric([first, second, third]: [&String; 3], mark: char, order: Option<DateOrder>) -> Vec<Option<Date>> {
    let month = |text: &str| text.parse::<i8>().unwrap_or(0);
    let (day_first, month_first) = (date(third, month(second), first), date(third, month(first), second));
    let year_first = date(first, month(second), third);
    match (mark, order) {
        ('.' | '/' | '-', _) if first.len() == 4 => vec![year_first],
        ('.', _) | ('/' | '-', Some(DateOrder::DayFirst)) => vec![day_first],
        ('/' | '-', Some(DateOrder::MonthFirst)) => vec![month_first],
        // A year of two digits can be the first number as well.
        ('/' | '-', None) if third.len() == 2 && first.len() == 2 => vec![day_first, month_first, year_first],
        ('/' | '-', None) => vec![day_first, month_first],
        _ => Vec::new(),
    }
}

/// Returns a date. Its year has four digits, or the last two digits of a year of this century.
fn date(year: &str, month: i8, day: &str) -> Option<Date> {
    let century = match year.len() {
        4 => 0,
        2 => 2_000,
        _ => return None,
    };
    Date::new(century + year.parse::<i16>().ok()?, month, day.parse().ok()?).ok()
}

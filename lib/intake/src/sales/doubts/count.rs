//! Finds columns whose values look like a number of tickets or a status, and that are not read as such.

use std::collections::HashSet;

use super::values::{COLUMNS_MAX, Listed, VALUE_CHARS_MAX, Values, quoted};
use crate::file::columns::{Column, key};
use crate::sales::fields::Field;
use crate::sales::status;

/// Most orders have at most this many tickets.
const USUAL_QUANTITY_MAX: usize = 10;
/// This many ascending numbers count the lines, whatever their header is.
const COUNTER_LINES_MIN: usize = 5;
/// A column of states has at most this many different values.
const STATES_MAX: usize = 5;

/// With `is_proven`, the list has the number of tickets that the user expects, which settles the vaguer doubts.
pub(super) fn doubts(listed: &Listed, is_proven: bool) -> Vec<String> {
    let header = listed.header;
    // “Nombre”, “Amount” and “Item” have two meanings.
    let can_count = |column: &Values| match column.field {
        None | Some(Field::Name | Field::Shared(Column::Category)) => true,
        Some(Field::Total) => key(column.name) == "amount" && header.at(Field::Shared(Column::Quantity)).is_none(),
        Some(_) => false,
    };
    let quantities = listed.columns().filter(can_count).filter_map(|column| column.as_quantity());
    let mut warnings: Vec<String> = quantities.take(COLUMNS_MAX).collect();
    let unread = || listed.columns().filter(|column| column.field.is_none());
    if listed.lacks(Field::Shared(Column::Quantity)) && listed.lacks(Field::Barcode) && !is_proven {
        warnings.extend(unread().filter_map(|column| column.as_companions()).take(COLUMNS_MAX));
    }
    let of_tickets = [Column::Category, Column::Seat, Column::SeatFrom, Column::Quantity].map(Field::Shared);
    let lacks_price = header.at(Field::Shared(Column::Price)).is_none();
    if of_tickets.into_iter().all(|field| listed.lacks(field)) && lacks_price && !is_proven {
        warnings.extend(listed.columns().find_map(|column| column.as_totals()));
    }
    let (mut states, mut possible) = (Vec::new(), Vec::new());
    let has_status = header.at(Field::Status).or(header.at(Field::Cancelled)).is_some();
    for column in unread() {
        match column.as_status() {
            Some(warning) => states.push(warning),
            None if has_status || is_proven => {}
            None => possible.extend(column.few_values()),
        }
    }
    warnings.extend(states.into_iter().take(COLUMNS_MAX));
    if !possible.is_empty() {
        possible.sort_by_key(|(count, _)| *count);
        let columns: Vec<String> = possible.into_iter().take(COLUMNS_MAX).map(|(_, words)| words).collect();
        warnings.push(format!("Check whether a column that is not read marks cancelled lines: {}", columns.join("; ")));
    }
    warnings
}

/// Returns the number in `4`, or the sum in `2 x Adult, 1 x Child` and `Adult (x3)`.
pub fn quantity(text: &str) -> Option<usize> {
    let number = |word: &str| word.parse::<u16>().ok().map(usize::from);
    if let Some(count) = number(text.trim_suffix(".0")) {
        return Some(count);
    }
    let text = text.to_lowercase().replace('×', " x ");
    let words: Vec<&str> = text.split([' ', ',', ';', '(', ')', '\n']).filter(|word| !word.is_empty()).collect();
    let factor = |at: usize| match words[at] {
        "x" => words[..at].last().and_then(|word| number(word)).or_else(|| number(words.get(at + 1)?)),
        word => number(word.strip_suffix('x').or(word.strip_prefix('x'))?),
    };
    (0..words.len()).filter_map(factor).reduce(|sum, count| sum + count)
}

impl Values<'_> {
    /// Returns a warning if the values are small numbers that differ from the lines' numbers of tickets.
    fn as_quantity(&self) -> Option<String> {
        let counts: Vec<usize> = self.filled().map(|(_, text)| quantity(text)).collect::<Option<_>>()?;
        let last_word = self.last_word();
        let can_count_lines =
            counts.len() >= COUNTER_LINES_MIN || ["", "number", "no", "nr"].contains(&last_word.as_str());
        let counts_lines = can_count_lines && counts.is_sorted_by(|count, next| count < next);
        let usual = counts.iter().filter(|count| **count <= USUAL_QUANTITY_MAX).count();
        if last_word == "id" || counts_lines || usual * 2 < counts.len() || counts.iter().all(|count| *count <= 1) {
            return None;
        }
        let differing = || self.filled().zip(&counts).filter(|(((_, tickets), _), count)| tickets != *count);
        let (((row, tickets), text), _) = differing().find(|(_, count)| **count > 1).or_else(|| differing().next())?;
        Some(format!(
            "The column {} looks like a number of tickets, and is not read as one. Line {} has {} there, and gives {tickets}",
            self.title(),
            row.line,
            quoted(text)
        ))
    }

    /// Returns a warning if the values are totals that differ, as in a list of orders that does not count their tickets.
    fn as_totals(&self) -> Option<String> {
        let is_total = self
            .field
            .map_or_else(|| key(self.name).contains("total"), |it| [Field::Total, Field::OrderTotal].contains(&it));
        let mut totals = self.filled().filter(|(_, text)| is_total && text.contains(|it| matches!(it, '1'..='9')));
        let (_, first) = totals.next()?;
        let (_, other) = totals.find(|(_, text)| *text != first)?;
        let (title, first, other) = (self.title(), quoted(first), quoted(other));
        Some(format!(
            "The column {title} has {first} and {other}, but each line gives one ticket. If the lines are whole orders, \
             export the list of tickets instead"
        ))
    }

    /// Returns a warning if some lines have 1, and the others 0 or nothing, as for people who bring somebody.
    fn as_companions(&self) -> Option<String> {
        let ((row, _), _) = self.all().find(|(_, text)| *text == "1")?;
        let is_mixed =
            self.all().any(|(_, text)| text != "1") && self.filled().all(|(_, text)| ["0", "1"].contains(&text));
        let (title, line) = (self.title(), row.line);
        is_mixed.then(|| {
            format!("The column {title} has 1 on some lines, such as {line}. It is not read, and adds no tickets")
        })
    }

    /// Returns a warning if a value may say that its line is not valid.
    fn as_status(&self) -> Option<String> {
        let is_of_states = status::is_header(self.name);
        let mut harmless = Vec::new();
        for ((row, _), text) in self.filled().filter(|(_, text)| text.len() <= 4 * VALUE_CHARS_MAX) {
            if harmless.contains(&text) {
                continue;
            }
            // `0,00 €` is no refund.
            let is_zero = text.contains('0') && !text.contains(|it: char| it.is_ascii_digit() && it != '0');
            if status::read(text, self.name).map_or(is_of_states && !is_zero, |status| !status.has_ticket()) {
                let (title, line, text) = (self.title(), row.line, quoted(text));
                let all = self.listed().map(|words| format!(". Its values are {words}")).unwrap_or_default();
                return Some(format!(
                    "The column {title} looks like a status, and is not read. Line {line} has {text} there, and counts as valid{all}"
                ));
            }
            harmless.push(text);
            // It is a column of names or numbers.
            if harmless.len() > 10 * STATES_MAX {
                break;
            }
        }
        None
    }

    /// Returns all different values, if they are several and few.
    fn listed(&self) -> Option<String> {
        let mut seen = HashSet::new();
        let values = self.filled().filter(|(_, text)| seen.insert(*text)).map(|(_, text)| quoted(text));
        let values: Vec<String> = values.take(2 * STATES_MAX + 1).collect();
        (2..=2 * STATES_MAX).contains(&values.len()).then(|| values.join(", "))
    }

    /// Returns the number of different values and the column in words, if it divides the lines into a few groups, or
    /// has a day for some.
    fn few_values(&self) -> Option<(usize, String)> {
        let mut values: Vec<&str> = Vec::new();
        for (_, text) in self.all() {
            let is_amount = !text.contains(char::is_alphabetic) && text.len() > 1 && !status::has_day(text);
            if is_amount || text.contains('@') || text.chars().count() > VALUE_CHARS_MAX {
                return None;
            }
            if values.len() <= STATES_MAX && !values.contains(&text) {
                values.push(text);
            }
        }
        let is_few = (2..=STATES_MAX).contains(&values.len()) && values.len() < self.lines.len();
        let has_days = values.iter().any(|text| status::has_day(text));
        let is_telling = if has_days { values.contains(&"") } else { is_few };
        let shown: Vec<String> = values.iter().filter(|text| !text.is_empty()).map(|text| quoted(text)).collect();
        is_telling.then(|| (values.len(), format!("{} has {}", self.title(), shown.join(", "))))
    }
}

//! Dates in which a spreadsheet has swapped day and month.
//!
//! A US Excel reads 05/07/2027 in a British list as 7 May. It keeps 25/07/2027 as a string, because there is no
//! 25th month. So a column with such strings has no date after the 12th of a month, and each of its dates looks right.

use super::sheet::{Cell, Row};
use crate::text::clipped;
use crate::{ParseError, moment};

/// The maximum number of characters of the kept string that each line's fault quotes.
const KEPT_CHARS_MAX: usize = 40;

/// Returns a string that a spreadsheet has left unconverted in a date column, if it has probably swapped the column's
/// dates.
pub(crate) fn kept_text(rows: &[Row], column: usize) -> Option<String> {
    let mut kept = None;
    for cell in rows.iter().map(|row| row.cell(column)) {
        match cell {
            Cell::Date(date) if month_and_day(date).is_none_or(|(_, day)| day > "12") => return None,
            Cell::Text(text) if is_plain(text) => {
                // An ambiguous string shows that the spreadsheet did not convert this column.
                moment::order_of(text)?;
                kept = kept.or(Some(text));
            }
            _ => {}
        }
    }
    kept.map(|text| clipped(text.trim(), KEPT_CHARS_MAX))
}

/// Returns the error for a date that may be swapped.
pub(crate) fn refusal(cell: &Cell, kept: &str) -> Option<ParseError> {
    let Cell::Date(date) = cell else { return None };
    let (month, day) = month_and_day(date)?;
    let message = format!(
        "“{date}” may have day and month swapped: the spreadsheet did not take “{kept}” for a date. Import the original \
         file, or type all dates again with the year first"
    );
    (month != day).then(|| ParseError::ambiguous(message))
}

/// Returns the month and the day of a date in ISO 8601, with two digits each.
fn month_and_day(date: &str) -> Option<(&str, &str)> {
    Some((date.get(5..7)?, date.get(8..10)?))
}

/// Returns whether a text has nothing but numbers, as spreadsheets read them: `25/07/2027 7:30 pm`.
fn is_plain(text: &str) -> bool {
    let text = text.trim().to_ascii_uppercase();
    let clock = text.strip_suffix(" AM").or_else(|| text.strip_suffix(" PM")).unwrap_or(&text);
    !clock.is_empty() && clock.chars().all(|character| character.is_ascii_digit() || "/-: ".contains(character))
}

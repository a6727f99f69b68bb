//! Single cells, with what spreadsheets and programs make of the texts in them.

use holdfast_ledger::money::{Currency, Decimal};

use super::columns::Column;
use super::garbled;
use super::sheet::Cell;
use crate::price::Price;
use crate::text::tidy;
use crate::{ParseError, currency, digits, moment};

/// Texts that spreadsheets show instead of a value that they cannot compute or fit into its column, also in German,
/// Spanish and French.
const SHEET_ERRORS: &str = "#N/A #REF! #VALUE! #DIV/0! #NAME? #NULL! #NUM! ### #SPILL! #CALC! #FIELD! #BLOCKED! #CONNECT! #BUSY! \
    #WERT! #BEZUG! #ZAHL! #ÜBERLAUF! #¡VALOR! #¡REF! #¡DIV/0! #¡NUM! #¿NOMBRE? #VALEUR! #NOM? #NOMBRE!";

/// Texts that programs and people write into a cell that has nothing.
const ABSENT: [&str; 8] = ["n/a", "nan", "null", "none", "nil", "-", "–", "—"];

/// Returns whether a cell stands for no value, such as `n/a`. Titles, events and ids are always values.
pub(super) fn is_absent(cell: &Cell, column: Column) -> bool {
    let is_name = matches!(column, Column::Title | Column::EventName | Column::ExternalId);
    !is_name && is_nothing(cell.text())
}

/// Returns whether a text is one that is written where there is no value: `n/a`.
pub(super) fn is_nothing(text: &str) -> bool {
    ABSENT.contains(&text.trim().to_lowercase().as_str())
}

/// Returns the text of a cell, unless a spreadsheet has turned it into a date or a number.
pub(super) fn text(cell: &Cell, column: Column) -> Result<Option<String>, ParseError> {
    garbled::check(cell.text())?;
    let is_place = matches!(column, Column::Section | Column::Row | Column::Seat);
    let text = match column {
        // An id is compared byte by byte, also with those of earlier imports.
        Column::ExternalId => cell.text().trim().to_string(),
        _ if is_place => place(unguarded(cell.text())),
        _ => tidy(unguarded(cell.text())),
    };
    if matches!(cell, Cell::Date(_)) {
        return Err(changed(&text));
    }
    if text == "#NV" || SHEET_ERRORS.split(' ').any(|error| text.starts_with(error)) {
        return Err(ParseError::invalid(format!("“{text}” is an error of the spreadsheet, not a value")));
    }
    if is_place && moment::is_made_of_numbers(day(&text)) {
        return Err(changed(&text));
    }
    if (is_place || column == Column::ExternalId) && is_shortened(&text) {
        let message = format!("“{text}” is a number that the spreadsheet has shortened. Format the column as text");
        return Err(ParseError::invalid(message));
    }
    Ok(Some(text).filter(|text| !text.is_empty()))
}

/// Returns the text in `="5-6"`. Programs write it like this so that a spreadsheet does not change it.
pub(super) fn unguarded(text: &str) -> &str {
    let inner = text.trim().strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    inner.filter(|inner| !inner.contains('"')).unwrap_or(text)
}

/// Returns the text in `'5-6`, where an apostrophe keeps a spreadsheet from changing a number.
pub(super) fn number(text: &str) -> &str {
    let behind = text.trim().strip_prefix('\'');
    behind.filter(|behind| behind.starts_with(|character: char| character.is_ascii_digit())).unwrap_or(text)
}

/// Returns a section, row or seat with the digits 0 to 9, and without the decimals that programs add to whole numbers.
/// Three zeros are none: `1.000` can be a thousand.
pub(super) fn place(text: &str) -> String {
    let text = digits::ascii(&tidy(number(text)));
    let is_whole = |(whole, rest): &(&str, &str)| {
        let is_number = !whole.is_empty() && whole.bytes().all(|byte| byte.is_ascii_digit());
        is_number && matches!(rest.as_bytes(), [b'0'] | [b'0', b'0'])
    };
    text.split_once('.').filter(is_whole).map(|(whole, _)| whole.to_string()).unwrap_or(text)
}

/// Returns the day in `2027-07-25 00:00:00`, as databases write a date. Other texts stay as they are.
pub(super) fn day(text: &str) -> &str {
    let midnight = [" 00:00:00", "T00:00:00", " 00:00:00.000", "T00:00:00.000"];
    midnight.iter().find_map(|midnight| text.trim_end().strip_suffix(*midnight)).unwrap_or(text)
}

/// Returns whether a spreadsheet has shortened a number: `8.68533E+14` can mean many.
fn is_shortened(text: &str) -> bool {
    let Some((digits, power)) = text.split_once("E+").or_else(|| text.split_once("e+")) else { return false };
    let is_number = |text: &str| {
        !text.is_empty() && text.chars().all(|character| character.is_ascii_digit() || ".,".contains(character))
    };
    is_number(digits) && is_number(power)
}

/// Returns the price in a workbook's number, whose decimals are certain.
pub(super) fn exact(number: &str, currency: Currency) -> Result<Price, ParseError> {
    let minor = number.parse::<Decimal>().and_then(|amount| amount.to_minor(currency));
    let minor = minor.map_err(|error| ParseError::invalid(format!("“{number}” is no price in {currency}: {error}")))?;
    Ok(Price { minor, currency })
}

/// Returns the currency that a cell or a header names. `$` is the expected currency, if that is a dollar.
pub(super) fn currency_named(text: &str, expected: Currency) -> Result<Currency, ParseError> {
    if currency::candidates(text).contains(&expected) { Ok(expected) } else { currency::read(text) }
}

/// Returns the refusal of a date in the place of a text or a price.
pub(super) fn changed(date: &str) -> ParseError {
    let message =
        format!("“{date}” is a date here: the spreadsheet has changed what was typed. Format the column as text");
    ParseError::invalid(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, column: Column) -> Result<Option<String>, &'static str> {
        super::text(&Cell::Text(text.into()), column).map_err(|unread| unread.code)
    }

    #[test]
    fn seats_are_whole_numbers_or_texts() {
        for (typed, seat) in [
            ("5.0", "5"),
            ("５", "5"),
            ("٧", "7"),
            ("12A", "12A"),
            ("5.5", "5.5"),
            ("7.00", "7"),
            ("1.000", "1.000"),
            ("GA 2.0", "GA 2.0"),
            ("=\"5-6\"", "5-6"),
            ("'5-6", "5-6"),
        ] {
            assert_eq!(read(typed, Column::Seat), Ok(Some(seat.into())), "{typed}");
        }
        for shortened in ["5E+00", "1.2e+01", "1,0E+01"] {
            assert!(read(shortened, Column::Row).is_err(), "{shortened}");
        }
        for changed in ["5-Jun", "Jun-05", "05. Jun", "6-May", "05.06.2027", "2027-06-05 00:00:00"] {
            assert!(read(changed, Column::Seat).is_err(), "{changed}");
        }
        assert_eq!(read("5-6", Column::Seat), Ok(Some("5-6".into())));
        assert_eq!(read("1-2-3", Column::Seat), Ok(Some("1-2-3".into())));
        assert_eq!(read("5.0", Column::ExternalId), Ok(Some("5.0".into())), "an id stays as it is");
        assert_eq!(read("2E+", Column::Section), Ok(Some("2E+".into())));
        assert_eq!(read("'74 Reunion", Column::Title), Ok(Some("'74 Reunion".into())));
    }

    #[test]
    fn nothing_is_written_in_many_ways() {
        let is_absent = |text: &str, column| super::is_absent(&Cell::Text(text.into()), column);
        assert!(["n/a", " NaN", "NULL", "-"].iter().all(|text| is_absent(text, Column::Seat)));
        assert!(!is_absent("None", Column::Title) && !is_absent("1", Column::Seat));
    }
}

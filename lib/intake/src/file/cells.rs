//! Parses single cells, allowing for the ways in which spreadsheets and exporters alter their content.

use holdfast_ledger::money::{Currency, Decimal, MoneyError};

use super::columns::{Column, key};
use super::header::Named;
use super::line::Fault;
use super::sheet::{Cell, Formatted, Row};
use crate::price::{self, DecimalMark, Expected, Price};
use crate::text::{clipped, tidy, unguard_formula};
use crate::{ParseError, currency, digits, moment};

/// Strings that spreadsheets show instead of a value that they cannot compute or fit into its column, also in German,
/// Spanish and French.
const SHEET_ERRORS: &str = "#N/A #REF! #VALUE! #DIV/0! #NAME? #NULL! #NUM! ### #SPILL! #CALC! #FIELD! #BLOCKED! #CONNECT! #BUSY! \
    #WERT! #BEZUG! #ZAHL! #ÜBERLAUF! #¡VALOR! #¡REF! #¡DIV/0! #¡NUM! #¿NOMBRE? #VALEUR! #NOM? #NOMBRE!";

/// Placeholders that exporters and people write into an empty cell.
const ABSENT: [&str; 8] = ["n/a", "nan", "null", "none", "nil", "-", "–", "—"];

/// The maximum length in characters of a cell that is not a list of seats. The API has lower limits for each field.
const TEXT_CHARS_MAX: usize = 1_000;

/// Words of a number format that say nothing about a price's currency, in lower case and without punctuation.
const FILLERS: [&str; 8] = ["", "each", "ea", "pp", "perticket", "perseat", "proticket", "properson"];

/// Returns the cell of a column, unless it is empty.
pub(crate) fn of<'r>(row: &'r Row, columns: &[Named], wanted: Column) -> Option<&'r Cell> {
    let at = columns.iter().position(|(_, column)| *column == Some(wanted))?;
    Some(row.cell(at)).filter(|cell| !cell.is_empty() && !is_absent(cell, wanted))
}

/// Returns the text of a column, unless it is empty.
pub(crate) fn text_of(row: &Row, columns: &[Named], column: Column) -> Result<Option<String>, Fault> {
    of(row, columns, column).map_or(Ok(None), |cell| text(cell, column)).map_err(|error| Fault::of(column, error))
}

/// Checks that a row has the columns of its header.
pub(crate) fn check_fields(row: &Row, width: usize) -> Result<(), Fault> {
    if let Some(broken) = &row.broken {
        return Err(Fault { column: None, code: "malformed", message: broken.clone() });
    }
    let cells = row.cells.len();
    if cells < width || row.cells.iter().skip(width).any(|cell| !cell.is_empty()) {
        let message =
            format!("{cells} fields where the first line has {width}. Put a text with a comma in quotation marks");
        return Err(Fault { column: None, code: "fields", message });
    }
    Ok(())
}

/// Returns whether a cell stands for no value, such as `n/a`. Titles, events and ids are always values.
pub(super) fn is_absent(cell: &Cell, column: Column) -> bool {
    let is_name = matches!(column, Column::Title | Column::EventName | Column::ExternalId);
    !is_name && is_nothing(cell.text())
}

/// Returns whether a string is a placeholder for a missing value: `n/a`.
pub(crate) fn is_nothing(text: &str) -> bool {
    ABSENT.iter().any(|absent| absent.eq_ignore_ascii_case(text.trim()))
}

/// Returns the text of a cell as it is displayed, unless a spreadsheet has turned it into a date or a number.
pub(crate) fn text(cell: &Cell, column: Column) -> Result<Option<String>, ParseError> {
    if column != Column::Seat && cell.text().chars().nth(TEXT_CHARS_MAX).is_some() {
        let message = format!("“{}” is too long", clipped(&tidy(cell.text()), 20));
        return Err(ParseError { code: "too_long", message });
    }
    let is_place = matches!(column, Column::Section | Column::Row | Column::Seat | Column::SeatFrom | Column::SeatThru);
    let text = match column {
        // An id is compared byte by byte, also with those of earlier imports. So its number format is ignored.
        Column::ExternalId => cell.text().trim().to_string(),
        Column::Quantity | Column::Rank => place(unguarded(cell.text())),
        _ if is_place => place(unguarded(displayed(cell)?)),
        _ => tidy(unguarded(displayed(cell)?)),
    };
    if matches!(cell, Cell::Date(_)) {
        return Err(changed(&text));
    }
    if text.starts_with('#') && (text == "#NV" || SHEET_ERRORS.split(' ').any(|error| text.starts_with(error))) {
        return Err(ParseError::invalid(format!("“{text}” is an error of the spreadsheet, not a value")));
    }
    if is_place && !text.chars().all(|character| character.is_ascii_digit()) && moment::is_made_of_numbers(day(&text)) {
        return Err(changed(&text));
    }
    if (is_place || column == Column::ExternalId) && is_shortened(&text) {
        let message = format!("“{text}” is a number that the spreadsheet has shortened. Format the column as text");
        return Err(ParseError::invalid(message));
    }
    Ok(Some(text).filter(|text| !text.is_empty()))
}

fn displayed(cell: &Cell) -> Result<&str, ParseError> {
    let Cell::Formatted(formatted) = cell else { return Ok(cell.text()) };
    formatted.displayed.as_deref().ok_or_else(|| unsupported_format(formatted))
}

fn unsupported_format(Formatted { number, unit, .. }: &Formatted) -> ParseError {
    let manner = if unit.contains('%') { "in %" } else { "as something else" };
    ParseError::invalid(format!("The cell holds {number}, and its number format shows that {manner}. Type it as text"))
}

/// Returns the text in `="5-6"` or `'=5`. Exporters write it like this so that a spreadsheet does not change it.
pub(crate) fn unguarded(text: &str) -> &str {
    let inner = text.trim().strip_circumfix("=\"", '"');
    inner.filter(|inner| !inner.contains('"')).unwrap_or_else(|| unguard_formula(text.trim_start()))
}

/// Returns the text in `'5-6`, where an apostrophe keeps a spreadsheet from changing a number.
pub(crate) fn number(text: &str) -> &str {
    let behind = text.trim().strip_prefix('\'');
    behind.filter(|behind| behind.starts_with(|character: char| character.is_ascii_digit())).unwrap_or(text)
}

/// Returns a section, row or seat with ASCII digits, and without the zero decimals that exporters add to integers.
/// Three zeros are kept: `1.000` can be a thousand.
pub(crate) fn place(text: &str) -> String {
    let text = digits::ascii(&tidy(number(text)));
    let is_whole = |(whole, rest): &(&str, &str)| {
        let is_number = !whole.is_empty() && whole.bytes().all(|byte| byte.is_ascii_digit());
        is_number && matches!(rest.as_bytes(), [b'0'] | [b'0', b'0'])
    };
    text.split_once('.').filter(is_whole).map(|(whole, _)| whole.to_string()).unwrap_or(text)
}

/// Returns the day in `2027-07-25 00:00:00`, as databases write a date. Other strings are unchanged.
pub(crate) fn day(text: &str) -> &str {
    let midnight = [" 00:00:00", "T00:00:00", " 00:00:00.000", "T00:00:00.000"];
    midnight.iter().find_map(|midnight| text.trim_end().strip_suffix(*midnight)).unwrap_or(text)
}

/// Returns whether a spreadsheet has abbreviated a number to scientific notation, which loses digits: `8.68533E+14`.
fn is_shortened(text: &str) -> bool {
    let Some((digits, power)) = text.split_once("E+").or_else(|| text.split_once("e+")) else { return false };
    let is_number = |text: &str| {
        !text.is_empty() && text.chars().all(|character| character.is_ascii_digit() || ".,".contains(character))
    };
    is_number(digits) && is_number(power)
}

/// Returns what a file as a whole says about its prices. `currency` and `mark` are the user's choices.
pub(crate) fn expected_prices(
    columns: &[Named],
    rows: &[Row],
    currency: Currency,
    mark: Option<DecimalMark>,
) -> Result<Expected, ParseError> {
    let texts =
        rows.iter().filter_map(|row| of(row, columns, Column::Price)).filter(|cell| matches!(cell, Cell::Text(_)));
    let others = agreed(texts.map(|cell| price::mark_of(cell.text())));
    let header = columns.iter().find(|(_, column)| *column == Some(Column::Price));
    Ok(match header.and_then(|(name, _)| Column::of_header(name)) {
        Some((_, Some(unit))) => Expected { currency: currency_named(&unit, currency)?, is_chosen: true, mark, others },
        _ => Expected { currency, is_chosen: false, mark, others },
    })
}

/// Returns the common value of all items that have one, or `None` if they differ.
pub(crate) fn agreed<T: Copy + PartialEq>(decided: impl Iterator<Item = Option<T>>) -> Option<T> {
    let mut decided = decided.flatten();
    let first = decided.next()?;
    decided.all(|other| other == first).then_some(first)
}

/// Returns the price of a row, if it has one.
pub(crate) fn price(row: &Row, columns: &[Named], of_file: Expected) -> Result<Option<Price>, ParseError> {
    let Some(cell) = of(row, columns, Column::Price) else { return Ok(None) };
    let expected = match of(row, columns, Column::Currency) {
        Some(cell) => Expected { currency: currency_named(cell.text(), of_file.currency)?, is_chosen: true, ..of_file },
        None => of_file,
    };
    amount(cell, expected).map(Some)
}

/// Returns the face value of a row, if it has one. It is in the currency of the row's price.
pub(super) fn face_value(
    row: &Row,
    columns: &[Named],
    of_file: Expected,
    currency: Currency,
) -> Result<Option<Price>, ParseError> {
    let Some(cell) = of(row, columns, Column::FaceValue) else { return Ok(None) };
    match amount(cell, Expected { currency, is_chosen: true, ..of_file })? {
        amount if amount.currency == currency => Ok(Some(amount)),
        _ => Err(ParseError::invalid(format!("The face value is not in {currency}, like the price"))),
    }
}

fn amount(cell: &Cell, expected: Expected) -> Result<Price, ParseError> {
    match cell {
        Cell::Text(text) => price::read(number(unguarded(text)), expected),
        Cell::Number(number) => exact(number, expected.currency),
        Cell::Formatted(formatted) => formatted_price(formatted, expected),
        Cell::Date(date) => Err(changed(date)),
    }
}

/// Returns a price in the currency that its cell displays.
fn formatted_price(cell: &Formatted, expected: Expected) -> Result<Price, ParseError> {
    let Formatted { number, unit, .. } = cell;
    let displayed = cell.displayed.as_ref().ok_or_else(|| unsupported_format(cell))?.trim();
    // `,-` and `.–` stand for no decimals.
    let sign = unit.trim_matches([',', '.', '-', '–', ' ']);
    let is_filler = FILLERS.contains(&key(sign).as_str()) && sign.is_ascii();
    let currency = match currency::candidates(sign).is_empty() || cell.is_foreign {
        false => price::currency_beside(sign, expected)?,
        true if expected.is_chosen || (is_filler && !cell.is_foreign) => expected.currency,
        true => {
            let message = format!("The currency of “{displayed}” is not clear. Add a column “currency” with its code");
            return Err(ParseError::ambiguous(message));
        }
    };
    let price = exact(number, currency)?;
    if !cell.is_exact {
        let message = format!("The cell shows “{displayed}” and holds {number}. Show its decimals, or round it");
        return Err(ParseError::ambiguous(message));
    }
    Ok(price)
}

/// Returns the price in a workbook's number, whose decimals are certain.
fn exact(number: &str, currency: Currency) -> Result<Price, ParseError> {
    match number.parse::<Decimal>().and_then(|amount| amount.to_minor(currency)) {
        Ok(minor) => Ok(Price { minor, currency }),
        Err(error) if error == MoneyError::TooLarge || number.contains("E+") => Err(price::too_large()),
        Err(error) => Err(ParseError::invalid(format!("“{number}” is no price in {currency}: {error}"))),
    }
}

/// Returns the currency that a cell or a header names. `$` is the expected currency, if that is a dollar.
fn currency_named(text: &str, expected: Currency) -> Result<Currency, ParseError> {
    if currency::candidates(text).contains(&expected) { Ok(expected) } else { currency::read(text) }
}

/// Returns the error for a date where a string or a price is expected.
fn changed(date: &str) -> ParseError {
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

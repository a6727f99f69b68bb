//! Questions the reading of a list where its values suggest another number of tickets, or other barcodes, holders,
//! dates, seats or prices.
//!
//! No list of headers is complete, so the values decide, in any language.

mod count;
mod dates;
mod holders;
mod money;
mod prices;
mod values;

use std::collections::HashSet;

use holdfast_ledger::identity::normalised;

pub(super) use self::count::quantity;
use self::values::{COLUMNS_MAX, TRIED_LINES, VALUE_CHARS_MAX, Values, titles};
pub(super) use self::values::{Listed, quoted};
use super::amounts::priced_by;
use super::doubt::{Doubt, Proposal, Topic};
use super::fields::Field;
use super::header::{BARCODE_CHARS, is_date};
use super::sale::{PlaceColumn, Sale, SalesList};
use super::selection::value;
use super::status;
use crate::email;
use crate::file::columns::Column;

/// The number of lines without a seat whose cells are compared with the plan.
const PLACE_LINES: usize = 20;
/// The most columns that are compared with it.
const PLACE_COLUMNS_MAX: usize = 100;
/// The longest cell that can name a line's seats, in bytes.
const PLACE_BYTES_MAX: usize = 256;

/// Adds the doubts and the warnings. With `is_proven`, the list has the number of tickets that the user expects.
/// With `has_inner_barcodes`, their barcode is a part of a longer text, so no column would help as it is.
pub(super) fn add(listed: &Listed, list: &mut SalesList, is_proven: bool, has_inner_barcodes: bool) {
    let counts = count::doubts(listed, is_proven).into_iter();
    list.doubts.extend(counts.map(|text| Doubt::new(Topic::Count, text, Vec::new())));
    match barcodes(listed).filter(|_| !has_inner_barcodes) {
        Some(doubt) if listed.options.sample_barcode.is_some() => list.warnings.push(doubt.text),
        doubt => list.doubts.extend(doubt),
    }
    list.doubts.extend(holders::doubt(listed, &list.sales));
    list.doubts.extend(dates::doubt(listed, &list.sales, !list.faults.is_empty()));
    if let Some(doubt) = categories(listed, &list.sales) {
        // Add-ons count as tickets until the categories are known.
        list.explanations.proposals.retain(|it| listed.run.add_ons.is_empty() || it.leave_out.is_empty());
        list.doubts.push(doubt);
    }
    prices::add(listed, list);
    list.doubts.extend(missing_prices(listed));
    list.place_columns = place_columns(listed, &list.sales);
    let addresses = titles(listed.unread().filter(has_addresses).take(COLUMNS_MAX));
    if listed.lacks(Field::Email) && !addresses.is_empty() {
        let warning = format!("No column is read as the email address, although there are addresses under {addresses}");
        list.warnings.push(warning);
    }
}

fn barcodes(listed: &Listed) -> Option<Doubt> {
    let columns: Vec<Values> =
        listed.unread().filter(|it| listed.lacks(Field::Barcode) && has_codes(it)).take(COLUMNS_MAX).collect();
    let answer = |column: &Values| {
        Proposal::reading(format!("{} has the barcodes.", column.title()), vec![listed.choice(Field::Barcode, column)])
    };
    let text = format!(
        "No column is read as the barcode, so no printed ticket admits. Each line has another code under {}",
        titles(columns.iter().copied())
    );
    (!columns.is_empty()).then(|| Doubt::new(Topic::Barcode, text, columns.iter().map(answer).collect()))
}

/// Returns a doubt if no ticket without a seat names a category, and an unread column has the names of categories.
fn categories(listed: &Listed, sales: &[Sale]) -> Option<Doubt> {
    let names: HashSet<String> = listed.run.categories.iter().map(|name| normalised(name)).collect();
    let is_name = |text: &str| names.contains(&normalised(text));
    let seatless: Vec<&Sale> =
        sales.iter().filter(|sale| sale.is_valid() && sale.seat.is_none()).take(TRIED_LINES).collect();
    let is_placed = |sale: &Sale| [&sale.category, &sale.section].into_iter().flatten().any(|text| is_name(text));
    if names.len() < 2
        || listed.is_named(Field::Shared(Column::Category))
        || seatless.is_empty()
        || seatless.into_iter().any(is_placed)
    {
        return None;
    }
    let has_names = |column: &Values| {
        let tried = column.tried();
        2 * tried.iter().filter(|text| is_name(text)).count() > tried.len()
    };
    let columns: Vec<Values> = listed.unread().filter(has_names).take(COLUMNS_MAX).collect();
    let answer = |column: &Values| {
        let choice = listed.choice(Field::Shared(Column::Category), column);
        Proposal::reading(format!("{} names the categories.", column.title()), vec![choice])
    };
    let text = format!("The names of your categories are under {}, which is not read", titles(columns.iter().copied()));
    (!columns.is_empty()).then(|| Doubt::new(Topic::Category, text, columns.iter().map(answer).collect()))
}

/// Returns a doubt if a line has no price, although others have one.
fn missing_prices(listed: &Listed) -> Option<Doubt> {
    let field = priced_by(listed.header, listed.options).filter(|field| *field != Field::OrderTotal)?;
    let column = listed.columns().find(|it| it.field == Some(field))?;
    column.filled().next()?;
    let ((row, _), _) = column.all().find(|(_, text)| text.is_empty())?;
    let text = format!("Line {} has no price under {}, so it counts as free", row.line, column.title());
    Some(Doubt::new(Topic::Free, text, Vec::new()))
}

/// Returns whether each line has another value that can be a barcode.
fn has_codes(column: &Values) -> bool {
    let is_code = |text: &str| {
        let is_amount = text.contains(['.', ',']) && !text.contains(char::is_alphabetic);
        let is_word = !text.contains(char::is_numeric) && text.chars().skip(1).all(char::is_lowercase);
        let is_plain = text.is_ascii() && !text.contains([' ', '@']) && !text.starts_with('+');
        BARCODE_CHARS.contains(&text.len()) && is_plain && !is_amount && !is_word
    };
    let mut seen = HashSet::new();
    let is_day = |text: &str| text.len() <= VALUE_CHARS_MAX && status::has_day(text) && is_date(text);
    column.all().next().is_some_and(|(_, first)| !is_day(first))
        && column.all().take(TRIED_LINES).all(|(_, text)| is_code(text) && seen.insert(text))
}

fn has_addresses(column: &Values) -> bool {
    let tried = column.tried();
    2 * tried.iter().filter(|text| text.contains('@') && email::read(text).is_ok()).count() > tried.len()
}

/// Returns the columns that may name the seats of lines without one. Only the seating plan can tell.
fn place_columns(listed: &Listed, sales: &[Sale]) -> Vec<PlaceColumn> {
    let seatless: HashSet<u64> = sales.iter().filter(|sale| sale.seat.is_none()).map(|sale| sale.line).collect();
    let is_of_place = |it: &Values| matches!(it.field, Some(Field::Shared(Column::Section | Column::Row)));
    let column = |column: Values| {
        // Standing tickets have no value there.
        let filled =
            column.filled().filter(|((row, _), text)| seatless.contains(&row.line) && text.len() <= PLACE_BYTES_MAX);
        let cells = filled.take(PLACE_LINES).map(|((row, _), _)| (row.line, value(row, column.at).to_string()));
        PlaceColumn { reference: listed.header.reference(column.at), cells: cells.collect() }
    };
    let columns = listed.unread().chain(listed.columns().filter(is_of_place)).filter(|_| !seatless.is_empty());
    columns.map(column).filter(|column| !column.cells.is_empty()).take(PLACE_COLUMNS_MAX).collect()
}

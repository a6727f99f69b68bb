//! What the reader of a list of sales has assumed, for the user to check.

use std::collections::{BTreeSet, HashMap};

use super::fields::Field;
use super::header::Header;
use super::sale::Sale;
use crate::file::columns::Column;

/// The most lines that a warning names.
const NAMED_LINES_MAX: usize = 20;

pub(super) fn unread(header: &Header) -> Option<String> {
    let unread = header.0.iter().filter(|(name, field)| field.is_none() && !name.is_empty());
    let names: Vec<&str> = unread.map(|(name, _)| name.as_str()).collect();
    (!names.is_empty()).then(|| format!("Columns that are not read: “{}”", names.join("”, “")))
}

/// Returns a note for each detail that no column gives.
pub(super) fn missing(header: &Header, has_other_dates: bool) -> Vec<String> {
    let lacks = |family| header.fields().all(|(field, _): (Field, &str)| !field.family().is(family));
    let is_single = lacks(Field::Shared(Column::Quantity)) && header.at(Field::Shared(Column::SeatThru)).is_none();
    let missing = [
        (lacks(Field::Shared(Column::Price)), "the price, so a cancellation lists nothing to repay"),
        (has_other_dates && lacks(Field::Shared(Column::StartsAt)), "the date, so all tickets are for this one"),
        (is_single && header.at(Field::Barcodes).is_none(), "the quantity, so each line or seat is one ticket"),
        (lacks(Field::Status), "the status, so every line counts as valid"),
        (lacks(Field::Barcode), "the barcode, so the door finds buyers by name"),
    ];
    missing
        .into_iter()
        .filter(|(is_missing, _)| *is_missing)
        .map(|it| format!("No column is read as {}", it.1))
        .collect()
}

/// Returns a note if some barcodes are shorter numbers than most, and none begins with 0.
pub(super) fn lost_zeros(sales: &[Sale]) -> Option<String> {
    let barcodes = || sales.iter().filter_map(|sale| Some((sale.line, sale.barcode.as_deref()?)));
    if !barcodes().all(|(_, text)| text.bytes().all(|byte| byte.is_ascii_digit()) && !text.starts_with('0')) {
        return None;
    }
    let mut lengths: HashMap<usize, usize> = HashMap::new();
    barcodes().for_each(|(_, text)| *lengths.entry(text.len()).or_default() += 1);
    let (usual, _) = lengths.into_iter().max_by_key(|(length, count)| (*count, *length))?;
    let (line, short) = barcodes().find(|(_, text)| text.len() < usual)?;
    Some(format!(
        "The barcode “{short}” on line {line} is shorter than most. If a spreadsheet has removed its leading zeros, it \
         will not scan: import the original file"
    ))
}

/// Returns a note if the tickets of one order and date have different holders.
pub(super) fn divided_orders(sales: &[Sale]) -> Option<String> {
    let mut holders = HashMap::new();
    let other =
        sales.iter().filter(|sale| sale.is_valid() && !sale.is_add_on && sale.order.is_some()).find(|sale| {
            let holder = (&sale.name, &sale.email);
            *holders.entry((sale.date, &sale.order)).or_insert(holder) != holder
        })?;
    Some(format!(
        "Orders are counted by their numbers. Each further name or address in one, as on line {}, gets an order of its \
         own here, with the same number",
        other.line
    ))
}

/// Returns a warning about the lines that give no ticket and end none, although an earlier import has made one of them.
pub fn left_out_but_known(lines: &BTreeSet<u64>) -> Option<String> {
    let mut named: Vec<String> = lines.iter().take(NAMED_LINES_MAX).map(u64::to_string).collect();
    named.extend((lines.len() > NAMED_LINES_MAX).then(|| format!("{} more", lines.len() - NAMED_LINES_MAX)));
    let which = match named.split_last()? {
        (only, []) => format!("Line {only} gives"),
        (last, others) => format!("Lines {} and {last} give", others.join(", ")),
    };
    Some(format!(
        "{which} no ticket, but the tickets that were imported for such lines stay valid. To void them, read the column \
         that marks them as “{}”, or as “{}” with the meaning “Cancelled”. Or refund them at the box office",
        Field::Cancelled.label(),
        Field::Status.label()
    ))
}

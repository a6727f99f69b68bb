//! What the reader of a list of sales has assumed, for the user to check.

use std::collections::HashMap;

use super::fields::Field;
use super::header::Header;
use super::sale::Sale;
use crate::file::columns::Column;

pub(super) fn unread(header: &Header) -> Option<String> {
    let unread = header.0.iter().filter(|(name, field)| field.is_none() && !name.is_empty());
    let names: Vec<&str> = unread.map(|(name, _)| name.as_str()).collect();
    (!names.is_empty()).then(|| format!("Columns that are not read: “{}”", names.join("”, “")))
}

/// Returns a note for each detail that no column gives.
pub(super) fn missing(header: &Header, has_other_dates: bool) -> Vec<String> {
    let lacks = |family| header.fields().all(|(field, _)| field.family() != family);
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

//! Chooses the sheet and the columns by which a list of sales is read.
//!
//! Release 0.5.0 knew fewer headers, and took the first sheet with prices. Where that reading differs, the file is read
//! in both ways: its tickets may have been imported with other keys, and a file that it accepted is still accepted.

use super::fields::{Edition, Field};
use super::header::Header;
use super::lines;
use super::sale::{Options, Run, SalesList};
use crate::ParseError;
use crate::file::header::first_values;
use crate::file::report::shared;
use crate::file::{self, Limits, Row, Sheet};

/// Reads a file. An error is about the file as a whole, and the faults of its lines are in the list.
pub fn read(bytes: &[u8], run: &Run, options: &Options, limits: Limits) -> Result<SalesList, ParseError> {
    let usual = file::read(bytes, options.encoding.as_deref(), limits)?;
    let better = sheet_with_barcodes(bytes, &usual, &options.columns, limits);
    let (sheet, is_other_sheet) = (better.as_ref().unwrap_or(&usual), better.is_some());
    let table = Header::find(&sheet.rows, &options.columns, Edition::Current)?;
    let current = lines::read(sheet, &table, run, options);
    let first = Header::find(&usual.rows, &options.columns, Edition::First).ok();
    let first = first.filter(|(header, _)| is_other_sheet || *header != table.0);
    let Some(mut first) = first.and_then(|table| lines::read(&usual, &table, run, options).ok()) else {
        return current;
    };
    let (cause, other_reading) = match current {
        Ok(list) if list.faults.is_empty() || !first.faults.is_empty() => {
            return Ok(SalesList { other_reading: first.sales, is_other_sheet, ..list });
        }
        Err(error) if !first.faults.is_empty() => return Err(error),
        Err(error) => (error.message, Vec::new()),
        Ok(list) => {
            let fault = shared(&list.faults).remove(0);
            (format!("{}: {}", fault.place(), fault.message), list.sales)
        }
    };
    let is_read = |(field, name): &(Field, &str)| first.columns.iter().any(|it| it.0 == *field && it.1 == *name);
    let unread: Vec<&str> = table.0.fields().filter(|column| !is_read(column)).map(|(_, name)| name).collect();
    let what =
        if is_other_sheet { "the sheet with barcodes".into() } else { format!("“{}”", unread.join("”, “")) };
    first.warnings.insert(0, format!("The file is read without {what}, which would give this error: {cause}"));
    Ok(SalesList { other_reading, is_other_sheet, ..first })
}

/// Returns a sheet with barcodes and the `chosen` columns, if the usual one is none. It has a line for each ticket,
/// where the other may have one for each order.
fn sheet_with_barcodes(bytes: &[u8], usual: &Sheet, chosen: &[(Field, String)], limits: Limits) -> Option<Sheet> {
    let has_barcodes = |rows: &[Row]| {
        let find = |chosen: &[(Field, String)]| Header::find(rows, chosen, Edition::Current).ok();
        let has = |(header, below): (Header, &[Row])| header.at(Field::Barcode).is_some() && !below.is_empty();
        find(chosen).is_some_and(|table| has(table) || find(&[]).is_some_and(has))
    };
    if has_barcodes(&usual.rows) { None } else { file::preferred_sheet(bytes, limits, &has_barcodes) }
}

/// The columns of a list of sales, for a person to check and to change.
#[derive(Debug, Default)]
pub struct Table {
    pub columns: Vec<TableColumn>,
    /// The [`Options::columns`] with which the file is read so.
    pub chosen: Vec<(Field, String)>,
}

#[derive(Debug)]
pub struct TableColumn {
    pub name: String,
    /// Its first different values.
    pub values: Vec<String>,
    /// `None` for a column that is not read.
    pub field: Option<Field>,
}

impl Table {
    /// Reads the header of a file. `wanted` has a field for each column, or is empty for the usual ones. Only the
    /// differences count as chosen, so that the tickets of an earlier import keep their keys.
    pub fn read(
        bytes: &[u8],
        encoding: Option<&str>,
        wanted: &[Option<Field>],
        limits: Limits,
    ) -> Result<Table, ParseError> {
        let usual = file::read(bytes, encoding, limits)?;
        let sheet = sheet_with_barcodes(bytes, &usual, &[], limits).unwrap_or(usual);
        let (suggested, _) = Header::likeliest(&sheet.rows, &[], Edition::Current)?;
        let wanted_name = |field: Field| {
            let columns = suggested.0.iter().zip(wanted).filter(|(_, wanted)| **wanted == Some(field));
            // Of two columns for one field, the changed one is meant.
            columns.min_by_key(|((_, usual), _)| *usual == Some(field)).map_or("", |((name, _), _)| name.as_str())
        };
        let mut chosen: Vec<(Field, String)> = Vec::new();
        loop {
            let (header, below) = Header::likeliest(&sheet.rows, &chosen, Edition::Current)?;
            let is_open = |field: &Field| !wanted.is_empty() && chosen.iter().all(|(other, _)| other != field);
            let differing = Field::all().filter(is_open).filter(|field| header.name(*field) != wanted_name(*field));
            let differing: Vec<_> = differing.map(|field| (field, wanted_name(field).to_string())).collect();
            if differing.is_empty() {
                let column = |(at, (name, field))| TableColumn { name, values: first_values(below, at), field };
                return Ok(Table { columns: header.0.into_iter().enumerate().map(column).collect(), chosen });
            }
            chosen.extend(differing);
        }
    }
}

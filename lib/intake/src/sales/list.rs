//! Chooses the sheet and the columns by which a list of sales is read.
//!
//! Release 0.5.0 knew fewer headers, and took the first sheet with prices. Where that reading differs, the file is read
//! in both ways: its tickets may have been imported with other keys, and a file that it accepted is still accepted.

use super::barcodes;
use super::doubt::{Doubt, Topic};
use super::fields::{Edition, Field};
use super::header::Header;
use super::lines;
use super::sale::{Options, Run, Sale, SalesList};
use crate::ParseError;
use crate::file::report::shared;
use crate::file::{self, Limits, Row, Sheet};
use crate::text::clipped;

/// Reads a file. An error is about the file as a whole, and the faults of its lines are in the list.
pub fn read(bytes: &[u8], run: &Run, options: &Options, limits: Limits) -> Result<SalesList, ParseError> {
    let usual = file::read(bytes, options.encoding.as_deref(), run.currency, limits)?;
    let better = better_sheet(bytes, &usual, options, limits)?;
    let sheet = better.as_ref().unwrap_or(&usual);
    let options = with_barcode_column(sheet, options)?;
    let (mut list, headers) = read_editions(&usual, better.as_ref(), run, &options)?;
    list.is_other_sheet = better.is_some();
    if options.may_be_imported {
        barcodes::add_other_codes(&headers[0], &sheet.rows, &mut list.sales);
        list.usual_readings =
            usual_readings(&usual, if better.is_some() { Vec::new() } else { headers }, run, &options);
    }
    Ok(list)
}

/// Adds the column that has the user's barcode to their choices, unless they have said where the barcodes are.
fn with_barcode_column(sheet: &Sheet, options: &Options) -> Result<Options, ParseError> {
    let mut options = options.clone();
    let is_chosen = options.columns.iter().any(|(field, _)| field.family() == Field::Barcode);
    let Some(sample) = options.sample_barcode.as_deref().filter(|_| !is_chosen) else { return Ok(options) };
    let (header, below) = Header::likeliest(&sheet.rows, &options.columns, options.header_line, Edition::Current)?;
    let is_free = |at: usize| options.columns.iter().all(|(_, column)| header.position(column) != Some(at));
    if let Some((at, field)) = barcodes::column_of(&header, below, sample)
        && header.at(field) != Some(at)
        && is_free(at)
    {
        options.columns.push((field, header.reference(at)));
        options.columns.extend((field != Field::Barcode).then(|| (Field::Barcode, String::new())));
    }
    Ok(options)
}

/// Returns the list, and the headers by which it was read.
fn read_editions(
    usual: &Sheet,
    better: Option<&Sheet>,
    run: &Run,
    options: &Options,
) -> Result<(SalesList, Vec<Header>), ParseError> {
    let (sheet, is_other_sheet) = (better.unwrap_or(usual), better.is_some());
    let table = Header::find(&sheet.rows, &options.columns, options.header_line, Edition::Current)?;
    let current = lines::read(sheet, &table, run, options);
    let first = Header::find(&usual.rows, &options.columns, options.header_line, Edition::First).ok();
    let first = first.filter(|(header, _)| is_other_sheet || *header != table.0);
    let Some((mut first, header)) = first.and_then(|it| Some((lines::read(usual, &it, run, options).ok()?, it.0)))
    else {
        return Ok((current?, vec![table.0]));
    };
    let can_fall_back = first.faults.is_empty() && !(is_other_sheet && options.sheet.is_some());
    let (cause, other_reading) = match current {
        Ok(list) if list.faults.is_empty() || !can_fall_back => {
            return Ok((SalesList { other_reading: first.sales, ..list }, vec![table.0, header]));
        }
        Err(error) if !can_fall_back => return Err(error),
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
    let text = format!("The file is read without {what}, which would give this error: {cause}");
    first.doubts.insert(0, Doubt::new(Topic::Columns, text, Vec::new()));
    Ok((SalesList { other_reading, ..first }, vec![table.0, header]))
}

/// Returns the tickets as they are read without the user's choices, where that gives other keys than the `known` headers.
fn usual_readings(sheet: &Sheet, mut known: Vec<Header>, run: &Run, options: &Options) -> Vec<Vec<Sale>> {
    let options = Options { order: options.order, mark: options.mark, is_only_for_keys: true, ..Options::default() };
    let mut readings = Vec::new();
    for edition in [Edition::Current, Edition::First] {
        let Ok(table) = Header::find(&sheet.rows, &[], None, edition) else { continue };
        if !known.iter().any(|header| header.has_keys_of(&table.0)) {
            readings.extend(lines::read(sheet, &table, run, &options).ok().map(|list| list.sales));
            known.push(table.0);
        }
    }
    readings
}

/// Returns the sheet that the user has chosen, or else one with barcodes and the chosen columns, unless that is the
/// usual one. Such a sheet has a line for each ticket, where the other may have one for each order.
pub(super) fn better_sheet(
    bytes: &[u8],
    usual: &Sheet,
    options: &Options,
    limits: Limits,
) -> Result<Option<Sheet>, ParseError> {
    if let Some(wanted) = options.sheet.as_ref().filter(|wanted| **wanted != usual.name) {
        let missing = || ParseError::invalid(format!("There is no sheet “{}” with lines", clipped(wanted, 40)));
        return file::preferred_sheet(bytes, limits, &|name, _| name == wanted).map(Some).ok_or_else(missing);
    }
    let has_barcodes = |_: &str, rows: &[Row]| {
        let find = |chosen: &[(Field, String)]| Header::find(rows, chosen, options.header_line, Edition::Current).ok();
        let has = |(header, below): (Header, &[Row])| header.at(Field::Barcode).is_some() && !below.is_empty();
        find(&options.columns).is_some_and(|table| has(table) || find(&[]).is_some_and(has))
    };
    let is_settled = options.sheet.is_some() || has_barcodes(&usual.name, &usual.rows);
    Ok(if is_settled { None } else { file::preferred_sheet(bytes, limits, &has_barcodes) })
}

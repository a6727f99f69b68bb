//! Excel workbooks (`.xlsx`). The first visible sheet with a list of prices or seats is used, or else the first
//! non-empty one, unless the caller prefers another.

use std::collections::HashMap;
use std::io::Cursor;

use calamine::{DataRef, Dimensions, ExcelDateTime, Reader, SheetType, SheetVisible, Xlsx};

use super::archive::{self, Archive};
use super::budget::{Budget, COLUMNS_MAX, too_wide};
use super::header;
use super::hidden::Hidden;
use super::number_format::NumberFormat;
use super::sheet::{Cell, Row, Sheet};
use crate::ParseError;
use crate::text::{clipped, tidy};

/// The maximum number of visible sheets that are searched for the list.
const SHEETS_MAX: usize = 16;
/// The maximum length of a sheet name in characters, as in Excel.
const NAME_CHARS_MAX: usize = 31;
/// Excel keeps this many digits of a number.
const DIGITS_MAX: usize = 15;
/// Memory for a parsed number format, in bytes, at most.
const FORMAT_BYTES: usize = 2_048;

/// Returns whether a sheet with this name and these rows is the one to read.
pub(crate) type Preference<'a> = &'a dyn Fn(&str, &[Row]) -> bool;

pub(super) fn read(bytes: &[u8], mut budget: Budget, prefers: Option<Preference>) -> Result<Sheet, ParseError> {
    let mut archive = Archive::open(bytes)?;
    let largest_part = archive.measure(&mut budget)?;
    let unread = |_| ParseError::invalid("This workbook cannot be read. Save it again as “.xlsx”, or as CSV");
    let mut workbook: Xlsx<_> = Xlsx::new(Cursor::new(bytes)).map_err(unread)?;
    let sheets = workbook.sheets_metadata().iter().enumerate();
    let visible =
        sheets.filter(|(_, sheet)| sheet.visible == SheetVisible::Visible && sheet.typ == SheetType::WorkSheet);
    let (places, names): (Vec<usize>, Vec<String>) = visible.map(|(place, sheet)| (place, sheet.name.clone())).unzip();
    let (mut chosen, mut empty) = (None, Vec::new());
    let mut best = None;
    for (at, name) in names.iter().enumerate().take(SHEETS_MAX) {
        // Several sheets can be one part of the archive, which is unpacked again for each.
        if (at + 1) * largest_part > budget.limits.memory_bytes {
            return Err(archive::too_large(budget.limits.memory_bytes / 2));
        }
        let rows = rows(&mut workbook, name, &mut budget)?;
        let has_prices = header::has_prices(&rows);
        let is_wanted = prefers.map_or(has_prices, |prefers| prefers(&sheet_name(name), &rows));
        let rank = (is_wanted, has_prices, header::has_seats(&rows));
        if rows.is_empty() {
            empty.push(at);
        } else if Some(rank) > best {
            (best, chosen) = (Some(rank), Some((at, rows)));
        }
        if is_wanted {
            break;
        }
    }
    let Some((at, rows)) = chosen else { return Ok(Sheet::new(Vec::new(), budget)) };
    let listed = names.iter().take(SHEETS_MAX).map(|name| sheet_name(name)).collect();
    let mut sheet = Sheet { name: sheet_name(&names[at]), names: listed, ..Sheet::new(rows, budget) };
    let others = names.iter().enumerate().filter(|(other, _)| *other != at && !empty.contains(other));
    let others: Vec<String> = others.take(SHEETS_MAX).map(|(_, name)| sheet_name(name)).collect();
    if !others.is_empty() {
        let (name, others) = (sheet_name(&names[at]), others.join("”, “"));
        sheet.notes.push(format!("The sheet “{name}” was read. Not read: “{others}”"));
    }
    Hidden::of(&mut archive, places[at]).leave_out(&mut sheet)?;
    Ok(sheet)
}

fn sheet_name(name: &str) -> String {
    tidy(&clipped(name, NAME_CHARS_MAX))
}

fn rows(workbook: &mut Xlsx<Cursor<&[u8]>>, name: &str, budget: &mut Budget) -> Result<Vec<Row>, ParseError> {
    let unread = |_| ParseError::invalid(format!("The sheet “{}” cannot be read. Save it as CSV", sheet_name(name)));
    let mut cells = workbook.worksheet_cells_reader(name).map_err(unread)?;
    let mut formats: HashMap<usize, NumberFormat> = HashMap::new();
    let mut rows: Vec<Row> = Vec::new();
    while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(unread)? {
        let (row, column) = cell.get_position();
        let (line, column) = (u64::from(row) + 1, column as usize);
        let Some(value) = value(cell.get_value()) else { continue };
        budget.charge_text(line, value.text())?;
        if value.is_empty() {
            continue;
        }
        if column >= COLUMNS_MAX {
            return Err(too_wide(line));
        }
        if !formats.contains_key(&style) {
            budget.charge_memory(FORMAT_BYTES)?;
        }
        let format = formats.entry(style).or_insert_with(|| {
            let format = cells.styles().get(style).and_then(|style| style.number_format.as_ref());
            format.map(|format| NumberFormat::parse(&format.format_code)).unwrap_or_default()
        });
        let stored_bytes = value.text().len();
        let value = format.apply(value);
        budget.charge_memory(value.format_bytes() + value.text().len() - stored_bytes)?;
        if rows.last().is_none_or(|last| last.line != line) {
            budget.check_rows(rows.len() + 1)?;
            rows.push(Row { line, cells: Vec::new(), broken: None });
        }
        let last = rows.last_mut().expect("a row was added");
        widen(last, column + 1, budget)?;
        last.cells[column] = value;
    }
    drop(cells);
    rows.sort_by_key(|row| row.line);
    // A workbook leaves out the empty cells at the end of a row.
    let width = rows.iter().map(|row| row.cells.len()).max().unwrap_or_default();
    rows.iter_mut().try_for_each(|row| widen(row, width, budget))?;
    fill_down(&mut rows, &workbook.merge_cells_by_sheet_name(name).map_err(unread)?, budget)?;
    Ok(rows)
}

/// Adds empty cells until a row has at least `width`.
fn widen(row: &mut Row, width: usize, budget: &mut Budget) -> Result<(), ParseError> {
    if let Some(more) = width.checked_sub(row.cells.len()) {
        budget.charge_cells(more)?;
        row.cells.reserve_exact(more);
        row.cells.resize(width, Cell::Text(String::new()));
    }
    Ok(())
}

/// Copies a merged cell's value to each row that it spans. One venue can span many seats, or a name both lines of a
/// header. A horizontally merged cell is a title, and is not copied sideways. All rows must have the same width.
fn fill_down(rows: &mut [Row], merged: &[Dimensions], budget: &mut Budget) -> Result<(), ParseError> {
    budget.charge_memory(size_of_val(merged))?;
    for area in merged {
        let (top, bottom, column) = (u64::from(area.start.0) + 1, u64::from(area.end.0) + 1, area.start.1 as usize);
        let places = rows.partition_point(|row| row.line < top)..rows.partition_point(|row| row.line <= bottom);
        let Some((first, below)) = rows.get_mut(places).and_then(|rows| rows.split_first_mut()) else { continue };
        let Some(value) = first.cells.get(column).filter(|_| first.line == top) else { continue };
        let bytes = size_of::<Cell>() + value.text().len() + value.format_bytes();
        budget.charge_memory(bytes.saturating_mul(below.len()))?;
        for row in below.iter_mut().filter(|row| row.cells[column].is_empty()) {
            row.cells[column] = value.clone();
        }
    }
    Ok(())
}

fn value(value: &DataRef<'_>) -> Option<Cell> {
    Some(match value {
        DataRef::Empty => return None,
        DataRef::String(text) => Cell::Text(text.clone()),
        DataRef::SharedString(text) => Cell::Text(text.to_string()),
        DataRef::Int(number) => Cell::Number(number.to_string()),
        DataRef::Float(number) => Cell::Number(shown(*number)),
        DataRef::Bool(is_true) => Cell::Text(is_true.to_string()),
        DataRef::DateTime(at) if at.is_datetime() => date(at),
        DataRef::DateTime(duration) => Cell::Number(shown(duration.as_f64())),
        DataRef::DateTimeIso(text) => Cell::Date(text.clone()),
        DataRef::DurationIso(text) => Cell::Text(text.clone()),
        DataRef::Error(error) => Cell::Text(error.to_string()),
    })
}

/// Formats a number as Excel shows it: `0.1 + 0.2` is `0.3`. Longer numbers have lost digits, and keep the form that
/// shows this.
fn shown(number: f64) -> String {
    let rounded: f64 = format!("{number:.*e}", DIGITS_MAX - 1).parse().unwrap_or(number);
    if rounded.abs() >= 1e15 { format!("{rounded:.5E}").replace('E', "E+") } else { rounded.to_string() }
}

/// Converts a date. Excel counts days since 1900, so a number below 1 is only a time.
fn date(at: &ExcelDateTime) -> Cell {
    let (year, month, day, hour, minute, second, _) = at.to_ymd_hms_milli();
    match (at.as_f64() < 1.0, hour, minute, second) {
        (true, ..) => Cell::Text(format!("{hour:02}:{minute:02}:{second:02}")),
        (_, 0, 0, 0) => Cell::Date(format!("{year:04}-{month:02}-{day:02}")),
        _ => Cell::Date(format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}")),
    }
}

#[cfg(test)]
mod tests {
    use super::super::budget::Limits;
    use super::*;

    #[test]
    fn numbers_are_as_excel_shows_them() {
        assert_eq!([0.1 + 0.2, 45.5, 12.0, 1250.0].map(shown), ["0.3", "45.5", "12", "1250"]);
        assert_eq!(shown(868_533_000_000_001_234.0), "8.68533E+17");
    }

    #[test]
    fn a_broken_workbook_is_rejected() {
        assert!(read(b"PK\x03\x04 and no more", Budget::new(Limits::TICKET_UPLOAD), None).is_err());
    }
}

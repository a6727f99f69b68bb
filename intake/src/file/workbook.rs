//! Excel workbooks (`.xlsx`). Of the visible sheets, the first with a list of prices counts, else the first with
//! anything in it.

use std::io::{self, Cursor, Read};

use calamine::{DataRef, Dimensions, ExcelDateTime, Reader, SheetType, SheetVisible, Style, Xlsx};

use super::header;
use super::hidden::Hidden;
use super::sheet::{Cell, Row, Sheet};
use crate::{ParseError, currency};

/// A workbook is compressed. Beyond this size, in bytes, its content is refused instead of unpacked.
const UNPACKED_BYTES_MAX: u64 = 64 << 20;
/// Columns that a row may have. Excel itself allows 16,384, and one cell in the last of them makes a row that wide.
const COLUMNS_MAX: usize = 256;
/// Visible sheets that are looked at. Several can be one part of the file, which is unpacked again for each.
const SHEETS_MAX: usize = 16;
/// Excel keeps this many digits of a number.
const DIGITS_MAX: usize = 15;

pub(super) fn read(bytes: &[u8]) -> Result<Sheet, ParseError> {
    check_unpacked(bytes, UNPACKED_BYTES_MAX)?;
    let unread = |_| ParseError::invalid("This workbook cannot be read. Save it again as “.xlsx”, or as CSV");
    let mut workbook: Xlsx<_> = Xlsx::new(Cursor::new(bytes)).map_err(unread)?;
    let sheets = workbook.sheets_metadata().iter().enumerate();
    let visible =
        sheets.filter(|(_, sheet)| sheet.visible == SheetVisible::Visible && sheet.typ == SheetType::WorkSheet);
    let (places, names): (Vec<usize>, Vec<String>) = visible.map(|(place, sheet)| (place, sheet.name.clone())).unzip();
    let (mut chosen, mut empty) = (None, Vec::new());
    for (at, name) in names.iter().enumerate().take(SHEETS_MAX) {
        let rows = rows(&mut workbook, name)?;
        let has_prices = header::has_prices(&rows);
        if rows.is_empty() {
            empty.push(at);
        } else if has_prices || chosen.is_none() {
            chosen = Some((at, rows));
        }
        if has_prices {
            break;
        }
    }
    let Some((at, rows)) = chosen else { return Ok(Sheet::default()) };
    let mut sheet = Sheet { rows, ..Sheet::default() };
    let others = names.iter().enumerate().filter(|(other, _)| *other != at && !empty.contains(other));
    let others: Vec<&str> = others.map(|(_, name)| name.as_str()).collect();
    if !others.is_empty() {
        let (name, others) = (&names[at], others.join("”, “"));
        sheet.notes.push(format!("The sheet “{name}” was read. Not read: “{others}”"));
    }
    Hidden::of(bytes, places[at]).leave_out(&mut sheet)?;
    Ok(sheet)
}

/// Refuses an archive that would fill the memory. The check measures the content, and does not trust the sizes in the
/// archive's directory.
fn check_unpacked(bytes: &[u8], bytes_max: u64) -> Result<(), ParseError> {
    let unread = |_| ParseError::invalid("This file begins like a workbook and is none. It may be incomplete");
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(unread)?;
    let mut left = bytes_max;
    for at in 0..archive.len() {
        let file = archive.by_index(at).map_err(unread)?;
        let size = io::copy(&mut file.take(left + 1), &mut io::sink());
        let size = size.map_err(|_| unread(zip::result::ZipError::FileNotFound))?;
        left = left.checked_sub(size).ok_or_else(|| too_large(bytes_max))?;
    }
    Ok(())
}

fn too_large(bytes_max: u64) -> ParseError {
    let message = format!("The workbook holds more than {} MB. Save the one sheet as CSV", bytes_max >> 20);
    ParseError { code: "too_large", message }
}

fn rows(workbook: &mut Xlsx<Cursor<&[u8]>>, name: &str) -> Result<Vec<Row>, ParseError> {
    let unread = |_| ParseError::invalid(format!("The sheet “{name}” cannot be read. Save it as CSV"));
    let merged = workbook.merge_cells_by_sheet_name(name).map_err(unread)?;
    let mut cells = workbook.worksheet_cells_reader(name).map_err(unread)?;
    let unit = |style: &Style| unit(&style.number_format.as_ref()?.format_code);
    let units: Vec<Option<String>> = cells.styles().iter().map(unit).collect();
    let mut rows: Vec<Row> = Vec::new();
    while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(unread)? {
        let (row, column) = cell.get_position();
        let (line, column) = (u64::from(row) + 1, column as usize);
        let value = match (value(cell.get_value()), units.get(style)) {
            (None, _) => continue,
            (Some(Cell::Number(number)), Some(Some(unit))) => Cell::Amount { number, unit: unit.clone() },
            (Some(value), _) => value,
        };
        if rows.last().is_none_or(|last| last.line != line) {
            rows.push(Row { line, cells: Vec::new(), broken: None });
        }
        let last = rows.last_mut().expect("a row was added");
        if column >= COLUMNS_MAX {
            last.broken = Some(format!("More than {COLUMNS_MAX} columns"));
            continue;
        }
        if last.cells.len() <= column {
            last.cells.resize(column + 1, Cell::Text(String::new()));
        }
        last.cells[column] = value;
    }
    rows.retain(|row| !row.is_empty());
    rows.sort_by_key(|row| row.line);
    fill_down(&mut rows, &merged)?;
    // A workbook leaves out the empty cells at the end of a row.
    let width = rows.iter().map(|row| row.cells.len()).max().unwrap_or_default();
    rows.iter_mut().for_each(|row| row.cells.resize(width, Cell::Text(String::new())));
    Ok(rows)
}

/// Returns the currency with which a format shows numbers: `#,##0.00 "€"`, `[$CHF-807] 0.00`. The built-in formats have
/// a `$` that stands for the currency of each reader's country.
fn unit(format: &str) -> Option<String> {
    // A percentage is no price, and no currency has this sign.
    if format.contains('%') {
        return Some("%".into());
    }
    let bracketed = format.split("[$").skip(1).filter_map(|rest| rest.split(['-', ']']).next());
    let quoted = format.split('"').skip(1).step_by(2);
    let bare = ["€", "£"].into_iter().filter(|sign| format.contains(*sign));
    let mut signs = bracketed.chain(quoted).chain(bare);
    signs.find(|sign| !currency::candidates(sign).is_empty()).map(str::to_string)
}

/// Gives each row below the first of a merged cell its value. One venue can stand beside many seats, or a name over
/// both lines of a header. Sideways, a merged cell is a title, and counts once.
fn fill_down(rows: &mut [Row], merged: &[Dimensions]) -> Result<(), ParseError> {
    let mut bytes_left = UNPACKED_BYTES_MAX;
    for area in merged {
        let (top, bottom, column) = (u64::from(area.start.0) + 1, u64::from(area.end.0) + 1, area.start.1 as usize);
        let places = rows.partition_point(|row| row.line < top)..rows.partition_point(|row| row.line <= bottom);
        let Some((first, below)) = rows.get_mut(places).and_then(|rows| rows.split_first_mut()) else { continue };
        let Some(value) = first.cells.get(column).filter(|_| first.line == top) else { continue };
        let bytes = (value.text().len() + size_of::<Cell>()) as u64;
        let filled = bytes.saturating_mul(below.len() as u64);
        bytes_left = bytes_left.checked_sub(filled).ok_or_else(|| too_large(UNPACKED_BYTES_MAX))?;
        for row in below {
            if row.cells.len() <= column {
                row.cells.resize(column + 1, Cell::Text(String::new()));
            }
            if row.cells[column].is_empty() {
                row.cells[column] = value.clone();
            }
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
    use std::io::Write;

    use super::*;

    #[test]
    fn numbers_are_as_excel_shows_them() {
        assert_eq!([0.1 + 0.2, 45.5, 12.0, 1250.0].map(shown), ["0.3", "45.5", "12", "1250"]);
        assert_eq!(shown(868_533_000_000_001_234.0), "8.68533E+17");
    }

    #[test]
    fn a_format_names_its_currency() {
        for (format, sign) in [
            ("#,##0.00\\ \"€\"", Some("€")),
            ("_-* #,##0.00\\ [$€-407]_-", Some("€")),
            ("[$CHF-807]\\ 0.00", Some("CHF")),
            ("#,##0.00 €", Some("€")),
            ("\"$\"#,##0.00", Some("$")),
            ("_($* #,##0.00_)", None),
            ("[$-409]0.00 \"each\"", None),
            ("0.00%", Some("%")),
            ("General", None),
        ] {
            assert_eq!(unit(format).as_deref(), sign, "{format}");
        }
    }

    #[test]
    fn a_packed_flood_is_refused() {
        let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
        archive.start_file("xl/sharedStrings.xml", zip::write::SimpleFileOptions::default()).expect("a part begins");
        archive.write_all(&[b' '; 100_000]).expect("in memory");
        let flood = archive.finish().expect("in memory").into_inner();
        assert!(flood.len() < 1_000);
        assert_eq!(check_unpacked(&flood, 99_999).unwrap_err().code, "too_large");
        assert_eq!(check_unpacked(&flood, 100_000), Ok(()));
    }

    #[test]
    fn a_broken_workbook_is_refused() {
        assert!(read(b"PK\x03\x04 and no more").is_err());
    }
}

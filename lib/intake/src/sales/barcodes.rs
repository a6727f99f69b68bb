//! The barcodes in a cell, and the search for the one that the user has scanned.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use super::doubt::{Doubt, Proposal, Topic};
use super::fields::Field;
use super::header::{BARCODE_CHARS, Header};
use super::sale::Sale;
use super::selection::value;
use crate::file::{Cell, Row, cells};

/// The number of lines by which columns with the same barcode are compared.
const COMPARED_LINES: usize = 1_000;
/// The most unread columns in which the barcodes of an earlier import are looked for.
const OTHER_COLUMNS_MAX: usize = 8;

/// Returns the number of an order or a barcode, with the leading zeros that a workbook displays.
pub(super) fn code(cell: &Cell) -> &str {
    let text = match cell {
        Cell::Formatted(it) if it.is_exact && it.unit.is_empty() => it.displayed.as_deref().unwrap_or(&it.number),
        cell => cell.text(),
    };
    let text = cells::number(cells::unguarded(text.trim())).trim();
    // Exporters write whole numbers so.
    text.strip_suffix(".0").filter(|whole| whole.bytes().all(|byte| byte.is_ascii_digit())).unwrap_or(text)
}

/// Returns the barcodes of a cell that lists several.
pub(super) fn listed(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character: char| character.is_whitespace() || ",;|".contains(character)).filter(|it| !it.is_empty())
}

fn has(cell: &Cell, sample: &str) -> bool {
    let is_shorter = !matches!(cell, Cell::Formatted(_)) && cell.text().len() < sample.len();
    !is_shorter && {
        let text = code(cell);
        text == sample
            || (text.len() > sample.len()
                && text.contains(sample)
                && is_list(text)
                && listed(text).any(|it| it == sample))
    }
}

/// Returns whether a text can be several barcodes. Those of one system differ little in length.
fn is_list(text: &str) -> bool {
    let lengths = || listed(text).map(str::len);
    let (shortest, longest) = (lengths().min().unwrap_or(0), lengths().max().unwrap_or(0));
    lengths().count() > 1 && BARCODE_CHARS.contains(&shortest) && longest - shortest <= 2
}

pub(super) fn is_in(rows: &[Row], sample: &str) -> bool {
    rows.iter().any(|row| row.cells.iter().any(|cell| has(cell, sample)))
}

/// Returns the column that has a barcode, and the field as which it must be read. Of several, the one with most
/// different values wins, because an order can have the number of its first ticket.
pub(super) fn column_of(header: &Header, rows: &[Row], sample: &str) -> Option<(usize, Field)> {
    let columns = (0..header.0.len()).filter(|at| rows.iter().any(|row| has(row.cell(*at), sample)));
    let rank = |at: &usize| {
        let values: HashSet<&str> = rows.iter().take(COMPARED_LINES).map(|row| value(row, *at)).collect();
        let field = header.0[*at].1;
        (values.len(), field.is_some_and(|field| field.family() == Field::Barcode), field.is_none())
    };
    let at = columns.rev().max_by_key(rank)?;
    let is_several = |row: &Row| row.cell(at).text().len() > 2 * sample.len() - 1 && is_list(code(row.cell(at)));
    let has_lists = listed(sample).count() == 1 && rows.iter().any(is_several);
    Some((at, if has_lists { Field::Barcodes } else { Field::Barcode }))
}

/// Gives each ticket all cells of its line, and the values that could be its barcode: those of unread columns that have
/// no value twice, and the ends of links.
pub(super) fn add_other_codes(header: &Header, rows: &[Row], sales: &mut [Sale]) {
    let cell =
        |sale: &Sale, at: usize| Some(code(rows[rows.binary_search_by_key(&sale.line, |row| row.line).ok()?].cell(at)));
    let is_code = |text: &&str| BARCODE_CHARS.contains(&text.len());
    let has_codes = |at: &usize| {
        let mut lines = HashMap::new();
        let mut codes = sales.iter().filter(|sale| sale.is_valid()).take(COMPARED_LINES);
        codes.all(|sale| {
            cell(sale, *at).filter(is_code).is_none_or(|it| *lines.entry(it).or_insert(sale.line) == sale.line)
        }) && !lines.is_empty()
    };
    let unread = (0..header.0.len()).filter(|at| header.0[*at].1.is_none());
    let columns: Vec<usize> = unread.filter(has_codes).take(OTHER_COLUMNS_MAX).collect();
    let mut last: (u64, Arc<str>) = (0, Arc::default());
    for sale in sales {
        if last.0 != sale.line {
            last =
                (sale.line, (0..header.0.len()).filter_map(|at| cell(sale, at)).collect::<Vec<_>>().join(" ").into());
        }
        sale.cells = last.1.clone();
        let cells = columns.iter().filter_map(|at| cell(sale, *at)).filter(is_code);
        let codes = cells.flat_map(|text| if is_list(text) { listed(text).collect() } else { vec![text] });
        let codes: Vec<&str> = codes.collect();
        let ends = codes.iter().copied().chain(sale.barcode.as_deref()).filter_map(end_of_link).filter(is_code);
        sale.other_codes = codes.iter().copied().chain(ends).map(String::from).collect();
    }
}

/// Returns the last part of a link, which an earlier import may have read as the barcode.
fn end_of_link(text: &str) -> Option<&str> {
    text.rsplit(['/', '=', '#']).next().filter(|_| text.contains("://"))
}

/// Returns the first line and the column that have a barcode as a part of a longer text, such as the end of a link.
pub(super) fn inside(header: &Header, rows: &[Row], sample: &str) -> Option<(u64, usize)> {
    let is_part = |text: &str| {
        text.len() > sample.len()
            && text.match_indices(sample).any(|(at, _)| {
                !text[..at].ends_with(char::is_alphanumeric)
                    && !text[at + sample.len()..].starts_with(char::is_alphanumeric)
            })
    };
    let column = |row: &Row| row.cells.iter().take(header.0.len()).position(|cell| is_part(cell.text().trim()));
    let rows = if BARCODE_CHARS.contains(&sample.chars().count()) { rows } else { &[] };
    rows.iter().find_map(|row| Some((row.line, column(row)?)))
}

/// Returns a doubt if a barcode is the end of a value, and most values of its column have the same beginning.
pub(super) fn prefix_doubt(header: &Header, rows: &[Row], sample: &str) -> Option<Doubt> {
    let (line, at) = inside(header, rows, sample)?;
    let prefix = code(rows.iter().find(|row| row.line == line)?.cell(at)).strip_suffix(sample)?;
    let has_prefix = |row: &Row| value(row, at).is_empty() || code(row.cell(at)).starts_with(prefix);
    let column = header.reference(at);
    let is_common = 2 * rows.iter().filter(|row| has_prefix(row)).count() > rows.len();
    let text = format!("The barcodes are the ends of the values under “{column}”, after “{prefix}”.");
    let question = format!("Your barcode is the end of a longer text under “{column}”, on line {line}");
    let answer =
        Proposal { barcode_prefix: Some(prefix.into()), ..Proposal::reading(text, vec![(Field::Barcode, column)]) };
    (is_common && prefix.chars().count() <= *BARCODE_CHARS.end())
        .then(|| Doubt::new(Topic::Barcode, question, vec![answer]))
}

/// Returns the line of the valid ticket with a barcode, or says why there is none.
pub(super) fn check(header: &Header, rows: &[Row], sales: &[Sale], sample: &str) -> Result<u64, String> {
    let found = sales.iter().filter(|sale| sale.barcode.as_deref() == Some(sample)).max_by_key(|sale| sale.is_valid());
    let no_ticket = |line| format!("Line {line} has this barcode, but gives no ticket, so that ticket will not admit");
    if let Some(sale) = found {
        return match sale.line {
            line if sale.is_valid() => Ok(line),
            line if sale.is_cancelled => {
                Err(format!("Line {line} has this barcode, but that ticket is cancelled. Try a valid one"))
            }
            line => Err(no_ticket(line)),
        };
    }
    let read = [Field::Barcode, Field::Barcodes].into_iter().filter_map(|field| header.at(field));
    if let Some(row) = read.filter_map(|at| rows.iter().find(|row| has(row.cell(at), sample))).next() {
        return Err(no_ticket(row.line));
    }
    if let Some((at, _)) = column_of(header, rows, sample) {
        let column = header.reference(at);
        return Err(format!(
            "“{column}” has this barcode, but is not read as barcodes, so printed tickets will not admit"
        ));
    }
    if let Some((line, at)) = inside(header, rows, sample) {
        return Err(format!(
            "“{}” has this barcode only as a part of a longer text, on line {line}. If a scanner reads just that part, \
             the rest must be cut off. Otherwise printed tickets will not admit",
            header.reference(at)
        ));
    }
    let digits = sample.trim_start_matches('0');
    let is_like = |cell: &&Cell| code(cell).trim_start_matches('0').eq_ignore_ascii_case(digits);
    let like =
        rows.iter().filter(|_| !digits.is_empty()).find_map(|row| Some((row.line, row.cells.iter().find(is_like)?)));
    let hint =
        like.map(|(line, cell)| format!(". Line {line} has “{}”, with other capitals or leading zeros", code(cell)));
    Err(format!("No column has this barcode, so printed tickets will not admit{}", hint.unwrap_or_default()))
}

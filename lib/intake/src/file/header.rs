//! Finds the header row of a sheet. Without one, each column is named by its number.

use super::budget::HEADER_ROWS;
use super::cells;
use super::columns::{Column, NAME_CHARS_MAX};
use super::sheet::{Cell, Row};
use crate::text::{clipped, tidy};
use crate::{currency, moment};

/// A cell of the header, and its meaning; `None` for a column that is not read.
pub(crate) type Named = (String, Option<Column>);

/// The number of a column's values that a page shows.
const VALUES_SHOWN: usize = 3;
/// The length of each, in characters.
const VALUE_CHARS_MAX: usize = 40;

/// Returns the first different values of a column, by which a person recognises it.
pub(crate) fn first_values(rows: &[Row], at: usize) -> Vec<String> {
    let mut values: Vec<&str> = Vec::new();
    for text in rows.iter().map(|row| row.cell(at).text().trim()).filter(|text| !text.is_empty()) {
        values.extend(Some(text).filter(|text| !values.contains(text)));
        if values.len() == VALUES_SHOWN {
            break;
        }
    }
    values.into_iter().map(|text| tidy(&clipped(text, VALUE_CHARS_MAX))).collect()
}

/// How columns are found.
#[derive(Debug, Clone)]
pub enum Columns {
    /// Columns are found by their usual names, except for those that are listed with another name.
    Named(Vec<(Column, String)>),
    /// One by one, below the header on this line. 0: no line names the columns, and the first is a ticket too.
    Each { header: u64, columns: Vec<Option<Column>> },
}

/// Returns the number of rows down to the one that names the columns. That is the one with most known names, else the
/// first with several cells. 0 if that one is a ticket already. `None` if there is no such row.
pub(crate) fn find(rows: &[Row], columns: &Columns, hidden: &[usize]) -> Option<usize> {
    let first = first(rows)?;
    if let Columns::Each { header, .. } = columns {
        return if *header == 0 { Some(0) } else { Some(rows.iter().position(|row| row.line == *header)? + 1) };
    }
    let usual = Columns::Named(Vec::new());
    let columns = if are_numbers(columns) { &usual } else { columns };
    let known = |row: &Row| {
        let known = named(row, columns, hidden).iter().filter(|(_, column)| column.is_some()).count();
        // A ticket can be called “Concert”.
        if known == 1 && has_number(row) { 0 } else { known }
    };
    let searched = &rows[..rows.len().min(HEADER_ROWS)];
    let best = searched.iter().enumerate().rev().max_by_key(|(_, row)| known(row)).filter(|(_, row)| known(row) > 0);
    match best {
        Some((at, _)) => Some(at + 1),
        None if has_number(&rows[first]) => Some(0),
        None => Some(first + 1),
    }
}

/// Returns the position of the first row with several cells, or of the first one. `None` without rows.
pub(crate) fn first(rows: &[Row]) -> Option<usize> {
    let has_several = |row: &Row| row.cells.iter().filter(|cell| !cell.is_empty()).count() > 1;
    rows.iter().take(HEADER_ROWS).position(has_several).or((!rows.is_empty()).then_some(0))
}

/// Returns a header for a sheet without one: the numbers of the columns, from 1.
pub(super) fn numbers(first: &Row) -> Row {
    let cells = (1..=first.cells.len()).map(|number| Cell::Text(number.to_string()));
    Row { line: 0, cells: cells.collect(), broken: None }
}

/// Returns whether the user has named all columns by their numbers.
fn are_numbers(columns: &Columns) -> bool {
    let Columns::Named(chosen) = columns else { return false };
    !chosen.is_empty() && chosen.iter().all(|(_, name)| name.trim().parse::<u32>().is_ok())
}

/// Returns whether a cell of a row is a number or a price, as in tickets and not in headers. A header can count its
/// columns, and then is all numbers.
fn has_number(row: &Row) -> bool {
    let is_number = |cell: &Cell| {
        let Cell::Text(text) = cell else { return true };
        let is_digit = |character: char| character.is_ascii_digit();
        let unit = text.trim_matches(|character: char| is_digit(character) || " .,'-".contains(character));
        text.contains(is_digit) && (unit.is_empty() || !currency::candidates(unit).is_empty())
    };
    let filled = || row.cells.iter().filter(|cell| !cell.is_empty());
    let counted: Option<Vec<u32>> = filled().map(|cell| cell.text().trim().parse().ok()).collect();
    let is_count = counted.is_some_and(|all| all.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1])));
    !is_count && filled().any(is_number)
}

/// Returns whether a row can be the header of a list: it names a price and another column.
pub(super) fn has_prices(rows: &[Row]) -> bool {
    has_header_with(rows, &[Column::Price])
}

/// Returns whether a row can be the header of a seating plan: it names seats and another column.
pub(super) fn has_seats(rows: &[Row]) -> bool {
    has_header_with(rows, &[Column::Seat, Column::SeatFrom])
}

fn has_header_with(rows: &[Row], wanted: &[Column]) -> bool {
    rows.iter().take(HEADER_ROWS).any(|row| {
        let named = row.cells.iter().filter_map(|cell| Column::of_header(cell.text()));
        let columns: Vec<Column> = named.map(|(column, _)| column).collect();
        columns.len() > 1 && wanted.iter().any(|column| columns.contains(column))
    })
}

/// Returns a note if another list is above the header, which is the last of these rows. The row directly above can be a
/// part of the header.
pub(super) fn list_above(rows: &[Row]) -> Option<String> {
    let (header, above) = rows.split_last()?;
    let (_, above) = above.split_last()?;
    let line = header.line;
    has_prices(above).then(|| format!("The list above line {line} was not read. Import it as a separate file"))
}

/// Returns whether a row below the header names the columns again, and other ones or in another order.
pub(super) fn begins_other_list(row: &Row, columns: &[Named]) -> bool {
    let meaning = |name: &str| Column::of_header(name).map(|(column, _)| column);
    let of_header = |at: usize| columns.get(at).and_then(|(name, _)| meaning(name));
    let has_digit = |cell: &Cell| cell.text().contains(|character: char| character.is_ascii_digit());
    let is_header = !row.cells.iter().any(has_digit) && has_prices(std::slice::from_ref(row));
    is_header && row.cells.iter().enumerate().any(|(at, cell)| meaning(cell.text()) != of_header(at))
}

/// Returns the cells of the header up to the last one with a name, each with its column. Every column is read once.
/// `hidden` has the positions of the columns that a workbook hides.
pub(crate) fn named(row: &Row, columns: &Columns, hidden: &[usize]) -> Vec<Named> {
    let width = row.cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1);
    let names = row.cells[..width].iter().map(|cell| clipped(&tidy(cell.text()), NAME_CHARS_MAX));
    let mut found: Vec<Named> = names.map(|name| (name, None)).collect();
    match columns {
        Columns::Each { columns, .. } => {
            for (entry, column) in found.iter_mut().zip(columns) {
                entry.1 = *column;
            }
        }
        Columns::Named(chosen) => {
            for (column, wanted) in chosen {
                if let Some(entry) = found.iter_mut().find(|(name, _)| *name == tidy(wanted)) {
                    entry.1 = Some(*column);
                }
            }
            let meant: Vec<Column> = found.iter().filter_map(|(name, _)| Some(Column::of_header(name)?.0)).collect();
            let is_open = |column: &Column| meant.contains(column) && chosen.iter().all(|(taken, _)| taken != column);
            for column in Column::all().filter(is_open) {
                if let Some(at) = usual(&found, column, hidden) {
                    found[at].1 = Some(column);
                }
            }
        }
    }
    found
}

/// Leaves out the columns that this kind of file does not have.
pub(crate) fn keep_only(columns: &mut [Named], kept: &[Column]) {
    for (_, column) in columns {
        *column = column.filter(|column| kept.contains(column));
    }
}

/// Returns the position of the column with a recognised name. Among several, the most common name wins: `external_id`
/// over `id`, and `Reihe` over `Rang`, which then means a tier. Of two price columns neither is used, because the user
/// must choose. A hidden column is used only if no visible one has such a name.
fn usual(found: &[Named], column: Column, hidden: &[usize]) -> Option<usize> {
    let free = found.iter().enumerate().filter(|(_, (name, taken))| taken.is_none() && means(name, column));
    let ranks = free.map(|(at, (name, _))| (column.rank(name), at));
    let (unseen, seen): (Vec<(usize, usize)>, Vec<_>) = ranks.partition(|(_, at)| hidden.contains(at));
    let ranks = if seen.is_empty() { unseen } else { seen };
    let (best, at) = ranks.iter().min().copied()?;
    let is_alone = ranks.iter().filter(|(rank, _)| best > 0 || *rank == best).count() == 1;
    (is_alone || column != Column::Price).then_some(at)
}

fn means(name: &str, wanted: Column) -> bool {
    Column::of_header(name).is_some_and(|(column, _)| column == wanted)
}

/// Distinguishes the day from the time of day if two columns have usual names of the start, such as “Datum” and
/// “Beginn”. Their first values decide.
pub(super) fn split_start(columns: &mut [Named], rows: &[Row], chosen: &Columns) {
    let is_of_start = |column: &Column| matches!(column, Column::StartsAt | Column::StartsTime);
    let is_chosen = match chosen {
        Columns::Each { .. } => true,
        Columns::Named(chosen) => chosen.iter().any(|(column, _)| is_of_start(column)),
    };
    if is_chosen || columns.iter().any(|(_, column)| *column == Some(Column::StartsTime)) {
        return;
    }
    let is_free = |column: &Option<Column>| column.is_none_or(|column| column == Column::StartsAt);
    let starts = columns.iter().enumerate();
    let starts = starts.filter(|(_, (name, column))| is_free(column) && means(name, Column::StartsAt));
    let starts: Vec<usize> = starts.map(|(at, _)| at).collect();
    let [first, second] = starts[..] else { return };
    let is_time = |at: usize| {
        let value = rows.iter().map(|row| row.cell(at)).find(|cell| !cell.is_empty());
        value.is_some_and(|cell| moment::is_time_of_day(cell.text()))
    };
    let (day, time) = match (is_time(first), is_time(second)) {
        (true, false) => (second, first),
        (false, true) => (first, second),
        _ => return,
    };
    columns[day].1 = Some(Column::StartsAt);
    columns[time].1 = Some(Column::StartsTime);
}

/// Ignores an id column that only numbers the lines, such as “Nr.” with 1, 2 and 3. The next file has the same numbers
/// for other tickets.
pub(super) fn leave_out_count(columns: &mut [Named], rows: &[Row], chosen: &Columns) {
    let is_chosen = match chosen {
        Columns::Each { .. } => true,
        Columns::Named(chosen) => chosen.iter().any(|(column, _)| *column == Column::ExternalId),
    };
    let is_count = |name: &str| ["nr", "nummer"].contains(&name.trim_end_matches('.').to_lowercase().as_str());
    let found = columns.iter().position(|(name, column)| *column == Some(Column::ExternalId) && is_count(name));
    let Some(at) = found.filter(|_| !is_chosen) else { return };
    let numbers = rows.iter().map(|row| row.cell(at)).filter(|cell| !cell.is_empty());
    let numbers = numbers.map(|cell| cells::place(cell.text()).trim_end_matches('.').to_string());
    if numbers.zip(1_u64..).all(|(number, count)| number == count.to_string()) {
        columns[at].1 = None;
    }
}

/// Recognises a currency column without a usual name by its values: `EUR` below “Price currency”. Otherwise every price
/// would be in the currency of files that name none. Returns a note.
pub(super) fn find_currency(columns: &mut [Named], rows: &[Row], chosen: &Columns) -> Option<String> {
    let has_currency = |(name, column): &Named| match column {
        Some(Column::Currency) => true,
        Some(Column::Price) => Column::of_header(name).is_some_and(|(_, unit)| unit.is_some()),
        _ => false,
    };
    if matches!(chosen, Columns::Each { .. }) || columns.iter().any(has_currency) {
        return None;
    }
    let are_currencies = |at: &usize| {
        let mut values = rows.iter().map(|row| row.cell(*at)).filter(|cell| !cell.is_empty()).peekable();
        values.peek().is_some() && values.all(|cell| currency::is_code_or_sign(cell.text()))
    };
    let unread = (0..columns.len()).filter(|at| columns[*at].1.is_none());
    let found: Vec<usize> = unread.filter(are_currencies).collect();
    let [at] = found[..] else { return None };
    columns[at].1 = Some(Column::Currency);
    Some(match columns[at].0.as_str() {
        "" => "A column without a name was read as the currency".to_string(),
        name => format!("The column “{name}” was read as the currency"),
    })
}

/// Returns the required columns that the header does not have.
pub(super) fn missing(columns: &[Named]) -> Vec<Column> {
    let has = |wanted: Column| columns.iter().any(|(_, column)| *column == Some(wanted));
    let needed = [(Column::Title, has(Column::Title) || has(Column::EventName)), (Column::Price, has(Column::Price))];
    needed.into_iter().filter_map(|(column, is_there)| (!is_there).then_some(column)).collect()
}

/// Returns a note if columns are read that a workbook hides.
pub(super) fn read_though_hidden(columns: &[Named], hidden: &[usize]) -> Option<String> {
    let read = hidden.iter().filter_map(|at| columns.get(*at)).filter(|(_, column)| column.is_some());
    let names: Vec<&str> = read.map(|(name, _)| name.as_str()).collect();
    (!names.is_empty()).then(|| format!("Hidden in the workbook, and read: “{}”", names.join("”, “")))
}

/// Returns a note if several columns can be the price. None of them is then read.
pub(super) fn several_prices(columns: &[Named]) -> Option<String> {
    let is_read = columns.iter().any(|(_, column)| *column == Some(Column::Price));
    let prices = columns.iter().map(|(name, _)| name.as_str()).filter(|name| means(name, Column::Price));
    let prices: Vec<&str> = prices.collect();
    (!is_read && prices.len() > 1).then(|| format!("Each of these columns can be the price: “{}”", prices.join("”, “")))
}

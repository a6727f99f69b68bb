//! The line that names the columns of a list of sales, and the meaning of each column.

use std::ops::RangeInclusive;

use super::fields::{Edition, Field, IDENTIFYING, Meaning};
use super::status;
use crate::file::columns::{Column, key};
use crate::file::header::{self, Named};
use crate::file::{HEADER_ROWS, Row, cells};
use crate::moment::{self, DateOrder, Expected, Zone};
use crate::text::{clipped, tidy};
use crate::{ParseError, email};

/// The length of a barcode, in characters.
pub const BARCODE_CHARS: RangeInclusive<usize> = 4..=200;
/// The longest header that is kept, in characters.
const HEADER_CHARS_MAX: usize = 200;
/// The most headers that a message names.
const NAMED_MAX: usize = 30;
/// The number of values that decide between two columns with usual names.
const VALUES_TRIED: usize = 100;

/// The cells of the line that names the columns, each with its meaning.
#[derive(PartialEq, Eq)]
pub(super) struct Header(pub Vec<(String, Option<Field>)>);

impl Header {
    /// Returns the header and the rows below it. In `chosen`, an empty name means that the field is not read.
    pub fn find<'r>(
        rows: &'r [Row],
        chosen: &[(Field, String)],
        line: Option<u64>,
        edition: Edition,
    ) -> Result<(Header, &'r [Row]), ParseError> {
        let (header, below) = Header::likeliest(rows, chosen, line, edition)?;
        if let Some((_, name)) = chosen.iter().find(|(field, name)| !name.is_empty() && header.at(*field).is_none()) {
            return Err(Header::no_column(name));
        }
        if IDENTIFYING.iter().all(|field| header.at(*field).is_none()) {
            let names: Vec<String> = (0..header.0.len()).map(|at| header.reference(at)).take(NAMED_MAX).collect();
            let message = format!(
                "No column is read as “order”, “barcode”, “name” or “seat”. Say which of these is one: “{}”",
                names.join("”, “")
            );
            return Err(ParseError { code: "no_column", message });
        }
        Ok((header, below))
    }

    pub fn no_column(name: &str) -> ParseError {
        ParseError::invalid(format!("There is no column “{}”", clipped(name, HEADER_CHARS_MAX)))
    }

    /// Returns the chosen `line`, or the one with most known names, or else the first with several cells, and the rows
    /// below it. Line 0 gives columns without names.
    pub fn likeliest<'r>(
        rows: &'r [Row],
        chosen: &[(Field, String)],
        line: Option<u64>,
        edition: Edition,
    ) -> Result<(Header, &'r [Row]), ParseError> {
        let of = |at: usize| (Header::of(names(&rows[at]), &rows[at + 1..], chosen, edition), &rows[at + 1..]);
        let first = header::first(rows).ok_or(ParseError { code: "empty", message: "The file has no lines".into() })?;
        if line == Some(0) {
            let width = rows.iter().take(HEADER_ROWS).map(|row| row.cells.len()).max().unwrap_or_default();
            return Ok((Header::of(vec![String::new(); width], rows, chosen, edition), rows));
        }
        if let Some(line) = line {
            let empty = || ParseError::invalid(format!("Line {line} is empty, so it cannot name the columns"));
            return rows.iter().position(|row| row.line == line).map(of).ok_or_else(empty);
        }
        let headers = (0..rows.len().min(HEADER_ROWS)).map(of).filter(|(header, _)| header.fields().next().is_some());
        Ok(headers.rev().max_by_key(|(header, _)| header.fields().count()).unwrap_or_else(|| of(first)))
    }

    fn of(names: Vec<String>, below: &[Row], chosen: &[(Field, String)], edition: Edition) -> Header {
        let mut header = Header(names.into_iter().map(|name| (name, None)).collect());
        for (field, wanted) in chosen.iter().filter(|(_, wanted)| !wanted.is_empty()) {
            if let Some(at) = header.position(wanted) {
                let is_other =
                    |own: Field| own != *field && Field::DatedCategory.is(own) && Field::DatedCategory.is(*field);
                header.0[at].1 = Some(if header.0[at].1.is_some_and(is_other) { Field::DatedCategory } else { *field });
            }
        }
        for (at, Meaning { field, is_added, .. }) in header.candidates(below, edition) {
            // An added header does not overrule or complete what the user has chosen.
            let is_chosen =
                |(other, _): &(Field, String)| *other == field || (is_added && other.family() == field.family());
            let is_open = header.at(field).is_none() && header.0[at].1.is_none() && !chosen.iter().any(is_chosen);
            let name = &header.0[at].0;
            if is_open && (!is_added || values(name, at, below).all(|text| fits(field, name, text))) {
                header.0[at].1 = Some(field);
            }
        }
        // After the row, “Start” and “End” are its seats.
        if let Some(row) =
            header.at(Field::Shared(Column::Row)).filter(|_| header.at(Field::Shared(Column::Seat)).is_none())
            && let [(start, from @ None), (end, thru @ None), ..] = &mut header.0[row + 1..]
            && key(start) == "start"
            && key(end) == "end"
        {
            (*from, *thru) = (Some(Field::Shared(Column::SeatFrom)), Some(Field::Shared(Column::SeatThru)));
        }
        header
    }

    /// Returns what each column can mean, the likeliest first. A column whose values do not fit comes last.
    fn candidates(&self, below: &[Row], edition: Edition) -> Vec<(usize, Meaning)> {
        let mut all = Vec::new();
        for (at, (name, _)) in self.0.iter().enumerate() {
            for mut meaning in Field::meanings(name, edition) {
                // “Beginn” next to “Datum” is the time of day.
                let has_time = || below.first().is_some_and(|row| moment::is_time_of_day(row.cell(at).text()));
                if meaning.field == Field::Shared(Column::StartsAt) && has_time() {
                    meaning.field = Field::Shared(Column::StartsTime);
                }
                let tried = values(name, at, &below[..below.len().min(VALUES_TRIED)]);
                let votes = || tried.map(|text| if fits(meaning.field, name, text) { 1 } else { -1 }).sum::<i32>();
                all.push((edition == Edition::Current && votes() < 0, at, meaning));
            }
        }
        all.sort_by_key(|(is_unfit, at, meaning)| (*is_unfit, meaning.rank, meaning.is_added, *at));
        all.into_iter().map(|(_, at, meaning)| (at, meaning)).collect()
    }

    /// Returns the fields that are read, each with its header.
    pub fn fields(&self) -> impl Iterator<Item = (Field, &str)> {
        self.0.iter().filter_map(|(name, field)| Some(((*field)?, name.as_str())))
    }

    pub fn at(&self, wanted: Field) -> Option<usize> {
        self.0.iter().position(|(_, field)| field.is_some_and(|field| field.is(wanted)))
    }

    /// Returns the first column with a header, or the one that `#3` names by its number.
    pub fn position(&self, reference: &str) -> Option<usize> {
        let wanted = tidy(reference).to_lowercase();
        let numbered =
            || wanted.strip_prefix('#')?.parse::<usize>().ok()?.checked_sub(1).filter(|at| *at < self.0.len());
        self.0.iter().position(|(name, _)| name.to_lowercase() == wanted).or_else(numbered)
    }

    /// Returns the text for which [`Header::position`] finds a column.
    pub fn reference(&self, at: usize) -> String {
        let name = &self.0[at].0;
        if !name.is_empty() && self.position(name) == Some(at) { name.clone() } else { format!("#{}", at + 1) }
    }

    /// Returns whether a ticket that was imported by the `earlier` header is recognised by this one.
    pub fn has_keys_of(&self, earlier: &Header) -> bool {
        let is_of_key = |field: &Field| match field.family() {
            Field::Status
            | Field::Deduction
            | Field::Shared(Column::Quantity | Column::Price | Column::Currency | Column::EventName) => false,
            // A ticket is also looked for without its barcode.
            Field::Barcode => earlier.at(Field::Barcode).is_some(),
            _ => true,
        };
        Field::all().filter(is_of_key).all(|field| self.at(field) == earlier.at(field))
    }

    /// Returns the header of a field's column, or an empty one if it has none.
    pub fn name(&self, field: Field) -> &str {
        self.at(field).map_or("", |at| &self.0[at].0)
    }

    /// Returns the columns as the readers of cells take them.
    pub fn named(&self) -> Vec<Named> {
        let column = |field: Option<Field>| match field? {
            Field::DatedCategory => Some(Column::Category),
            Field::Shared(column) => Some(column),
            _ => None,
        };
        self.0.iter().map(|(name, field)| (name.clone(), column(*field))).collect()
    }
}

/// Returns the cells of a row, up to the last that is filled.
fn names(row: &Row) -> Vec<String> {
    let width = row.cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1);
    row.cells[..width].iter().map(|cell| tidy(&clipped(cell.text(), HEADER_CHARS_MAX))).collect()
}

/// Returns the values of a column, without repetitions of its header.
fn values<'r>(name: &'r str, at: usize, rows: &'r [Row]) -> impl Iterator<Item = &'r str> {
    let texts = rows.iter().map(move |row| cells::unguarded(row.cell(at).text()).trim());
    texts.filter(move |text| !text.is_empty() && !cells::is_nothing(text) && *text != name)
}

/// Returns whether a text can be a value of a field in the column `name`.
fn fits(field: Field, name: &str, text: &str) -> bool {
    match field {
        Field::Barcode => BARCODE_CHARS.contains(&text.chars().count()),
        Field::Name | Field::BuyerName => text.contains(char::is_alphabetic),
        Field::Email | Field::BuyerEmail => email::read(text).is_ok(),
        Field::Status => status::read(text, name).is_ok(),
        Field::Cancelled => status::read_cancelled(text).is_ok(),
        Field::Shared(Column::Quantity) => cells::place(text).parse::<u32>().is_ok(),
        Field::Shared(Column::StartsAt) => is_date(text),
        _ => true,
    }
}

pub(super) fn is_date(text: &str) -> bool {
    let zone = Zone::utc();
    [DateOrder::DayFirst, DateOrder::MonthFirst].into_iter().any(|order| {
        let read = moment::read(cells::day(text), Expected { zone: Some(&zone), order: Some(order) });
        read.err().is_none_or(|error| error.code != "invalid")
    })
}

//! The columns of a list of sales, for a person to check and to change.

use holdfast_ledger::money::Currency;

use super::barcodes;
use super::fields::{Edition, Field};
use super::header::Header;
use super::list::better_sheet;
use super::sale::Options;
use super::selection::{value, word};
use crate::ParseError;
use crate::file::header::first_values;
use crate::file::{self, HEADER_ROWS, Limits, Row, Sheet};

/// The most different words of a column that a person is asked about.
const WORDS_MAX: usize = 50;
/// A line with this many known names is the header, unless it is much shorter than others.
const KNOWN_NAMES_MIN: usize = 3;

pub struct Table {
    sheet: Sheet,
    /// The sheet's name, if the workbook has several.
    chosen_sheet: Option<String>,
    /// As in [`Options::header_line`].
    line: u64,
    /// The columns with their usual meanings.
    header: Header,
}

/// Returns the line that names the columns, also if none of its names is known. 0 if the first line is a ticket.
fn header_line(rows: &[Row]) -> Result<u64, ParseError> {
    let (likeliest, below) = Header::likeliest(rows, &[], None, Edition::Current)?;
    let (row, known) = (&rows[rows.len() - below.len() - 1], likeliest.fields().count());
    let filled = |row: &Row| row.cells.iter().filter(|cell| !cell.is_empty()).count();
    let widest = rows.iter().take(HEADER_ROWS).map(filled).max().unwrap_or_default();
    // Titles have fewer cells than the header, and tickets have numbers or addresses.
    let is_wide = |row: &&Row| 4 * filled(row) >= 3 * widest;
    let is_value = |text: &str| text.contains('@') || text.bytes().filter(u8::is_ascii_digit).count() * 2 > text.len();
    let is_ticket = |row: &Row| row.cells.iter().any(|cell| is_value(cell.text()));
    if (known >= KNOWN_NAMES_MIN && 2 * filled(row) >= widest) || (known > 0 && is_wide(&row) && !is_ticket(row)) {
        return Ok(row.line);
    }
    let wide = || rows.iter().take(HEADER_ROWS).filter(is_wide);
    let names = wide().take(KNOWN_NAMES_MIN).find(|row| !is_ticket(row));
    Ok(names.or((known > 1).then_some(row)).map_or(0, |row| row.line))
}

impl Table {
    /// Reads a file by the encoding, the sheet and the header's line in `options`. Without a chosen sheet, it takes one
    /// that has their barcode.
    pub fn open(bytes: &[u8], currency: Currency, options: &Options, limits: Limits) -> Result<Table, ParseError> {
        let usual = file::read(bytes, options.encoding.as_deref(), currency, limits)?;
        let mut sheet = better_sheet(bytes, &usual, options, limits)?.unwrap_or(usual);
        if let (Some(sample), None, [_, _, ..]) = (&options.sample_barcode, &options.sheet, &sheet.names[..])
            && !barcodes::is_in(&sheet.rows, sample)
            && let Some(other) = file::preferred_sheet(bytes, limits, &|_, rows| barcodes::is_in(rows, sample))
        {
            sheet = other;
        }
        let line = options.header_line.map_or_else(|| header_line(&sheet.rows), Ok)?;
        let (header, _) = Header::likeliest(&sheet.rows, &[], Some(line), Edition::Current)?;
        let chosen_sheet = (sheet.names.len() > 1).then(|| sheet.name.clone());
        Ok(Table { sheet, chosen_sheet, line, header })
    }

    fn below(&self) -> &[Row] {
        &self.sheet.rows[self.sheet.rows.partition_point(|row| row.line <= self.line)..]
    }

    /// Returns the name of the sheet that is read, and those of all sheets. A text file has none.
    pub fn sheets(&self) -> (&str, &[String]) {
        (&self.sheet.name, &self.sheet.names)
    }

    /// Returns the line that names the columns, or 0.
    pub fn header_line(&self) -> u64 {
        self.line
    }

    /// Returns each column's field if nothing is chosen.
    pub fn usual(&self) -> Vec<Option<Field>> {
        self.header.0.iter().map(|(_, field)| *field).collect()
    }

    /// Returns the text by which [`Options`] name a column: its header, or `#3` if that is empty or repeated.
    pub fn reference(&self, at: usize) -> String {
        self.header.reference(at)
    }

    pub fn position(&self, reference: &str) -> Option<usize> {
        self.header.position(reference)
    }

    pub fn name(&self, at: usize) -> &str {
        &self.header.0[at].0
    }

    /// Returns the first different values of a column.
    pub fn values(&self, at: usize) -> Vec<String> {
        first_values(self.below(), at)
    }

    /// Returns the different words of a column, each with its number of lines. `None` if it has too many. The words of
    /// the column `beside` follow its own, as a time of day follows its day.
    pub fn words(&self, at: usize, beside: Option<usize>) -> Option<Vec<(String, usize)>> {
        let mut texts: Vec<([&str; 2], usize)> = Vec::new();
        let all = self.below().iter().map(|row| [value(row, at), beside.map_or("", |at| value(row, at))]);
        for text in all.filter(|[text, _]| text.is_empty() || *text != self.name(at)) {
            match texts.iter().position(|(known, _)| *known == text) {
                Some(known) => texts[known].1 += 1,
                None if texts.len() == WORDS_MAX => return None,
                None => texts.push((text, 1)),
            }
        }
        let mut words: Vec<(String, usize)> = Vec::new();
        for (text, lines) in texts.into_iter().map(|(text, lines)| (word(&text.join(" ")), lines)) {
            match words.iter_mut().find(|(known, _)| known.to_lowercase() == text.to_lowercase()) {
                Some(known) => known.1 += lines,
                None => words.push((text, lines)),
            }
        }
        Some(words)
    }

    /// Returns the column that has a barcode, and the field as which it must be read. `fields` are the present ones.
    pub fn barcode_column(&self, fields: &[Option<Field>], sample: &str) -> Option<(usize, Field)> {
        let header =
            Header(self.header.0.iter().zip(fields).map(|((name, _), field)| (name.clone(), *field)).collect());
        barcodes::column_of(&header, self.below(), sample)
    }

    /// Returns the field of each column, and the options with which the file is read so. Only the differences from the
    /// usual reading count as chosen, so that the tickets of an earlier import keep their keys.
    pub fn choose(&self, wanted: &[Option<Field>]) -> Result<(Vec<Option<Field>>, Options), ParseError> {
        let wanted_at = |field: Field| {
            let columns =
                (0..self.header.0.len().min(wanted.len())).filter(|at| wanted[*at].is_some_and(|it| it.is(field)));
            // Of two columns for one field, the changed one is meant.
            columns.min_by_key(|at| self.header.0[*at].1 == Some(field))
        };
        let mut columns: Vec<(Field, String)> = Vec::new();
        loop {
            let read = |line| Header::likeliest(&self.sheet.rows, &columns, line, Edition::Current);
            let (header, below) = read(Some(self.line))?;
            let is_open = |field: &Field| columns.iter().all(|(other, _)| other != field);
            let differing = Field::all().filter(is_open).filter(|field| header.at(*field) != wanted_at(*field));
            let named = |field| (field, wanted_at(field).map(|at| self.reference(at)).unwrap_or_default());
            let differing: Vec<_> = differing.map(named).collect();
            if differing.is_empty() {
                let header_line = read(None).is_ok_and(|(_, usual)| usual.len() != below.len()).then_some(self.line);
                let options = Options { columns, sheet: self.chosen_sheet.clone(), header_line, ..Options::default() };
                return Ok((header.0.into_iter().map(|(_, field)| field).collect(), options));
            }
            columns.extend(differing);
        }
    }
}

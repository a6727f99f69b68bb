//! What a list of sales is read for, and what is read from it.

use std::sync::Arc;

use holdfast_ledger::money::Currency;

use super::dates::Date;
use super::doubt::{Doubt, Explanations, Topic};
use super::fields::Field;
use super::status::Status;
use crate::file::report::Wrong;
use crate::moment::DateOrder;
use crate::price::DecimalMark;

/// The user's choices for a list.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// Columns that do not have their usual names, each by its header or as `#3`. An empty name leaves a column out.
    pub columns: Vec<(Field, String)>,
    /// One of [`ENCODINGS`](crate::file::ENCODINGS), for a file whose encoding cannot be recognised.
    pub encoding: Option<String>,
    pub order: Option<DateOrder>,
    pub mark: Option<DecimalMark>,
    /// The name of a workbook's sheet.
    pub sheet: Option<String>,
    /// The line that names the columns. 0 if none does.
    pub header_line: Option<u64>,
    /// What words in the column of states mean.
    pub states: Vec<(String, Status)>,
    /// The name of the category that a word in the column of categories means.
    pub categories: Vec<(String, String)>,
    /// The date that a word in the column of dates means: its [id](Date::id), or its start.
    pub dates: Vec<(String, String)>,
    /// Amounts are in the currency's minor unit.
    pub is_in_cents: bool,
    /// The beginning of the values that is no part of their barcodes, such as that of a link.
    pub barcode_prefix: String,
    /// The doubts that the user has checked.
    pub confirmed: Vec<Topic>,
    /// Columns, each with the words whose lines give no ticket and end none.
    pub leave_out: Vec<(String, Vec<String>)>,
    pub left_out_lines: Vec<u64>,
    /// The number of valid tickets, as the former system shows it.
    pub expected_tickets: Option<usize>,
    /// The barcode of one valid ticket.
    pub sample_barcode: Option<String>,
    /// The file may have been imported with other choices, so it is read in those ways too.
    pub may_be_imported: bool,
    /// Only the tickets are needed, without notes and warnings.
    pub is_only_for_keys: bool,
}

/// The production for which a list is read.
#[derive(Debug, Clone)]
pub struct Run {
    pub name: String,
    pub currency: Currency,
    pub dates: Vec<Date>,
    /// The position of the date that a list without dates is for.
    pub own: usize,
    /// The price of that date's dearest category, in minor units.
    pub dearest_minor: u64,
    /// The names of that date's categories.
    pub categories: Vec<String>,
    /// The names of that date's add-ons, which do not count as tickets.
    pub add_ons: Vec<String>,
}

/// One ticket of a list.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Sale {
    pub line: u64,
    /// A position in [`Run::dates`].
    pub date: usize,
    pub order: Option<String>,
    pub barcode: Option<String>,
    /// The codes of its line that are not read as barcodes, but that an earlier import may have read so.
    pub other_codes: Vec<String>,
    /// The cells of its line as one text, if the file [may have been imported](Options::may_be_imported).
    pub cells: Arc<str>,
    /// Empty if the line has none.
    pub name: String,
    pub email: Option<String>,
    pub category: Option<String>,
    pub section: Option<String>,
    pub row: Option<String>,
    pub seat: Option<String>,
    pub price_minor: u64,
    pub is_cancelled: bool,
    /// The line gives no ticket and ends none: its person waits, or it is an add-on that is no ticket.
    pub is_left_out: bool,
    /// It is an extra of another line.
    pub is_add_on: bool,
}

impl Sale {
    pub fn is_valid(&self) -> bool {
        !self.is_cancelled && !self.is_left_out
    }
}

/// A column that is not read as the seats.
#[derive(Debug, Clone)]
pub struct PlaceColumn {
    /// As in [`Options::columns`].
    pub reference: String,
    /// Some of its values, each with its line.
    pub cells: Vec<(u64, String)>,
}

#[derive(Debug, Default)]
pub struct SalesList {
    pub sales: Vec<Sale>,
    pub faults: Vec<Wrong>,
    /// Decisions of the parser that the user should see.
    pub notes: Vec<String>,
    /// Signs that the file is misread, which the user must answer.
    pub doubts: Vec<Doubt>,
    /// Such signs that stop no import.
    pub warnings: Vec<String>,
    /// The columns that may name the seats of lines without one.
    pub place_columns: Vec<PlaceColumn>,
    /// The header of each column that is read.
    pub columns: Vec<(Field, String)>,
    /// The note about the columns that are not read, if there are any.
    pub unread: Option<String>,
    /// The tickets as an earlier import of the file may have read them. Empty if there is only one way.
    pub other_reading: Vec<Sale>,
    /// The same for an import without the user's choices, if it [may have happened](Options::may_be_imported).
    pub usual_readings: Vec<Vec<Sale>>,
    /// Those readings are of another sheet, so their lines are not those of `sales`.
    pub is_other_sheet: bool,
    /// What could give the expected number of tickets, if the list has another, or has unknown states.
    pub explanations: Explanations,
    /// The line of the valid ticket with the user's barcode, or why there is none.
    pub sample: Option<Result<u64, String>>,
}

//! Files of tickets: CSV as spreadsheets and people write it, and Excel workbooks.
//!
//! A file is read in steps. First it becomes rows ([`Sheet`]). Then its header is found, and the columns
//! are recognised or chosen ([`columns`]). Each row below becomes a ticket, or a list of its faults ([`tickets`]). No
//! row is truncated or guessed at. Every step charges one [`Budget`].

mod archive;
mod budget;
pub(crate) mod cells;
pub mod columns;
mod csv;
mod cut;
pub(crate) mod encoding;
mod foreign;
pub(crate) mod header;
mod hidden;
mod ids;
mod line;
mod number_format;
pub(crate) mod quantity;
pub mod report;
mod sheet;
pub(crate) mod sold;
pub(crate) mod swapped;
pub mod tickets;
pub(crate) mod total;
mod words;
mod workbook;

pub(crate) use budget::HEADER_ROWS;
pub use budget::{Budget, CELL_CHARS_MAX, COLUMNS_MAX, Limits};
pub use encoding::ENCODINGS;
pub use sheet::{Cell, Formatted, Row, Sheet};
pub use tickets::{Line, Listing, Options, Ticket};

use holdfast_ledger::money::Currency;

use crate::ParseError;

/// Reads a file's rows. `encoding` is the name of one of [`ENCODINGS`]. Without it, a text file's encoding is guessed
/// from its letters and from the country of the `currency`.
pub fn read(bytes: &[u8], encoding: Option<&str>, currency: Currency, limits: Limits) -> Result<Sheet, ParseError> {
    limits.check_file(bytes)?;
    foreign::check(bytes)?;
    let budget = Budget::new(limits);
    if is_workbook(bytes) {
        return workbook::read(bytes, budget, None);
    }
    let (text, note) = encoding::decode(bytes, encoding, currency)?;
    let mut sheet = csv::read(&text, budget)?;
    sheet.notes.extend(note);
    Ok(sheet)
}

/// Returns the first sheet of a workbook that `prefers` accepts, if one can be read within the limits.
pub(crate) fn preferred_sheet(bytes: &[u8], limits: Limits, prefers: workbook::Preference) -> Option<Sheet> {
    let sheet = is_workbook(bytes).then(|| workbook::read(bytes, Budget::new(limits), Some(prefers)))?;
    sheet.ok().filter(|sheet| prefers(&sheet.name, &sheet.rows))
}

/// Checks for the magic bytes of a ZIP archive, which a workbook is.
fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04")
}

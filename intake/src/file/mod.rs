//! Files of tickets: CSV as spreadsheets and people write it, and Excel workbooks.
//!
//! A file is read in steps. First it becomes rows ([`sheet`]). Then its header is found ([`header`]), and the columns
//! are recognised or chosen ([`columns`]). Each row below becomes a ticket, or a list of its faults ([`tickets`]). No
//! row is cut or guessed at.

mod cells;
pub mod columns;
mod csv;
mod cut;
mod encoding;
mod foreign;
mod garbled;
mod header;
mod hidden;
mod ids;
mod line;
pub mod report;
mod sheet;
mod sold;
mod swapped;
pub mod tickets;
mod total;
mod words;
mod workbook;

pub use encoding::ENCODINGS;
pub use sheet::{Cell, Row, Sheet};
pub use tickets::{Line, Listing, Options, Ticket};

use crate::ParseError;

/// Reads a file's rows. `encoding` is the name of one of [`ENCODINGS`] for a file whose encoding cannot be recognised.
/// A file of more than `bytes_max` bytes is refused before it is read.
pub fn read(bytes: &[u8], encoding: Option<&str>, bytes_max: usize) -> Result<Sheet, ParseError> {
    if bytes.len() > bytes_max {
        let message = format!("The file has {} MB, and at most {} MB are read", mb(bytes.len()), mb(bytes_max));
        return Err(ParseError { code: "too_large", message });
    }
    foreign::check(bytes)?;
    // The first bytes of a ZIP archive, which a workbook is.
    if bytes.starts_with(b"PK\x03\x04") {
        return workbook::read(bytes);
    }
    let (text, note) = encoding::decode(bytes, encoding)?;
    let mut sheet = csv::read(&text);
    sheet.notes.extend(note);
    Ok(sheet)
}

fn mb(bytes: usize) -> usize {
    bytes.div_ceil(1 << 20)
}

//! Compares a variant of a file with its original: the same tickets, a rejection, or a misread.

use holdfast_intake::ParseError;
use holdfast_intake::file::tickets::Columns;
use holdfast_intake::file::{self, Limits, Listing, Options, Ticket};
use holdfast_ledger::money::Currency;

pub enum Outcome {
    Same,
    /// A line or the whole file is rejected, with this reason. All other tickets are those of the original.
    Refused(String),
    /// A ticket would be on sale that the original does not have, or one is silently missing.
    Misread(String),
}

pub fn options() -> Options {
    Options { columns: Columns::Named(Vec::new()), currency: Currency::USD, zone: None, order: None, mark: None }
}

pub fn read_with(bytes: &[u8], options: &Options) -> Result<Listing, ParseError> {
    Listing::of(file::read(bytes, None, options.currency, Limits::TICKET_UPLOAD)?, options)
}

/// Returns the good tickets. The zone is left out: a program may write one moment with any offset.
fn tickets(listing: &Listing) -> Vec<Ticket> {
    listing.tickets().map(|(_, ticket)| Ticket { zone: None, ..ticket.clone() }).collect()
}

pub fn compare(original: &[u8], form: &[u8]) -> Outcome {
    let originals = read_with(original, &options()).map_or_else(|_| Vec::new(), |listing| tickets(&listing));
    let listing = match read_with(form, &options()) {
        Ok(listing) => listing,
        Err(unread) => return Outcome::Refused(unread.to_string()),
    };
    let read = tickets(&listing);
    if let Some(other) = read.iter().find(|ticket| !originals.contains(ticket)) {
        return Outcome::Misread(other.body().to_string());
    }
    if let Some(column) = listing.missing.first() {
        return Outcome::Refused(format!("there is no column “{column}”"));
    }
    match listing.wrong().next() {
        Some(wrong) => Outcome::Refused(format!("line {}: {}", wrong.line, wrong.message)),
        None if read == originals => Outcome::Same,
        None => Outcome::Misread(format!("{} of {} tickets", read.len(), originals.len())),
    }
}

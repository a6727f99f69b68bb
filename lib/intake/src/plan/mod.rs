//! Seating plans: a file becomes segments of adjacent seats, which are then compared with a show's stock.
//!
//! A plan is a table (CSV or a workbook) or JSON. Unlike a list of tickets it is all or nothing, so every fault is
//! found before anything is added.

mod builder;
mod changes;
mod json;
pub mod layout;
mod middle;
mod placed;
mod places;
mod pretix;
mod ranking;
mod segment;
mod shape;
mod stretches;
mod table;
mod venue_columns;

use holdfast_ledger::money::Currency;

pub use changes::{Changes, ShowCategory, Stock};
pub use segment::{Offer, Plan, RowSummary, Segment};
pub use shape::{Front, outlines};
pub use table::Options;
pub(crate) use venue_columns::section_in;

use crate::ParseError;
use crate::file::{self, Budget, Limits, encoding};

/// Reads a plan for a show that sells in `currency`. An error is about the file as a whole; [`Plan::faults`] are about
/// its lines.
pub fn read(bytes: &[u8], currency: Currency, options: &Options, limits: Limits) -> Result<Plan, ParseError> {
    limits.check_file(bytes)?;
    // Byte order marks, and the zero bytes of UTF-16.
    let first = bytes.iter().find(|byte| byte.is_ascii_graphic());
    let mut plan = if first == Some(&b'{') {
        let (text, note) = encoding::decode(bytes, options.encoding.as_deref(), currency)?;
        let mut plan = json::read(&text, currency, options.front, Budget::new(limits))?;
        plan.notes.extend(note);
        plan
    } else {
        table::read(file::read(bytes, options.encoding.as_deref(), currency, limits)?, currency, options)?
    };
    if plan.segments.is_empty() && plan.faults.is_empty() {
        return Err(ParseError { code: "empty", message: "The plan has no seats".into() });
    }
    let kept: u32 = plan.segments.iter().map(|segment| segment.kept.count_ones()).sum();
    plan.notes.extend((kept > 0).then(|| format!("Seats that are marked as blocked, and are kept back: {kept}")));
    Ok(plan)
}

//! Lists of tickets that were sold elsewhere: the export of a former system or an agency, a guest list, season cards.
//!
//! [`read`] turns a file into one [`Sale`] for each ticket, with its date. [`House`] then finds its seat or category,
//! and [`Matching`] the ticket that an earlier import has made of it.

mod amounts;
mod barcodes;
mod dates;
mod doubt;
mod doubts;
mod fields;
mod header;
mod house;
mod lines;
mod list;
mod matching;
mod notes;
mod place_cell;
mod proposals;
mod reader;
mod repeats;
mod sale;
mod selection;
mod status;
mod table;

pub use dates::Date;
pub use doubt::{Doubt, Explanations, Proposal, Topic};
pub use fields::{Field, shows_sales};
pub use header::BARCODE_CHARS;
pub use house::{House, HouseCategory};
pub use list::read;
pub use matching::{DateSales, Known, Matched, Matching, Stored};
pub use notes::left_out_but_known;
pub use repeats::repeated_line;
pub use sale::{Options, PlaceColumn, Run, Sale, SalesList};
pub use selection::OTHER_WORDS;
pub use status::Status;
pub use table::Table;

//! Lists of tickets that were sold elsewhere: the export of a former system or an agency, a guest list, season cards.
//!
//! [`read`] turns a file into one [`Sale`] for each ticket, with its date. [`House`] then finds its seat or category.

mod dates;
mod fields;
mod house;
mod list;
mod status;

pub use dates::Date;
pub use fields::Field;
pub use house::{House, HouseCategory};
pub use list::{BARCODE_CHARS, Options, Run, Sale, SalesList, read};

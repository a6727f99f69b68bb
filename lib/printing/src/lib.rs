//! The files that a buyer keeps of a ticket: the PDF, the image of its code, the calendar entry, the receipt and the
//! payment request.
//!
//! The pages and the emails share them. The same input gives the same bytes, so an email that is sent again is the same
//! email. A PDF may have to read and cut [fonts](Fonts), so callers make it on a blocking thread.

pub mod bank_transfer;
pub mod calendar;
mod code;
mod document;
mod fonts;
pub mod pdf;
pub mod receipt;
mod runs;
mod shaping;
mod subset;
mod text;
mod unhinted;

pub use code::{Code, CodeTooLong};
pub use document::PdfError;
pub use fonts::{FontError, Fonts};

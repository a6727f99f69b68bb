//! Reads what people write: prices, times, addresses, names, passwords, files of tickets and seating plans.
//!
//! Forms, filters, the import page, `holdfast import` and the API share these readers, so one text means one thing
//! everywhere. A text that can be read two ways is refused with both readings. Nothing is dropped until something fits.
//!
//! The crate is pure: no clock, no network, no files, and the time zone database is part of the program.

pub mod currency;
mod digits;
pub mod email;
pub mod file;
pub mod moment;
pub mod password;
pub mod plan;
pub mod price;
pub mod seats;
pub mod spelled;
pub mod text;
pub mod yes_no;

/// Why a text was not read, in words for the person who wrote it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct ParseError {
    /// `ambiguous` if the text has several readings, else one word for the error.
    pub code: &'static str,
    pub message: String,
}

impl ParseError {
    pub(crate) fn invalid(message: impl Into<String>) -> ParseError {
        ParseError { code: "invalid", message: message.into() }
    }

    pub(crate) fn too_large(message: impl Into<String>) -> ParseError {
        ParseError { code: "too_large", message: message.into() }
    }

    pub(crate) fn ambiguous(message: impl Into<String>) -> ParseError {
        ParseError { code: "ambiguous", message: message.into() }
    }
}

//! Parses human input: prices, times, addresses, names, passwords, ticket files, seating plans and lists of sales.
//!
//! Forms, filters, the import page, `holdfast import` and the API share these parsers, so an input means the same
//! everywhere. Ambiguous input is rejected, and the error gives both readings. No parser discards characters to make an
//! input fit.
//!
//! The crate is pure: no clock, no network, no files, and the time zone database is compiled in.

pub mod currency;
mod digits;
pub mod email;
pub mod file;
pub mod moment;
pub mod password;
pub mod plan;
pub mod price;
pub mod sales;
pub mod seats;
pub mod shop;
pub mod spelled;
pub mod text;
pub mod yes_no;

/// A parse error, worded for the person who wrote the input.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct ParseError {
    /// `ambiguous` if the input has several readings, else a one-word name of the error.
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

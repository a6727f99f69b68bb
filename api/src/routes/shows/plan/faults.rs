//! Converts the errors in a seating plan to API errors.

use holdfast_intake::file::report::{Wrong, shared};
use http::StatusCode;

use crate::wire::error::{ApiError, FieldError};

/// The maximum number of errors or questions in a response. One that many lines share counts once.
const LISTED_MAX: usize = 50;
/// Errors that keep their code in a response. All others are `invalid`.
const CODES: [&str; 5] = ["seat_twice", "seat_taken", "unknown_category", "segment_too_long", "ambiguous"];

/// Returns 400 with the errors by line, if there are any.
pub fn check(faults: &[Wrong]) -> Result<(), ApiError> {
    if faults.is_empty() { Ok(()) } else { Err(ApiError::new(StatusCode::BAD_REQUEST, complaints(faults).collect())) }
}

pub fn complaints(faults: &[Wrong]) -> impl Iterator<Item = FieldError> {
    shared(faults).into_iter().take(LISTED_MAX).map(|fault| {
        let code = CODES.into_iter().find(|code| *code == fault.code).unwrap_or("invalid");
        FieldError::new(code, format!("{}: {}", fault.place(), fault.message))
    })
}

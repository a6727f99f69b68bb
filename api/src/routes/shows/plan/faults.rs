//! Converts the errors in a seating plan or a list of sales to API errors.

use holdfast_intake::file::report::{Wrong, shared};
use http::StatusCode;

use crate::wire::error::{ApiError, FieldError};

/// The maximum number of errors or questions in a response. One that many lines share counts once.
const LISTED_MAX: usize = 50;
/// Errors that keep their code in a response, or its beginning. All others are `invalid`.
const CODES: [&str; 9] = [
    "barcode_twice",
    "category_full",
    "seat_twice",
    "seat_taken",
    "unknown_category",
    "segment_too_long",
    "ambiguous",
    "outside_plan",
    "too_many_sections",
];

/// Returns 400 with the errors by line, if there are any. The first one names the `unread` columns.
pub fn check(faults: &[Wrong], unread: Option<&str>) -> Result<(), ApiError> {
    let mut errors: Vec<FieldError> = field_errors(faults).collect();
    let Some(first) = errors.first_mut() else { return Ok(()) };
    if let Some(unread) = unread {
        first.message = format!("{}. {unread}", first.message).into();
    }
    Err(ApiError::new(StatusCode::BAD_REQUEST, errors))
}

pub fn field_errors(faults: &[Wrong]) -> impl Iterator<Item = FieldError> {
    shared(faults).into_iter().take(LISTED_MAX).map(|fault| {
        let code = CODES.into_iter().find(|code| fault.code.starts_with(*code)).unwrap_or("invalid");
        FieldError::new(code, format!("{}: {}", fault.place(), fault.message))
    })
}

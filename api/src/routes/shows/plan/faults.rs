//! The faults of a plan as errors of the API.

use holdfast_intake::file::report::{Wrong, shared};
use http::StatusCode;

use crate::wire::error::{ApiError, Complaint};

/// Faults or questions that a response lists. One that many lines share counts once.
const LISTED_MAX: usize = 50;
/// Faults that keep their code in a response. All others are `invalid`.
const CODES: [&str; 5] = ["seat_twice", "seat_taken", "unknown_category", "segment_too_long", "ambiguous"];

/// Returns 400 with the faults by line, if there are any.
pub fn check(faults: &[Wrong]) -> Result<(), ApiError> {
    if faults.is_empty() { Ok(()) } else { Err(ApiError::new(StatusCode::BAD_REQUEST, complaints(faults).collect())) }
}

pub fn complaints(faults: &[Wrong]) -> impl Iterator<Item = Complaint> {
    shared(faults).into_iter().take(LISTED_MAX).map(|fault| {
        let code = CODES.into_iter().find(|code| *code == fault.code).unwrap_or("invalid");
        Complaint::new(code, format!("{}: {}", fault.place(), fault.message))
    })
}

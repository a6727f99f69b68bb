//! Rejects requests for version 0.3 of the API, whose orders and changes would silently get another meaning.
//!
//! A request names its version in `Holdfast-Version`, or has the one to which its API key was pinned.

use axum::extract::Request;
use holdfast_ledger::entities::ApiVersion;
use http::HeaderName;

use super::session::Identity;
use crate::wire::error::ApiError;

const HEADER: HeaderName = HeaderName::from_static("holdfast-version");

/// Reads a version that this build serves, also as the full number of its release. `field` names its place.
pub fn served(text: &str, field: &'static str) -> Result<ApiVersion, ApiError> {
    match text.trim() {
        "0.4" | "0.4.0" => Ok(ApiVersion::V0_4),
        "0.3" | "0.3.0" => Err(removed(field)),
        _ => Err(ApiError::bad_field(field, "invalid", "The version must be 0.4")),
    }
}

fn removed(field: &'static str) -> ApiError {
    let message = "API version 0.3 was removed. Name the price in each order, and send null to remove a field. Then \
        stop sending Holdfast-Version: 0.3, and unpin the API key on its owner's account page";
    ApiError::bad_field(field, "invalid", message)
}

/// Rejects a version which is not served. The header overrides a key's pin.
pub fn check(request: &Request) -> Result<(), ApiError> {
    let caller = request.extensions().get::<Identity>().and_then(Identity::caller);
    let pinned = caller.and_then(|caller| caller.pinned_version);
    let mut named = request.headers().get_all(HEADER).iter().peekable();
    let error = match named.peek() {
        None => (pinned == Some(ApiVersion::V0_3)).then(|| removed("Holdfast-Version")),
        Some(_) => named.find_map(|value| served(value.to_str().unwrap_or_default(), "Holdfast-Version").err()),
    };
    error.map_or(Ok(()), Err)
}

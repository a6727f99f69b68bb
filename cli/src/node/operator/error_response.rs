//! The error responses of the operators' listener.

use axum::Json;
use axum::extract::rejection::JsonRejection;
use axum::http::{HeaderName, StatusCode, header};
use axum::response::{IntoResponse, Response};
use holdfast_raft::membership_plan::ChangeRefusal;
use holdfast_raft::node::{ManageError, Unavailable};
use serde_json::json;

/// Returns `Retry-After` for the statuses that invite a retry. The `holdfast` commands retry sooner, but other clients
/// honour it.
pub fn retry_after(status: StatusCode) -> Option<[(HeaderName, &'static str); 1]> {
    let seconds = match status {
        StatusCode::TOO_MANY_REQUESTS => "60",
        StatusCode::SERVICE_UNAVAILABLE => "1",
        _ => return None,
    };
    Some([(header::RETRY_AFTER, seconds)])
}

/// The response to a request that failed: status and one line.
pub struct ErrorResponse(pub StatusCode, pub String);

impl IntoResponse for ErrorResponse {
    fn into_response(self) -> Response {
        (self.0, retry_after(self.0), Json(json!({ "error": self.1 }))).into_response()
    }
}

impl From<JsonRejection> for ErrorResponse {
    fn from(rejection: JsonRejection) -> ErrorResponse {
        ErrorResponse(rejection.status(), rejection.body_text())
    }
}

impl From<Unavailable> for ErrorResponse {
    fn from(error: Unavailable) -> ErrorResponse {
        ErrorResponse(StatusCode::SERVICE_UNAVAILABLE, error.to_string())
    }
}

impl From<ManageError> for ErrorResponse {
    fn from(error: ManageError) -> ErrorResponse {
        let status = match &error {
            // Permanent: the joining node's build is too old. No other rejection of a join has this status, so that
            // node stops retrying.
            ManageError::Refused(ChangeRefusal::NewcomerTooOld { .. }) => StatusCode::CONFLICT,
            // Temporary: a joining node retries.
            _ => StatusCode::SERVICE_UNAVAILABLE,
        };
        ErrorResponse(status, error.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::super::members::Rejected;
    use super::*;

    #[test]
    fn answers_that_mean_later_name_the_time() {
        let after = |response: Response| response.headers().get(header::RETRY_AFTER).cloned();
        let named = |response: Response| after(response).is_some_and(|seconds| seconds != "0");
        assert!(named(ErrorResponse::from(Unavailable::Overloaded).into_response()));
        assert!(named(ErrorResponse(StatusCode::TOO_MANY_REQUESTS, String::new()).into_response()));
        assert!(named(Rejected::from(Unavailable::NoLeader).into_response()));
        assert_eq!(after(ErrorResponse(StatusCode::CONFLICT, String::new()).into_response()), None);
        // This change may have been made, so the response must not suggest a retry.
        assert_eq!(after(Rejected::from(Unavailable::Unknown).into_response()), None);
    }
}

//! All errors that clients see, with their status, code and message.
//!
//! The body is the original application's `errors: [{message, field?}]` inside an RFC 9457 problem. Messages and
//! statuses of the original application's routes are frozen. Clients should use `code`. A handler returns an
//! [`ApiError`]. The outermost middleware renders it, because only it knows the request's id, path and `Accept`.

use std::borrow::Cow;

use axum::response::{IntoResponse, Response};
use holdfast_raft::node::Unavailable;
use http::{HeaderValue, StatusCode, header};
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};

pub mod code_groups;
mod invalid;
mod members;
mod messages;
mod refusals;

pub use refusals::{field_error, payment_refused, refused};
use utoipa::ToSchema;

/// The `Retry-After` of a request that found no leader, in seconds.
const RETRY_UNAVAILABLE_S: u64 = 1;

const SOMETHING_WRONG: &str = "Something went wrong";
const NOT_AUTHORIZED: &str = "Not authorized";
const NOT_FOUND: &str = "Not Found";

/// One error in a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = Complaint)]
pub struct FieldError {
    pub message: Cow<'static, str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field: Option<Cow<'static, str>>,
    pub code: &'static str,
}

impl FieldError {
    pub fn new(code: &'static str, message: impl Into<Cow<'static, str>>) -> FieldError {
        FieldError { message: message.into(), field: None, code }
    }

    pub fn on(field: &'static str, code: &'static str, message: impl Into<Cow<'static, str>>) -> FieldError {
        FieldError { message: message.into(), field: Some(field.into()), code }
    }
}

/// An error response: why a request was not executed.
#[derive(Debug, Clone)]
pub struct ApiError(Box<ErrorResponse>);

#[derive(Debug, Clone)]
struct ErrorResponse {
    status: StatusCode,
    field_errors: Vec<FieldError>,
    detail: Option<Cow<'static, str>>,
    /// Additional members of the body.
    members: Vec<(&'static str, Box<RawValue>)>,
    retry_after_s: Option<u64>,
    log_index: Option<u64>,
    clear_session: bool,
    replayed: bool,
    /// Whether the command may have been applied.
    outcome_unknown: bool,
}

/// The parts of the request that an error response depends on.
pub struct RequestFacts<'a> {
    pub path: &'a str,
    /// Whether the route returns `not_owner` with 401.
    pub is_original: bool,
    pub request_id: &'a str,
    /// Whether the client prefers `application/problem+json`.
    pub wants_problem_json: bool,
}

impl ApiError {
    /// Creates an error with several field errors. The first one's message is the summary.
    pub fn new(status: StatusCode, field_errors: Vec<FieldError>) -> ApiError {
        assert!(!field_errors.is_empty(), "an error has at least one complaint");
        ApiError(Box::new(ErrorResponse {
            status,
            field_errors,
            detail: None,
            members: Vec::new(),
            retry_after_s: None,
            log_index: None,
            clear_session: false,
            replayed: false,
            outcome_unknown: false,
        }))
    }

    fn one(status: StatusCode, code: &'static str, message: impl Into<Cow<'static, str>>) -> ApiError {
        ApiError::new(status, vec![FieldError::new(code, message)])
    }

    /// Returns 400 with an error about one field.
    pub fn bad_field(field: &'static str, code: &'static str, message: impl Into<Cow<'static, str>>) -> ApiError {
        ApiError::new(StatusCode::BAD_REQUEST, vec![FieldError::on(field, code, message)])
    }

    /// Returns 400 for a malformed id in the path or query. The message is the original application's, and the field is
    /// new.
    pub fn malformed_id(field: &'static str) -> ApiError {
        ApiError::bad_field(field, "malformed_id", SOMETHING_WRONG).detail("an id is 24 lowercase hex digits")
    }

    /// Returns 400 for a body that is not JSON or not an object.
    pub fn malformed_json(detail: impl Into<Cow<'static, str>>) -> ApiError {
        ApiError::one(StatusCode::BAD_REQUEST, "malformed_json", SOMETHING_WRONG).detail(detail)
    }

    /// Returns 401: nobody is signed in.
    pub fn not_signed_in() -> ApiError {
        ApiError::one(StatusCode::UNAUTHORIZED, "not_signed_in", NOT_AUTHORIZED)
    }

    /// Returns 401: the entity belongs to another user. That status is the original application's, and tells a
    /// client to sign in again. On newer resources it is rendered as 403.
    pub fn not_owner() -> ApiError {
        ApiError::one(StatusCode::UNAUTHORIZED, "not_owner", NOT_AUTHORIZED)
    }

    pub fn not_found(code: &'static str) -> ApiError {
        ApiError::one(StatusCode::NOT_FOUND, code, NOT_FOUND)
    }

    /// Returns 400, with the same response for an unknown email address and a wrong password.
    pub fn invalid_credentials() -> ApiError {
        ApiError::one(StatusCode::BAD_REQUEST, "invalid_credentials", "Invalid credentials")
    }

    pub fn forbidden(code: &'static str, message: impl Into<Cow<'static, str>>) -> ApiError {
        ApiError::one(StatusCode::FORBIDDEN, code, message)
    }

    /// Returns 409: the request conflicts with the current state.
    pub fn conflict(code: &'static str, message: &'static str) -> ApiError {
        ApiError::one(StatusCode::CONFLICT, code, message)
    }

    pub fn unsupported_media_type() -> ApiError {
        ApiError::one(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "unsupported_media_type",
            "A body must be sent as Content-Type application/json",
        )
    }

    pub fn body_too_large(bytes_max: usize) -> ApiError {
        ApiError::one(
            StatusCode::PAYLOAD_TOO_LARGE,
            "body_too_large",
            format!("The body may be at most {bytes_max} bytes"),
        )
    }

    /// Returns 408: the body did not arrive in time, or was cut off.
    pub fn body_incomplete() -> ApiError {
        ApiError::one(StatusCode::REQUEST_TIMEOUT, "body_incomplete", "The body did not arrive")
    }

    pub fn rate_limited(retry_after_s: u64) -> ApiError {
        ApiError::one(StatusCode::TOO_MANY_REQUESTS, "rate_limited", "Too many requests").retry_after(retry_after_s)
    }

    /// Returns 429 with a message that names the limit.
    pub fn over_limit(code: &'static str, message: impl Into<Cow<'static, str>>, retry_after_s: u64) -> ApiError {
        ApiError::one(StatusCode::TOO_MANY_REQUESTS, code, message).retry_after(retry_after_s)
    }

    /// Returns 500: a bug in this service, which is logged.
    pub fn internal() -> ApiError {
        ApiError::one(StatusCode::INTERNAL_SERVER_ERROR, "internal_error", SOMETHING_WRONG)
    }

    /// Returns 503: the client may retry after a second.
    pub fn busy(code: &'static str, message: &'static str) -> ApiError {
        ApiError::one(StatusCode::SERVICE_UNAVAILABLE, code, message).retry_after(RETRY_UNAVAILABLE_S)
    }

    /// Returns 503: nothing was done, and the client may retry after a second.
    pub fn undone(code: &'static str, message: &'static str) -> ApiError {
        ApiError::busy(code, message).member("done", &false)
    }

    /// Returns 503: the write was committed at or before log index `index`, but its result cannot be read yet. The
    /// response has no `Retry-After`, because a retry without an idempotency key would write twice.
    pub fn done_unseen(index: u64) -> ApiError {
        let message = "It was done, but this node has not caught up with it yet";
        ApiError::one(StatusCode::SERVICE_UNAVAILABLE, "not_caught_up", message).member("done", &true).log_index(index)
    }

    /// Returns 402: the payment was declined.
    pub fn declined(failure: &str) -> ApiError {
        ApiError::one(StatusCode::PAYMENT_REQUIRED, "payment_declined", "Your payment was declined")
            .member("declineCode", &failure)
    }

    /// Returns 409: the lock expired while the authorisation was pending, and nothing was charged.
    pub fn expired_while_paying() -> ApiError {
        ApiError::one(
            StatusCode::CONFLICT,
            "order_expired",
            "The order expired before the payment was authorised; nothing was charged",
        )
    }

    /// Replaces the message of the first error, and keeps its code.
    pub fn message(mut self, message: &'static str) -> ApiError {
        self.0.field_errors[0].message = message.into();
        self
    }

    pub fn detail(mut self, detail: impl Into<Cow<'static, str>>) -> ApiError {
        self.0.detail = Some(detail.into());
        self
    }

    pub fn member(mut self, name: &'static str, value: &impl Serialize) -> ApiError {
        self.0.members.push((name, to_raw_value(value).expect("plain values have a JSON form")));
        self
    }

    pub fn with_status(mut self, status: StatusCode) -> ApiError {
        self.0.status = status;
        self
    }

    pub fn retry_after(mut self, seconds: u64) -> ApiError {
        self.0.retry_after_s = Some(seconds);
        self
    }

    pub fn log_index(mut self, index: u64) -> ApiError {
        self.0.log_index = Some(index);
        self
    }

    /// Marks the response as a replay of an earlier request with the same idempotency key.
    pub fn replayed(mut self, replayed: bool) -> ApiError {
        self.0.replayed = replayed;
        self
    }

    /// Makes the response delete the session's cookie.
    pub fn clear_session(mut self) -> ApiError {
        self.0.clear_session = true;
        self
    }

    pub fn clears_session(&self) -> bool {
        self.0.clear_session
    }

    pub fn status(&self) -> StatusCode {
        self.0.status
    }

    pub fn retry_after_s(&self) -> Option<u64> {
        self.0.retry_after_s
    }

    /// Returns whether the command may or may not have been applied.
    pub fn is_outcome_unknown(&self) -> bool {
        self.0.outcome_unknown
    }

    /// Returns the first field error, which names the whole.
    pub fn first(&self) -> &FieldError {
        &self.0.field_errors[0]
    }

    /// Renders the error as the response to a request.
    pub fn render(self, asked: &RequestFacts) -> Response {
        let mut problem = *self.0;
        if problem.field_errors[0].code == "not_owner" && !asked.is_original {
            problem.status = StatusCode::FORBIDDEN;
        }
        let body = body(&problem, asked);
        let mut response = Response::new(body.into());
        *response.status_mut() = problem.status;
        let content_type =
            if asked.wants_problem_json { "application/problem+json" } else { "application/json; charset=utf-8" };
        let headers = response.headers_mut();
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static(content_type));
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
        if problem.status == StatusCode::UNAUTHORIZED {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        if problem.replayed {
            headers.insert(crate::wire::headers::IDEMPOTENCY_REPLAYED, HeaderValue::from_static("true"));
        }
        if let Some(seconds) = problem.retry_after_s {
            headers.insert(header::RETRY_AFTER, seconds.into());
        }
        if let Some(index) = problem.log_index {
            headers.insert(crate::wire::headers::LOG_INDEX, index.into());
        }
        response
    }
}

/// Serialises the problem: members in a fixed order, extension members last.
fn body(problem: &ErrorResponse, asked: &RequestFacts) -> Vec<u8> {
    #[derive(Serialize)]
    struct Body<'a> {
        r#type: String,
        title: &'a str,
        status: u16,
        detail: &'a str,
        instance: &'a str,
        errors: &'a [FieldError],
        #[serde(rename = "requestId")]
        request_id: &'a str,
        #[serde(flatten, serialize_with = "members")]
        members: &'a [(&'static str, Box<RawValue>)],
    }
    fn members<S: serde::Serializer>(
        members: &&[(&'static str, Box<RawValue>)],
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_map(members.iter().map(|(name, value)| (name, value)))
    }
    let first = &problem.field_errors[0];
    let body = Body {
        r#type: format!("urn:holdfast:problem:{}", first.code),
        title: problem.status.canonical_reason().unwrap_or("Error"),
        status: problem.status.as_u16(),
        detail: problem.detail.as_ref().unwrap_or(&first.message),
        instance: asked.path,
        errors: &problem.field_errors,
        request_id: asked.request_id,
        members: &problem.members,
    };
    serde_json::to_vec(&body).expect("a problem has a JSON form")
}

impl IntoResponse for ApiError {
    /// Returns an empty response that carries the error to the outermost middleware, which renders it.
    fn into_response(self) -> Response {
        let mut response = self.0.status.into_response();
        response.extensions_mut().insert(self);
        response
    }
}

impl From<Unavailable> for ApiError {
    fn from(unavailable: Unavailable) -> ApiError {
        match unavailable {
            Unavailable::NoLeader => ApiError::undone("no_leader", "No leader can be reached; nothing was done"),
            Unavailable::Unknown => {
                let message = "The outcome is unknown; only a retry with the same Idempotency-Key is safe";
                let mut error = ApiError::busy("outcome_unknown", message);
                error.0.outcome_unknown = true;
                error
            }
            Unavailable::Overloaded => {
                ApiError::undone("overloaded", "Too many requests are waiting; nothing was done")
            }
            Unavailable::Stopping => ApiError::undone("stopping", "This node is stopping; nothing was done"),
            Unavailable::Removed => ApiError::undone(
                "removed",
                "This node was removed from the cluster; nothing was done. Use another node",
            ),
            Unavailable::Version { .. } => ApiError::conflict(
                "version_too_low",
                "The cluster version does not support this yet: an operator has to raise it",
            ),
            Unavailable::TooLarge => {
                ApiError::one(StatusCode::PAYLOAD_TOO_LARGE, "request_too_large", "The request is too large")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_ledger::id::{Id, TicketId};
    use holdfast_ledger::money::Currency;
    use holdfast_ledger::outcome::Refusal;

    #[test]
    fn a_503_tells_whether_anything_was_done() {
        let done = |error: ApiError| {
            let asked =
                RequestFacts { path: "/api/orders", is_original: true, request_id: "r1", wants_problem_json: false };
            let body: serde_json::Value = serde_json::from_slice(&body(&error.0, &asked)).unwrap();
            (error.first().code, body["done"].as_bool())
        };
        assert_eq!(done(ApiError::done_unseen(7)), ("not_caught_up", Some(true)));
        assert_eq!(done(ApiError::undone("not_caught_up", "Not yet")), ("not_caught_up", Some(false)));
        assert_eq!(done(Unavailable::NoLeader.into()), ("no_leader", Some(false)));
        assert_eq!(done(Unavailable::Unknown.into()), ("outcome_unknown", None));
        assert!(ApiError::from(Unavailable::Unknown).is_outcome_unknown());
        assert!(!ApiError::from(Unavailable::NoLeader).is_outcome_unknown());
    }

    #[test]
    fn a_changed_price_names_old_and_new() {
        let refusal = Refusal::PriceChanged {
            ticket: TicketId(Id::mint(0, 7, 0)),
            seen_minor: Some(1999),
            price_minor: 2500,
            currency: Currency::USD,
            version: 3,
        };
        let error = refused(&refusal, 0);
        assert_eq!(error.status(), StatusCode::CONFLICT);
        let asked =
            RequestFacts { path: "/api/orders", is_original: true, request_id: "r1", wants_problem_json: false };
        let body = String::from_utf8(body(&error.0, &asked)).unwrap();
        assert_eq!(
            body,
            r#"{"type":"urn:holdfast:problem:price_changed","title":"Conflict","status":409,"detail":"The price has changed","instance":"/api/orders","errors":[{"message":"The price has changed","code":"price_changed"}],"requestId":"r1","ticketId":"000000000000000700000000","seenPrice":19.99,"price":25,"currency":"USD","version":3}"#
        );
    }
}

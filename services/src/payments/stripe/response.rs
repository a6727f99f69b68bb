//! One response of Stripe, and its meaning.

use http::StatusCode;
use serde::de::DeserializeOwned;

use super::bodies::{ErrorBody, ErrorEnvelope};
use crate::payments::provider::ProviderError;

/// A response that was read completely.
pub struct Response {
    pub status: StatusCode,
    /// Stripe has repeated its first response to the key.
    pub is_repeated: bool,
    pub body: bytes::Bytes,
}

impl Response {
    fn error(&self) -> Option<ErrorBody> {
        serde_json::from_slice::<ErrorEnvelope>(&self.body).ok().map(|body| body.error)
    }

    /// Returns Stripe's own words about a rejection, unless it only asks for fewer requests.
    pub fn message(&self) -> Option<String> {
        let is_rejection = !self.status.is_success() && self.status != StatusCode::TOO_MANY_REQUESTS;
        is_rejection.then(|| self.error()?.message()).flatten()
    }

    /// Returns whether a rejection needs no operator: it is a decline, a race or a repeat.
    pub fn is_expected(&self) -> bool {
        self.is_repeated
            || self.status == StatusCode::CONFLICT
            || matches!(self.rejection(), ProviderError::Declined(_) | ProviderError::Refused(_))
    }

    /// Returns whether the idempotency key caused the rejection: it repeats an old failure, or was sent with other
    /// parameters before.
    pub fn is_key_conflict(&self) -> bool {
        let error = self.error();
        let is_decline = error.as_ref().is_some_and(ErrorBody::is_card_error);
        let is_about_the_key = error.as_ref().is_some_and(ErrorBody::is_about_the_key);
        let is_in_progress = self.status == StatusCode::CONFLICT;
        !self.status.is_success() && !is_decline && !is_in_progress && (self.is_repeated || is_about_the_key)
    }

    /// Returns whether Stripe gets too many requests. A lock on one object has the same status, and proves nothing
    /// about requests for others.
    pub fn is_rate_limited(&self) -> bool {
        self.status == StatusCode::TOO_MANY_REQUESTS && !self.error().is_some_and(|error| error.is_about_a_lock())
    }

    pub fn read<T: DeserializeOwned>(&self) -> Result<T, ProviderError> {
        if !self.status.is_success() {
            return Err(self.rejection());
        }
        let malformed = |error| ProviderError::Unreachable(format!("a response that is not Stripe's: {error}"));
        serde_json::from_slice(&self.body).map_err(malformed)
    }

    /// Reads the response to a request about one charge. Unless the secret key is at fault, a rejection concerns only
    /// that charge, so it must not be retried at the cost of the others.
    pub fn read_about_one_charge<T: DeserializeOwned>(&self) -> Result<T, ProviderError> {
        self.read().map_err(|error| match error {
            ProviderError::Fault(code) if !matches!(self.status.as_u16(), 401 | 403) => ProviderError::Refused(code),
            other => other,
        })
    }

    /// Returns the meaning of a status other than success. 409 (the key is in use), 424, 429 and 5xx are treated as no
    /// response. So are responses that do not look like Stripe's.
    fn rejection(&self) -> ProviderError {
        match (self.status.as_u16(), self.error()) {
            (401, _) => ProviderError::Fault("Stripe does not accept the secret key".into()),
            (403, _) => ProviderError::Fault("the secret key lacks a right: see docs/operating/SERVICES.md".into()),
            (400..=499, Some(error)) if !matches!(self.status.as_u16(), 408 | 409 | 424 | 429) => error.meaning(),
            (status, _) => ProviderError::Unreachable(format!("status {status}")),
        }
    }

    /// Reads the response to a transfer. An error about its key is no rejection, because the key's first request may
    /// have succeeded.
    pub fn read_transfer<T: DeserializeOwned>(&self) -> Result<T, ProviderError> {
        if self.error().is_some_and(|error| error.is_about_the_key()) {
            self.read()
        } else {
            self.read_about_one_charge()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::stripe::bodies::ListBody;

    fn response(status: u16, is_repeated: bool, body: &str) -> Response {
        Response { status: StatusCode::from_u16(status).unwrap(), is_repeated, body: body.to_string().into() }
    }

    #[test]
    fn missing_responses_differ_from_rejections() {
        let declined = r#"{"error":{"type":"card_error","code":"card_declined","decline_code":"lost_card"}}"#;
        assert_eq!(response(402, false, declined).rejection(), ProviderError::Declined("lost_card".into()));
        for (status, body) in [(409, declined), (424, declined), (429, declined), (500, declined), (404, "<html>")] {
            assert!(matches!(response(status, false, body).rejection(), ProviderError::Unreachable(_)), "{status}");
        }
        assert!(matches!(response(401, false, declined).rejection(), ProviderError::Fault(_)));
    }

    #[test]
    fn a_lack_of_balance_has_its_bare_code() {
        let body = r#"{"error":{"type":"invalid_request_error","code":"balance_insufficient","param":"amount"}}"#;
        assert_eq!(response(400, false, body).rejection(), ProviderError::Fault("balance_insufficient".into()));
    }

    #[test]
    fn only_limits_of_requests_slow_all_requests_down() {
        let (limit, lock) = (r#"{"error":{"code":"rate_limit"}}"#, r#"{"error":{"code":"lock_timeout"}}"#);
        for (status, body, expected) in [(429, limit, true), (429, "", true), (429, lock, false), (409, lock, false)] {
            let response = response(status, false, body);
            assert_eq!((response.is_rate_limited(), response.is_key_conflict()), (expected, false), "{status} {body}");
            assert!(matches!(response.rejection(), ProviderError::Unreachable(_)), "it is retried: {status} {body}");
        }
    }

    #[test]
    fn a_truncated_response_is_treated_as_none() {
        for body in ["", "{", r#"{"data":[{}"#, "<html>", "null", "[]"] {
            let read = response(200, false, body).read::<ListBody<serde::de::IgnoredAny>>();
            assert!(matches!(read, Err(ProviderError::Unreachable(_))), "{body}");
        }
    }

    #[test]
    fn a_key_is_in_the_way_when_it_repeats_a_failure() {
        let declined = r#"{"error":{"type":"card_error"}}"#;
        let other = r#"{"error":{"type":"idempotency_error"}}"#;
        for (status, is_repeated, body, expected) in [
            (500, true, "", true),
            (500, false, "", false),
            (424, true, "{}", true),
            (200, true, "{}", false),
            (402, true, declined, false),
            (400, false, other, true),
            (409, false, other, false),
        ] {
            assert_eq!(response(status, is_repeated, body).is_key_conflict(), expected, "{status} {body}");
        }
    }
}

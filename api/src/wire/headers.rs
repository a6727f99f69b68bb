//! Custom headers, entity tags and JSON responses.

use std::time::Duration;

use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use serde::Serialize;
use xxhash_rust::xxh3::xxh3_64;

/// The log index that a response reflects.
pub const LOG_INDEX: HeaderName = HeaderName::from_static("log-index");
/// On a read: the log index that the node must have applied before it responds.
pub const MIN_INDEX: HeaderName = HeaderName::from_static("min-index");
pub const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
/// The cursor of the next page of a list.
pub const NEXT_CURSOR: HeaderName = HeaderName::from_static("x-next-cursor");
/// The organiser for whom a session's request acts.
pub const ORGANISER_ID: HeaderName = HeaderName::from_static("organiser-id");
/// Set if the response is a replay of an earlier request with the same idempotency key.
pub const IDEMPOTENCY_REPLAYED: HeaderName = HeaderName::from_static("idempotency-replayed");
pub const RATE_LIMIT: HeaderName = HeaderName::from_static("ratelimit");
pub const RATE_LIMIT_POLICY: HeaderName = HeaderName::from_static("ratelimit-policy");
pub const RESOURCE_POLICY: HeaderName = HeaderName::from_static("cross-origin-resource-policy");

/// A size that most responses fit in, in bytes.
const JSON_BYTES_USUAL: usize = 1_024;
/// The headers that most responses have once the middleware has added its own.
const HEADERS_USUAL: usize = 12;

/// The timeout for a read to reach the index in `min-index`.
pub const MIN_INDEX_WAIT: Duration = Duration::from_secs(2);

/// Returns a JSON response with the log index that it reflects.
pub fn json(status: StatusCode, body: &impl Serialize, log_index: u64) -> Response {
    let mut bytes = Vec::with_capacity(JSON_BYTES_USUAL);
    serde_json::to_writer(&mut bytes, body).expect("our views have a JSON form");
    let mut response = Response::new(Bytes::from(bytes).into());
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.reserve(HEADERS_USUAL);
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json; charset=utf-8"));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(LOG_INDEX, log_index.into());
    response
}

/// Returns 204, with the log index of the decision.
pub fn no_content(log_index: u64) -> Response {
    (StatusCode::NO_CONTENT, [(LOG_INDEX, HeaderValue::from(log_index))]).into_response()
}

/// Sets `Idempotency-Replayed` if the response is a replay.
pub fn marked(mut response: Response, is_replay: bool) -> Response {
    if is_replay {
        response.headers_mut().insert(IDEMPOTENCY_REPLAYED, HeaderValue::from_static("true"));
    }
    response
}

/// Adds the `Location` header.
pub fn located(mut response: Response, path: &str) -> Response {
    let location = HeaderValue::try_from(path).expect("a path with an id is a header value");
    response.headers_mut().insert(header::LOCATION, location);
    response
}

/// An entity tag (RFC 9110, section 8.8.3). It begins with the entity's version, and changes with every other value in
/// the response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tag {
    version: u64,
    /// A hash of the values in the response that change without a new version.
    rest: Option<u32>,
    is_weak: bool,
}

impl Tag {
    pub fn of(version: u64) -> Tag {
        Tag { version, rest: None, is_weak: false }
    }

    /// Returns the tag of a response that also contains `values`.
    pub fn with(self, values: &[u64]) -> Tag {
        let bytes: Vec<u8> = values.iter().flat_map(|value| value.to_be_bytes()).collect();
        // The hash is equal on all nodes. Half of it is enough to distinguish two states of one entity.
        Tag { rest: Some(xxh3_64(&bytes) as u32), ..self }
    }

    /// Returns a weak tag, for a response with a countdown, whose bytes differ although nothing has changed.
    pub fn weak(self) -> Tag {
        Tag { is_weak: true, ..self }
    }

    pub fn value(self) -> HeaderValue {
        let weak = if self.is_weak { "W/" } else { "" };
        HeaderValue::try_from(format!("{weak}{}", self.opaque())).expect("digits in quotes are a header value")
    }

    fn opaque(self) -> String {
        let version = self.version;
        self.rest.map_or_else(|| format!("\"{version}\""), |rest| format!("\"{version}-{rest:08x}\""))
    }

    /// Returns 304 if `If-None-Match` matches this tag, otherwise `None`.
    pub fn not_modified(self, headers: &HeaderMap, log_index: u64) -> Option<Response> {
        let known = headers.get(header::IF_NONE_MATCH)?.to_str().ok()?;
        let own = self.opaque();
        let matches = known.trim() == "*" || known.split(',').any(|tag| tag.trim().trim_start_matches("W/") == own);
        matches.then(|| {
            let headers = [(header::ETAG, self.value()), (LOG_INDEX, log_index.into())];
            (StatusCode::NOT_MODIFIED, headers).into_response()
        })
    }
}

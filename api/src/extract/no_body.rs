//! Rejects a body on a mutating route that takes none. A route that refunds everything must not silently ignore
//! `{"amount": 10}`.
//!
//! The routes are taken from the OpenAPI description, so a new one is covered without any code.

use axum::body::{Body, HttpBody};
use axum::extract::Request;
use serde::Deserialize;
use utoipa::openapi::path::Operation;

use super::body::{self, BODY_BYTES_MAX, JsonBody};
use super::session::Identity;
use crate::wire::error::ApiError;
use crate::wire::fields::Members;

/// A mutating operation that takes no body.
#[derive(Clone, Copy)]
pub struct Bodiless {
    needs_caller: bool,
}

#[derive(Deserialize)]
struct Empty {}

impl Members for Empty {}

impl Bodiless {
    pub fn of(mutating: Operation) -> Option<Bodiless> {
        mutating.request_body.is_none().then_some(Bodiless { needs_caller: mutating.security.is_some() })
    }

    /// Returns whether the request's body has to be checked. An unauthenticated request gets its 401 first.
    pub fn covers(self, request: &Request) -> bool {
        let has_caller = matches!(request.extensions().get(), Some(Identity::SignedIn(_) | Identity::Service(_)));
        !request.body().is_end_stream() && (has_caller || !self.needs_caller)
    }
}

/// Lets a request pass unless it has a body. `{}` and `null` are treated as no body.
pub async fn reject(request: Request) -> Result<Request, ApiError> {
    let (parts, sent) = request.into_parts();
    let bytes = body::read(sent, BODY_BYTES_MAX).await?;
    if !matches!(bytes.trim_ascii(), b"" | b"null") {
        JsonBody::<BODY_BYTES_MAX>::new(bytes).parse_known::<Empty>()?;
    }
    Ok(Request::from_parts(parts, Body::empty()))
}

/// The body of a route that took none in earlier releases. It is read whatever its media type, and `null` is treated as
/// no body.
pub struct OptionalBody(pub JsonBody);

impl<S: Sync> axum::extract::FromRequest<S> for OptionalBody {
    type Rejection = ApiError;

    async fn from_request(request: Request, _state: &S) -> Result<OptionalBody, ApiError> {
        let bytes = body::read(request.into_body(), BODY_BYTES_MAX).await?;
        let is_none = matches!(bytes.trim_ascii(), b"" | b"null");
        Ok(OptionalBody(JsonBody::new(if is_none { bytes.slice(..0) } else { bytes })))
    }
}

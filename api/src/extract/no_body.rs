//! Rejects a body on a mutating route that takes none. A route that refunds everything must not silently ignore
//! `{"amount": 10}`.
//!
//! The routes are taken from the OpenAPI description, so a new one is covered without any code.

use std::collections::HashMap;
use std::sync::Arc;

use axum::body::{Body, HttpBody};
use axum::extract::{MatchedPath, Request};
use http::Method;
use serde::Deserialize;

use super::body::{self, BODY_BYTES_MAX, JsonBody};
use super::declared::Endpoint;
use super::session::Identity;
use crate::wire::error::ApiError;
use crate::wire::fields::Members;

/// The mutating operations that take no body, by route.
#[derive(Clone)]
pub struct Bodiless(Arc<HashMap<String, Vec<Operation>>>);

struct Operation {
    method: Method,
    needs_caller: bool,
}

#[derive(Deserialize)]
struct Empty {}

impl Members for Empty {}

impl Bodiless {
    pub fn of<'a>(endpoints: impl Iterator<Item = &'a Endpoint>) -> Bodiless {
        let mut routes: HashMap<String, Vec<Operation>> = HashMap::new();
        for endpoint in endpoints.filter(|endpoint| !endpoint.method().is_safe()) {
            let described = (endpoint.operation)();
            if described.request_body.is_none() {
                let operation = Operation { method: endpoint.method(), needs_caller: described.security.is_some() };
                routes.entry(endpoint.path.clone()).or_default().push(operation);
            }
        }
        Bodiless(Arc::new(routes))
    }

    /// Returns whether the request must have no body. An unauthenticated request gets its 401 first.
    fn covers(&self, request: &Request) -> bool {
        let extensions = request.extensions();
        let has_caller = matches!(extensions.get(), Some(Identity::SignedIn(_) | Identity::Service(_)));
        let operations = extensions.get::<MatchedPath>().and_then(|route| self.0.get(route.as_str()));
        let is_this = |operation: &Operation| operation.method == request.method();
        operations.into_iter().flatten().any(|operation| is_this(operation) && (has_caller || !operation.needs_caller))
    }
}

/// Lets a request pass unless it has a body that its route would ignore. `{}` and `null` are treated as no body.
pub async fn reject(routes: &Bodiless, request: Request) -> Result<Request, ApiError> {
    if request.body().is_end_stream() || !routes.covers(&request) {
        return Ok(request);
    }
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

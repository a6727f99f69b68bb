//! CORS (the Fetch standard): lets scripts of other sites read responses. The operator lists their origins. A listed
//! origin may also use the cookie, so the list has no `*`. Browsers keep a third-party cookie only if it is partitioned.

use axum::response::{IntoResponse, Response};
use cookie::{CookieBuilder, SameSite};
use http::header::Entry;
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Method, StatusCode, header};

use crate::app::App;
use crate::wire::cookies;

/// Response headers that a script of a listed origin may read.
const EXPOSED: &str = "ETag, Link, Location, Log-Index, Idempotency-Replayed, RateLimit, RateLimit-Policy, Retry-After, \
                       X-Next-Cursor, X-Request-Id";
const METHODS: &str = "GET, POST, PUT, PATCH, DELETE";
/// Time for which a browser may cache the response to a preflight request, in seconds.
const MAX_AGE_S: &str = "600";

/// Returns the origin of a request, if it is listed. Other sites may use the API, but not the pages.
pub fn listed_origin(app: &App, parts: &Parts) -> Option<HeaderValue> {
    let path = parts.uri.path();
    let origin = parts.headers.get(header::ORIGIN)?;
    let is_open = path.starts_with("/api/") || path.starts_with("/.well-known/");
    let is_listed = || app.shop().cors_origins.iter().any(|listed| origin.as_bytes() == listed.as_bytes());
    (is_open && is_listed()).then(|| origin.clone())
}

/// Returns whether a browser has sent this from a page of another site, which shares no cookies with this one.
pub fn is_of_other_site(headers: &HeaderMap) -> bool {
    headers.get("sec-fetch-site").is_some_and(|site| site == "cross-site")
}

/// Lets a browser keep the cookies of a response to a page of another site. It keeps them apart from those of visitors
/// who come here directly, and returns them to pages of that site only.
pub fn keep_cookies(headers: &mut HeaderMap) {
    let Entry::Occupied(mut set) = headers.entry(header::SET_COOKIE) else { return };
    for cookie in set.iter_mut() {
        if let Some(kept) = partitioned(cookie) {
            *cookie = kept;
        }
    }
}

/// Returns a cookie of this service for pages of another site. Browsers accept it over HTTPS, and from localhost.
fn partitioned(cookie: &HeaderValue) -> Option<HeaderValue> {
    let cookie = CookieBuilder::from(cookies::from_header(cookie)?);
    cookies::to_header(cookie.same_site(SameSite::None).secure(true).partitioned(true))
}

/// Responds to a preflight request, with which a browser asks whether it may send the actual one.
pub fn preflight(parts: &Parts) -> Option<Response> {
    let asks = parts.method == Method::OPTIONS && parts.headers.contains_key("access-control-request-method");
    asks.then(|| {
        let mut headers = HeaderMap::new();
        headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static(METHODS));
        headers.insert(header::ACCESS_CONTROL_MAX_AGE, HeaderValue::from_static(MAX_AGE_S));
        // Scripts also send headers that mean nothing here, such as those of Sentry and OpenTelemetry.
        if let Some(asked) = parts.headers.get(header::ACCESS_CONTROL_REQUEST_HEADERS) {
            headers.insert(header::ACCESS_CONTROL_ALLOW_HEADERS, asked.clone());
        }
        (StatusCode::NO_CONTENT, headers).into_response()
    })
}

/// Lets `origin` read a response.
pub fn allow(origin: HeaderValue, headers: &mut HeaderMap) {
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    headers.insert(header::ACCESS_CONTROL_ALLOW_CREDENTIALS, HeaderValue::from_static("true"));
    headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(EXPOSED));
}

/// Lets every site read a response to a request without cookies.
pub fn allow_all(headers: &mut HeaderMap) {
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
}

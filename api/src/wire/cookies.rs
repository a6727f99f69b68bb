//! Reads the cookies of a request, and builds those of a response.

use cookie::{Cookie, CookieBuilder, SameSite};
use http::{HeaderMap, HeaderValue, header};

/// Returns the cookies of a request.
pub fn all(headers: &HeaderMap) -> impl Iterator<Item = Cookie<'_>> {
    let lines = headers.get_all(header::COOKIE).iter().filter_map(|line| line.to_str().ok());
    lines.flat_map(Cookie::split_parse).flatten()
}

/// Returns the value of the request's first cookie with this name.
pub fn get<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    all(headers).find(|cookie| cookie.name() == name)?.value_raw()
}

/// Begins a cookie for the whole site, which scripts cannot read, with `SameSite=Lax`.
pub fn build<'a>(name: &'a str, value: &'a str) -> CookieBuilder<'a> {
    Cookie::build((name, value)).path("/").http_only(true).same_site(SameSite::Lax)
}

/// Returns a cookie as a `Set-Cookie`, or `None` if it has characters that no header can have.
pub fn to_header(cookie: CookieBuilder<'_>) -> Option<HeaderValue> {
    cookie.to_string().try_into().ok()
}

/// Reads a `Set-Cookie`.
pub fn from_header(set_cookie: &HeaderValue) -> Option<Cookie<'_>> {
    Cookie::parse(set_cookie.to_str().ok()?).ok()
}

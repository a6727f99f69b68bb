//! The API client of the pages: in-process requests to the router, and their responses.

use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use axum::Router;
use axum::body::Body;
use axum::extract::Query;
use bytes::Bytes;
use holdfast_api::app::limits::Peer;
use holdfast_api::app::visitor;
use holdfast_api::for_pages::{LOG_INDEX, NEXT_CURSOR, ORGANISER_ID, REQUEST_ID, Tag, cookies, reads};
use holdfast_ledger::id::UserId;
use http::request::Parts;
use http::{HeaderMap, HeaderName, HeaderValue, Method, Request, StatusCode, Uri, header};
use http_body_util::BodyExt;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::de::DeserializeOwned;
use serde_json::Value;
use tower::ServiceExt;

use super::error::PageError;

/// The headers of the visitor's request that are forwarded. They identify the visitor.
const CARRIED: [HeaderName; 7] = [
    header::COOKIE,
    header::USER_AGENT,
    header::ACCEPT_LANGUAGE,
    header::CONTENT_LANGUAGE,
    REQUEST_ID,
    header::FORWARDED,
    visitor::FORWARDED_FOR,
];

/// The state that a client's reads see.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Reads {
    /// Linearizable. All reads of a page share one read index.
    #[default]
    Confirmed,
    /// This node's state, until a buyer's lock or payment makes its write.
    BeforeWrite,
    /// This node's state.
    Local,
    /// This node's state, because the cluster is unavailable. A write could contain what was read, so none is sent.
    Paused,
}

/// An API client that acts for one visitor.
#[derive(Clone)]
pub struct Api {
    router: Router,
    carried: HeaderMap,
    peer: Option<Peer>,
    /// Cookies that responses have set, to be forwarded to the browser.
    cookies: Arc<Mutex<Vec<HeaderValue>>>,
    /// The organiser whom its requests name.
    organiser: Arc<Mutex<Option<UserId>>>,
    /// The reason why this visitor's form may change nothing.
    barred: Arc<OnceLock<PageError>>,
    reads: Arc<Mutex<Reads>>,
}

/// A successful API response.
#[derive(Debug)]
pub struct ApiResponse {
    pub status: StatusCode,
    pub headers: HeaderMap,
    body: Bytes,
}

impl ApiResponse {
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, PageError> {
        parse(&self.body)
    }

    pub fn bytes(&self) -> &Bytes {
        &self.body
    }

    /// Parses the error in a failed response.
    fn error(&self) -> PageError {
        let retry_after = self.headers.get(header::RETRY_AFTER).and_then(|value| value.to_str().ok());
        PageError::read(self.status, retry_after.and_then(|text| text.parse().ok()), &self.body)
    }

    /// Returns the log index of the state that it shows.
    pub fn log_index(&self) -> Option<u64> {
        self.headers.get(LOG_INDEX)?.to_str().ok()?.parse().ok()
    }

    /// Returns the cursor of a list's next page.
    pub fn next_cursor(&self) -> Option<String> {
        self.headers.get(NEXT_CURSOR)?.to_str().ok().map(str::to_string)
    }
}

/// Parses a response's body as `T`. Any other shape is a bug in this service, and is shown as one.
pub fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, PageError> {
    // Checking all of it at once is cheaper than checking each string.
    let text = str::from_utf8(body).map_err(serde::de::Error::custom);
    text.and_then(serde_json::from_str).map_err(unparsed)
}

/// Reports a response that cannot be parsed. It is not generic, so it is compiled once.
fn unparsed(error: serde_json::Error) -> PageError {
    tracing::error!(%error, "a page could not parse an API response");
    PageError::ours()
}

/// Logs why a page lacks a part. An overloaded node and an ended session would repeat the line for every page, so only
/// faults are warnings.
fn omitted(path: &str, error: &PageError) {
    let (status, code) = (error.status.as_u16(), error.code());
    if error.status.is_server_error() && !error.is_unavailable() {
        tracing::warn!(path, status, code, "a page is shown without a part that could not be read");
    } else {
        tracing::debug!(path, status, code, "a page is shown without a part that could not be read");
    }
}

/// One request to the API.
pub struct ApiCall<'a> {
    api: &'a Api,
    method: Method,
    path: String,
    body: Bytes,
    content_type: &'static str,
    key: Option<&'a str>,
    /// The version that the page has read.
    version: Option<u64>,
    /// Whether it counts towards the visitor's rate limit.
    is_counted: bool,
}

impl Api {
    /// Returns a client for the sender of a request.
    pub fn new(router: Router, parts: &Parts) -> Api {
        let mut api = Api::anonymous(router);
        for name in CARRIED {
            for value in parts.headers.get_all(&name) {
                api.carried.append(name.clone(), value.clone());
            }
        }
        api.peer = parts.extensions.get::<Peer>().copied();
        api
    }

    /// Returns an anonymous client.
    pub fn anonymous(router: Router) -> Api {
        Api {
            router,
            carried: HeaderMap::new(),
            peer: None,
            cookies: Arc::default(),
            organiser: Arc::default(),
            barred: Arc::default(),
            reads: Arc::default(),
        }
    }

    /// Returns an anonymous client that reads the same state as this one.
    pub fn public(&self) -> Api {
        Api { reads: self.reads.clone(), ..Api::anonymous(self.router.clone()) }
    }

    /// Returns the same client, which reads this node's state and never waits for the cluster.
    pub fn local(&self) -> Api {
        Api { reads: Arc::new(Mutex::new(Reads::Local)), ..self.clone() }
    }

    /// Reads this node's state until the first write.
    pub fn expect_write(&self) {
        *self.reads() = Reads::BeforeWrite;
    }

    /// Reads this node's state from now on, because the cluster is unavailable.
    pub fn pause(&self) {
        *self.reads() = Reads::Paused;
    }

    /// Returns whether a read may have been stale, because the cluster is unavailable.
    pub fn is_paused(&self) -> bool {
        *self.reads() == Reads::Paused
    }

    fn reads(&self) -> MutexGuard<'_, Reads> {
        self.reads.lock().expect("no panic while the state of reads is held")
    }

    /// Makes the further reads of a form linearizable, and returns whether they were not.
    fn confirm_reads(&self) -> bool {
        let mut reads = self.reads();
        let was_before_write = *reads == Reads::BeforeWrite;
        if was_before_write {
            *reads = Reads::Confirmed;
        }
        was_before_write
    }

    /// Returns the same client with an additional header in each request.
    pub fn with_header(&self, name: HeaderName, value: HeaderValue) -> Api {
        let mut api = self.clone();
        api.carried.insert(name, value);
        api
    }

    pub fn get(&self, path: impl Into<String>) -> ApiCall<'_> {
        self.ask(Method::GET, path)
    }

    pub fn post(&self, path: impl Into<String>, body: Value) -> ApiCall<'_> {
        self.ask(Method::POST, path).with(body)
    }

    pub fn put(&self, path: impl Into<String>, body: Value) -> ApiCall<'_> {
        self.ask(Method::PUT, path).with(body)
    }

    pub fn patch(&self, path: impl Into<String>, body: Value) -> ApiCall<'_> {
        self.ask(Method::PATCH, path).with(body)
    }

    /// Returns a PUT whose body is a file.
    pub fn put_file(&self, path: impl Into<String>, file: Vec<u8>) -> ApiCall<'_> {
        ApiCall { body: file.into(), content_type: "application/octet-stream", ..self.ask(Method::PUT, path) }
    }

    pub fn delete(&self, path: impl Into<String>) -> ApiCall<'_> {
        self.ask(Method::DELETE, path)
    }

    fn ask(&self, method: Method, path: impl Into<String>) -> ApiCall<'_> {
        let (body, content_type) = (Bytes::new(), "application/json");
        ApiCall { api: self, method, path: path.into(), body, content_type, key: None, version: None, is_counted: true }
    }

    pub fn organiser(&self) -> Option<UserId> {
        *self.organiser.lock().expect("no panic while the organiser is held")
    }

    /// Names an organiser in all further requests, or none.
    pub fn act_for(&self, organiser: Option<UserId>) {
        *self.organiser.lock().expect("no panic while the organiser is held") = organiser;
    }

    /// Blocks this visitor's writes: every mutating request fails with `error`. The page can still show what was typed,
    /// as after any other rejection.
    pub fn bar(&self, error: PageError) {
        // The first reason is as good as any later one.
        let _ = self.barred.set(error);
    }

    /// Returns whether this visitor's form may change nothing.
    pub fn is_barred(&self) -> bool {
        self.barred.get().is_some()
    }

    /// Returns the cookies that were set since the last call.
    pub fn take_cookies(&self) -> Vec<HeaderValue> {
        std::mem::take(&mut *self.cookies.lock().expect("no panic while cookies are held"))
    }

    /// Returns the value of a cookie that the visitor has sent.
    pub fn cookie(&self, name: &str) -> Option<&str> {
        cookies::get(&self.carried, name)
    }

    /// Returns the one of the shop's languages that the page is in; `None` for a page that is always English.
    pub fn language(&self) -> Option<&str> {
        self.carried.get(header::CONTENT_LANGUAGE)?.to_str().ok()
    }

    /// Adds a cookie of the page's own.
    pub fn set_cookie(&self, cookie: HeaderValue) {
        self.cookies.lock().expect("no panic while cookies are held").push(cookie);
    }
}

impl<'a> ApiCall<'a> {
    /// Sets the idempotency key, so that the request is executed once however often it is sent.
    pub fn once(mut self, key: &'a str) -> ApiCall<'a> {
        self.key = (!key.is_empty()).then_some(key);
        self
    }

    /// Adds a body to a request that usually has none.
    pub fn with(mut self, body: Value) -> ApiCall<'a> {
        self.body = body.to_string().into();
        self
    }

    /// Sets `If-Match`, so that the request is rejected if the entity has changed since this version.
    pub fn matching(mut self, version: u64) -> ApiCall<'a> {
        self.version = Some(version);
        self
    }

    /// Exempts the request from the visitor's rate limit. It is one of many that a page sends internally.
    pub fn uncounted(mut self) -> ApiCall<'a> {
        self.is_counted = false;
        self
    }

    /// Sends the request. Any unsuccessful status is an error.
    pub async fn send(self) -> Result<ApiResponse, PageError> {
        if !self.method.is_safe() {
            self.api.confirm_reads();
            if let Some(error) = self.api.barred.get() {
                return Err(error.clone());
            }
            if self.api.is_paused() {
                return Err(PageError::not_caught_up());
            }
        }
        let is_local = self.method.is_safe() && *self.api.reads() != Reads::Confirmed;
        if is_local {
            match reads::local(self.attempt()).await {
                // It may have been created through another node a moment ago.
                Err(error) if error.status == StatusCode::NOT_FOUND && self.api.confirm_reads() => {}
                response => return response,
            }
        }
        self.attempt().await
    }

    async fn attempt(&self) -> Result<ApiResponse, PageError> {
        let api = self.api;
        let mut request = Request::new(Body::from(self.body.clone()));
        *request.method_mut() = self.method.clone();
        *request.uri_mut() = self.path.parse().map_err(|_| PageError::no_page())?;
        *request.headers_mut() = api.carried.clone();
        request.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(self.content_type));
        if let Some(key) = self.key.and_then(|key| HeaderValue::from_bytes(format!("\"{key}\"").as_bytes()).ok()) {
            request.headers_mut().insert("idempotency-key", key);
        }
        if let Some(organiser) = api.organiser().and_then(|id| HeaderValue::try_from(id.to_string()).ok()) {
            request.headers_mut().insert(ORGANISER_ID, organiser);
        }
        if let Some(version) = self.version {
            request.headers_mut().insert(header::IF_MATCH, Tag::of(version).value());
        }
        if let Some(peer) = api.peer.filter(|_| self.is_counted) {
            request.extensions_mut().insert(peer);
        }
        let response = api.router.clone().oneshot(request).await.unwrap_or_else(|never| match never {});
        let (parts, body) = response.into_parts();
        for cookie in parts.headers.get_all(header::SET_COOKIE) {
            api.set_cookie(cookie.clone());
        }
        // The response was produced in this process: it is complete, and bounded by its page size.
        let body = body.collect().await.map_err(|_| PageError::ours())?.to_bytes();
        let reply = ApiResponse { status: parts.status, headers: parts.headers, body };
        if reply.status.is_success() { Ok(reply) } else { Err(reply.error()) }
    }

    /// Sends the request and parses the body.
    pub async fn json<T: DeserializeOwned>(self) -> Result<T, PageError> {
        self.send().await?.json()
    }

    /// Reads something that a page works without. A failure is logged, and gives the default.
    pub async fn json_or_default<T: DeserializeOwned + Default>(self) -> T {
        let path = self.path.clone();
        self.json().await.inspect_err(|error| omitted(&path, error)).unwrap_or_default()
    }
}

/// Makes a linearizable read. While the cluster is unavailable, this and all further reads of the page are stale.
pub async fn read_or_stale(api: &Api, path: &str, pairs: &[(&str, &str)]) -> Result<ApiResponse, PageError> {
    let read = || api.get(format!("{path}{}", query(pairs))).send();
    let mut response = read().await;
    if response.as_ref().is_err_and(PageError::is_unavailable) {
        api.pause();
        response = read().await;
    }
    response
}

/// Encodes `text` as one segment of a path or one value of a query.
pub fn encoded(text: &str) -> String {
    /// All but the unreserved characters of RFC 3986, section 2.3.
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');
    utf8_percent_encode(text, ESCAPED).to_string()
}

/// Returns a parameter of a page's own query. Empty if it is missing or repeated.
pub fn parameter(uri: &Uri, name: &str) -> String {
    let Query(mut pairs) = Query::<Vec<(String, String)>>::try_from_uri(uri).unwrap_or_default();
    pairs.retain(|(own, _)| own == name);
    <[_; 1]>::try_from(pairs).map(|[(_, value)]| value).unwrap_or_default()
}

pub fn cursor_of(uri: &Uri) -> String {
    parameter(uri, "cursor")
}

/// Returns the query string of the pairs that have a value, with its question mark; empty if none has.
pub fn query(pairs: &[(&str, &str)]) -> String {
    let given = pairs.iter().filter(|(_, value)| !value.is_empty());
    let pairs: Vec<String> = given.map(|(name, value)| format!("{name}={}", encoded(value))).collect();
    if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_client_whose_reads_may_be_stale_sends_no_write() {
        let api = Api::anonymous(Router::new().route("/api/thing", axum::routing::post(async || StatusCode::OK)));
        assert!(api.post("/api/thing", Value::Null).send().await.is_ok());
        api.pause();
        let error = api.post("/api/thing", Value::Null).send().await.unwrap_err();
        assert_eq!(error.status, StatusCode::SERVICE_UNAVAILABLE);
    }

    #[test]
    fn a_query_omits_empty_values_and_escapes_others() {
        assert_eq!(query(&[("q", "a b&c"), ("cursor", ""), ("x", "ü")]), "?q=a%20b%26c&x=%C3%BC");
        assert_eq!(query(&[("q", "")]), "");
    }
}

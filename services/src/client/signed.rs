//! Signed requests of a service, as JSON. Errors distinguish whether a retry can help.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use http::{HeaderValue, Method, Request, Response, StatusCode, header};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_json::value::RawValue;

use super::{Api, Unreachable};
use crate::WallClock;
use crate::key::ServiceKey;

/// How long a signed token is cached, in seconds. This is well below its lifetime.
const TOKEN_KEPT_S: u64 = 30;
/// The number of rows in one page.
const PAGE_ROWS: usize = 100;

/// A failed request from a service to the cluster.
///
/// This is the client's only error type. It is built from [`Unreachable`] and from the routes' error responses. The
/// payments saga converts it to `StepError`, and the notifications service to `HandlerError`. Both determine whether
/// the work is retried.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    /// No response, or a transient failure. The request may or may not have been executed, and can be retried.
    #[error("{0}")]
    Unreachable(String),
    /// The cluster has rejected the request. `code` is stable.
    #[error("{message} ({code}, status {status})")]
    Refused { status: u16, code: String, message: String },
    /// The response does not match the route's format.
    #[error("{0}")]
    Malformed(String),
}

impl RequestError {
    /// Returns the stable code of a refusal.
    pub fn code(&self) -> Option<&str> {
        match self {
            RequestError::Refused { code, .. } => Some(code),
            _ => None,
        }
    }
}

impl From<Unreachable> for RequestError {
    fn from(Unreachable(why): Unreachable) -> RequestError {
        RequestError::Unreachable(why)
    }
}

/// The API client of one service. Clones share its state.
#[derive(Clone)]
pub struct Signed {
    caller: Arc<Caller>,
    prefetched: Arc<Prefetched>,
}

/// The bodies of responses by their paths.
type Prefetched = BTreeMap<String, Box<RawValue>>;

struct Caller {
    api: Arc<dyn Api>,
    key: ServiceKey,
    /// The `aud` of tokens: the name under which the cluster issues its own tokens.
    audience: String,
    clock: WallClock,
    kept: Mutex<Option<CachedToken>>,
    log_index: AtomicU64,
}

/// A cached token.
struct CachedToken {
    token: String,
    issued_s: u64,
}

impl Caller {
    fn token(&self) -> String {
        let now_s = (self.clock)() / 1_000;
        let mut kept = self.kept.lock().expect("nothing panics while it holds a token");
        // A new token is also signed if the clock has gone backwards.
        if let Some(kept) = kept.as_ref().filter(|kept| (kept.issued_s..kept.issued_s + TOKEN_KEPT_S).contains(&now_s))
        {
            return kept.token.clone();
        }
        let token = self.key.token(&self.audience, now_s);
        *kept = Some(CachedToken { token: token.clone(), issued_s: now_s });
        token
    }
}

impl Signed {
    pub fn new(api: Arc<dyn Api>, key: ServiceKey, audience: impl Into<String>, clock: WallClock) -> Signed {
        let caller =
            Caller { api, key, audience: audience.into(), clock, kept: Mutex::default(), log_index: AtomicU64::new(0) };
        Signed { caller: Arc::new(caller), prefetched: Arc::default() }
    }

    /// Returns the id of the service's key.
    pub fn key_id(&self) -> &str {
        self.caller.key.key_id()
    }

    /// Returns the time of the service's clock, in seconds since the Unix epoch.
    pub fn now_s(&self) -> u64 {
        (self.caller.clock)() / 1_000
    }

    /// Returns the highest log index that any response has reflected.
    pub fn log_index(&self) -> u64 {
        self.caller.log_index.load(Ordering::Relaxed)
    }

    pub async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, RequestError> {
        match self.prefetched.get(path) {
            Some(body) => read(path, body.get().as_bytes()),
            None => read(path, self.call(Method::GET, path, Bytes::new()).await?.body()),
        }
    }

    /// Reads a route that returns the bodies of other routes by their paths. Returns a client that sends no request
    /// for those, and so is for one piece of work only.
    pub async fn prefetch(&self, path: &str) -> Result<Signed, RequestError> {
        Ok(Signed { caller: self.caller.clone(), prefetched: Arc::new(self.get(path).await?) })
    }

    pub async fn post<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T, RequestError> {
        let body = serde_json::to_vec(body).expect("our bodies have a JSON form");
        read(path, self.call(Method::POST, path, body.into()).await?.body())
    }

    pub async fn file(&self, path: &str) -> Result<Bytes, RequestError> {
        Ok(self.call(Method::GET, path, Bytes::new()).await?.into_body())
    }

    /// Sends a DELETE, whose response has no body.
    pub async fn delete(&self, path: &str) -> Result<(), RequestError> {
        self.call(Method::DELETE, path, Bytes::new()).await.map(drop)
    }

    /// Returns one page of a list, and the cursor of the next one. `path` may have a query.
    pub async fn page<T: DeserializeOwned>(
        &self,
        path: &str,
        cursor: Option<&str>,
    ) -> Result<(Vec<T>, Option<String>), RequestError> {
        let joint = if path.contains('?') { '&' } else { '?' };
        let mut page = format!("{path}{joint}limit={PAGE_ROWS}");
        if let Some(cursor) = cursor {
            page.push_str("&cursor=");
            page.push_str(cursor);
        }
        let response = self.call(Method::GET, &page, Bytes::new()).await?;
        let next = response.headers().get("x-next-cursor").and_then(|value| value.to_str().ok()).map(str::to_string);
        Ok((read(&page, response.body())?, next))
    }

    /// Returns all rows of a list, at most `rows_max` (rounded up to whole pages).
    pub async fn pages<T: DeserializeOwned>(&self, path: &str, rows_max: usize) -> Result<Vec<T>, RequestError> {
        let (mut rows, mut cursor) = (Vec::new(), None::<String>);
        loop {
            let (page, next) = self.page::<T>(path, cursor.as_deref()).await?;
            rows.extend(page);
            match next {
                Some(next) if rows.len() < rows_max => cursor = Some(next),
                _ => return Ok(rows),
            }
        }
    }

    async fn call(&self, method: Method, path: &str, body: Bytes) -> Result<Response<Bytes>, RequestError> {
        let token = self.caller.token();
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header(header::CONTENT_TYPE, HeaderValue::from_static("application/json"))
            .header(header::AUTHORIZATION, format!("Bearer {token}"))
            .body(body)
            .map_err(|error| RequestError::Malformed(format!("{path}: {error}")))?;
        let response = self.caller.api.call(request).await?;
        let index = response.headers().get("log-index").and_then(|value| value.to_str().ok()?.parse().ok());
        self.caller.log_index.fetch_max(index.unwrap_or(0), Ordering::Relaxed);
        match response.status() {
            status if status.is_success() => Ok(response),
            status if status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS => {
                Err(RequestError::Unreachable(format!("{path}: status {status}")))
            }
            status => Err(refused(status, response.body())),
        }
    }
}

fn read<T: DeserializeOwned>(path: &str, body: &[u8]) -> Result<T, RequestError> {
    serde_json::from_slice(body).map_err(|error| RequestError::Malformed(format!("{path}: {error}")))
}

fn refused(status: StatusCode, body: &[u8]) -> RequestError {
    let body: Value = serde_json::from_slice(body).unwrap_or_default();
    let first = |member: &str| body["errors"][0][member].as_str().unwrap_or_default().to_string();
    RequestError::Refused { status: status.as_u16(), code: first("code"), message: first("message") }
}

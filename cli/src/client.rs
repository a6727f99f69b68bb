//! An HTTP API client that fails over between the nodes of one cluster.
//!
//! If a node is unreachable, or returns 503 or 429, the request is retried on the next one with the same idempotency
//! key, until there is a response or the deadline passes. That is all a client needs to survive a failover: the key
//! makes the ledger return its first decision to a retry. A node that times out is skipped for a while, so a hung node
//! costs one timeout and not one per request.
//!
//! The client does not retry requests that have no key and are not idempotent by nature. Callers mark those that are.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use reqwest::{Method, StatusCode, header};
use serde_json::{Value, json};

use crate::failure::Failure;

/// The timeout of one attempt on one node. Payments wait up to 10 s.
const TRY_TIMEOUT: Duration = Duration::from_secs(15);
/// The initial backoff between attempts.
const BACKOFF_MIN: Duration = Duration::from_millis(10);
/// The maximum backoff.
const BACKOFF_MAX: Duration = Duration::from_millis(250);
/// How long a node that timed out is tried last. If it hung once, the next request would probably hang too.
const REST: Duration = Duration::from_secs(20);
/// Longest `Retry-After` that is honoured.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(5);

/// A client of one cluster. Clones share connections.
#[derive(Clone)]
pub struct Client {
    http: reqwest::Client,
    urls: Arc<[String]>,
    /// The time until which each node is skipped, because a request to it timed out.
    resting: Arc<Mutex<Vec<Option<Instant>>>>,
    retry_timeout: Duration,
}

/// A signed-in user. Every response with a new cookie renews the session.
pub struct Account {
    pub id: String,
    pub email: String,
    cookie: Mutex<String>,
}

/// One request, before it is sent.
pub struct ApiRequest<'a> {
    method: Method,
    path: String,
    body: Option<Value>,
    key: Option<String>,
    account: Option<&'a Account>,
    first_node: usize,
    try_timeout: Duration,
}

/// A response, whatever its status.
#[derive(Debug, Clone)]
pub struct Reply {
    pub status: u16,
    pub body: Value,
    /// The cursor of the next page.
    pub next_cursor: Option<String>,
    /// How often the request was sent before this response came.
    pub resent: u32,
    cookie: Option<String>,
}

/// No node responded in time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NoResponse {
    pub request: String,
    pub last: String,
}

impl std::fmt::Display for NoResponse {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {}", self.request, self.last)
    }
}

impl From<NoResponse> for Failure {
    fn from(error: NoResponse) -> Failure {
        Failure::unreachable(error)
    }
}

impl Reply {
    /// Returns the stable code of the first error, or nothing.
    pub fn code(&self) -> &str {
        self.body["errors"][0]["code"].as_str().unwrap_or_default()
    }

    /// Returns a human-readable line: the first error's message with its code, or the status.
    pub fn complaint(&self) -> String {
        let error = &self.body["errors"][0];
        match (error["message"].as_str(), error["field"].as_str()) {
            (Some(message), Some(field)) => format!("{message} ({}, {field})", self.code()),
            (Some(message), None) => format!("{message} ({})", self.code()),
            _ => format!("status {}", self.status),
        }
    }

    /// Returns the body, if the status is the expected one.
    pub fn expect(self, status: u16, what: &str) -> Result<Value, Failure> {
        if self.status == status {
            Ok(self.body)
        } else {
            Err(Failure::failed(format!("{what}: {}", self.complaint())))
        }
    }
}

impl<'a> ApiRequest<'a> {
    pub fn new(method: Method, path: impl Into<String>) -> ApiRequest<'a> {
        ApiRequest {
            method,
            path: path.into(),
            body: None,
            key: None,
            account: None,
            first_node: 0,
            try_timeout: TRY_TIMEOUT,
        }
    }

    pub fn get(path: impl Into<String>) -> ApiRequest<'a> {
        ApiRequest::new(Method::GET, path)
    }

    pub fn post(path: impl Into<String>, body: Value) -> ApiRequest<'a> {
        ApiRequest { body: Some(body), ..ApiRequest::new(Method::POST, path) }
    }

    pub fn put(path: impl Into<String>, body: Value) -> ApiRequest<'a> {
        ApiRequest { body: Some(body), ..ApiRequest::new(Method::PUT, path) }
    }

    pub fn patch(path: impl Into<String>, body: Value) -> ApiRequest<'a> {
        ApiRequest { body: Some(body), ..ApiRequest::new(Method::PATCH, path) }
    }

    /// Sets the idempotency key, which every retry carries.
    pub fn key(self, key: impl Into<String>) -> ApiRequest<'a> {
        ApiRequest { key: Some(key.into()), ..self }
    }

    pub fn by(self, account: &'a Account) -> ApiRequest<'a> {
        ApiRequest { account: Some(account), ..self }
    }

    /// Sets the node that is tried first, modulo the number of nodes.
    pub fn at(self, node: usize) -> ApiRequest<'a> {
        ApiRequest { first_node: node, ..self }
    }

    /// Gives each attempt this long, for a request that does much work.
    pub fn within(self, try_timeout: Duration) -> ApiRequest<'a> {
        ApiRequest { try_timeout, ..self }
    }
}

impl Client {
    /// Makes a client of the nodes at `urls` that gives up on a request after `retry_timeout`.
    pub fn new(urls: &[String], retry_timeout: Duration) -> Result<Client, Failure> {
        if urls.is_empty() {
            return Err(Failure::usage("--url: no node is named"));
        }
        for url in urls {
            let parsed = reqwest::Url::parse(url).map_err(|error| Failure::usage(format!("--url {url}: {error}")))?;
            if !matches!(parsed.scheme(), "http" | "https") || parsed.host_str().is_none() {
                return Err(Failure::usage(format!("--url {url}: not an http:// or https:// URL")));
            }
        }
        let mut builder =
            reqwest::Client::builder().connect_timeout(Duration::from_secs(2)).pool_max_idle_per_host(256).no_proxy();
        if urls.iter().all(|url| url.starts_with("http://")) {
            // A machine without a certificate store can still talk to its own cluster.
            builder = builder.tls_certs_only([]);
        }
        let http = builder.build().map_err(|error| Failure::cannot_start(format!("HTTP client: {error}")))?;
        let resting = Arc::new(Mutex::new(vec![None; urls.len()]));
        let urls = urls.iter().map(|url| url.trim_end_matches('/').to_string()).collect();
        Ok(Client { http, urls, resting, retry_timeout })
    }

    pub fn nodes(&self) -> usize {
        self.urls.len()
    }

    /// Retries a request until a node returns anything but 429 and 503.
    pub async fn send(&self, api_request: ApiRequest<'_>) -> Result<Reply, NoResponse> {
        let started = Instant::now();
        let mut backoff = BACKOFF_MIN;
        for resent in 0.. {
            let node = self.awake(api_request.first_node + resent as usize);
            let tried = self.try_once(&api_request, node).await;
            self.note(node, tried.as_ref().is_err_and(reqwest::Error::is_timeout));
            let (wait, last) = match tried {
                Ok((reply, _)) if !matches!(reply.status, 429 | 502 | 503 | 504) => {
                    if let (Some(account), Some(cookie)) = (api_request.account, &reply.cookie) {
                        account.renew(cookie);
                    }
                    return Ok(Reply { resent, ..reply });
                }
                Ok((reply, retry_after)) if reply.status == 429 => {
                    (retry_after.unwrap_or(BACKOFF_MAX), reply.complaint())
                }
                Ok((reply, _)) => (backoff, reply.complaint()),
                Err(error) => (backoff, innermost(&error)),
            };
            if started.elapsed() + wait > self.retry_timeout {
                let request = format!("{} {}{}", api_request.method, self.urls[node], api_request.path);
                return Err(NoResponse { request, last });
            }
            tokio::time::sleep(wait).await;
            backoff = (backoff * 2).min(BACKOFF_MAX);
        }
        unreachable!("the loop ends by returning")
    }

    /// Returns the first node from `first` on that is not skipped, or `first` itself if all are.
    fn awake(&self, first: usize) -> usize {
        let resting = self.resting.lock().unwrap_or_else(PoisonError::into_inner);
        let now = Instant::now();
        let mut nodes = (0..self.urls.len()).map(|step| (first + step) % self.urls.len());
        nodes.find(|node| resting[*node].is_none_or(|until| until <= now)).unwrap_or(first % self.urls.len())
    }

    fn note(&self, node: usize, was_silent: bool) {
        let until = was_silent.then(|| Instant::now() + REST);
        self.resting.lock().unwrap_or_else(PoisonError::into_inner)[node] = until;
    }

    async fn try_once(
        &self,
        api_request: &ApiRequest<'_>,
        node: usize,
    ) -> Result<(Reply, Option<Duration>), reqwest::Error> {
        let mut request = self
            .http
            .request(api_request.method.clone(), format!("{}{}", self.urls[node], api_request.path))
            .timeout(api_request.try_timeout);
        if let Some(body) = &api_request.body {
            request = request.json(body);
        }
        if let Some(key) = &api_request.key {
            request = request.header("idempotency-key", format!("\"{key}\""));
        }
        if let Some(account) = api_request.account {
            request = request.header(header::COOKIE, account.cookie());
        }
        let response = request.send().await?;
        let text = |name: &str| response.headers().get(name).and_then(|value| value.to_str().ok()).map(str::to_string);
        let retry_after = text("retry-after").and_then(|text| text.parse().ok()).map(Duration::from_secs);
        let reply = Reply {
            status: response.status().as_u16(),
            next_cursor: text("x-next-cursor"),
            cookie: text("set-cookie").and_then(|cookie| cookie.split(';').next().map(str::to_string)),
            body: Value::Null,
            resent: 0,
        };
        let bytes = response.bytes().await?;
        let body = serde_json::from_slice(&bytes).unwrap_or(Value::Null);
        Ok((Reply { body, ..reply }, retry_after.map(|wait| wait.min(RETRY_AFTER_MAX))))
    }

    /// Returns an account for `email`: signed up, or signed in if it exists.
    pub async fn account(&self, email: &str, password: &str, first_node: usize) -> Result<Account, Failure> {
        let body = json!({ "email": email, "password": password });
        let up = self.send(ApiRequest::post("/api/users/signup", body.clone()).at(first_node)).await?;
        let reply = if up.status == StatusCode::BAD_REQUEST && up.code() == "email_in_use" {
            self.send(ApiRequest::post("/api/users/signin", body).at(first_node)).await?
        } else {
            up
        };
        Account::of(&reply, email)
    }

    /// Returns a new guest, who will give `email` when they pay.
    pub async fn guest(&self, email: &str, first_node: usize) -> Result<Account, Failure> {
        Account::of(&self.send(ApiRequest::new(Method::POST, "/api/users/guest").at(first_node)).await?, email)
    }

    /// Returns all items of a paged list, at most `items_max`.
    pub async fn list(&self, path: &str, account: Option<&Account>, items_max: usize) -> Result<Vec<Value>, Failure> {
        let mut items = Vec::new();
        let mut cursor: Option<String> = None;
        while items.len() < items_max {
            let joint = if path.contains('?') { '&' } else { '?' };
            let page = match &cursor {
                Some(cursor) => format!("{path}{joint}limit=100&cursor={cursor}"),
                None => format!("{path}{joint}limit=100"),
            };
            let ask = ApiRequest::get(page);
            let reply = self.send(if let Some(account) = account { ask.by(account) } else { ask }).await?;
            cursor = reply.next_cursor.clone();
            match reply.expect(200, path)? {
                Value::Array(page) => items.extend(page),
                _ => return Err(Failure::failed(format!("{path}: not a list"))),
            }
            if cursor.is_none() {
                break;
            }
        }
        Ok(items)
    }
}

impl Account {
    /// Reads the response that opened a session.
    fn of(reply: &Reply, email: &str) -> Result<Account, Failure> {
        let (Some(id), Some(cookie), 200 | 201) = (reply.body["id"].as_str(), &reply.cookie, reply.status) else {
            return Err(Failure::failed(format!("sign in as {email}: {}", reply.complaint())));
        };
        Ok(Account { id: id.to_string(), email: email.to_string(), cookie: Mutex::new(cookie.clone()) })
    }

    /// Returns the session as a `Cookie` header.
    pub fn cookie(&self) -> String {
        self.cookie.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn renew(&self, cookie: &str) {
        *self.cookie.lock().unwrap_or_else(PoisonError::into_inner) = cookie.to_string();
    }
}

/// Returns the cause at the bottom of an error: "connection refused" rather than "error sending request".
fn innermost(error: &dyn std::error::Error) -> String {
    let mut cause = error;
    while let Some(below) = cause.source() {
        cause = below;
    }
    cause.to_string()
}

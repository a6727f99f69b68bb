//! One HTTP connection with one request in flight.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use bytes::Bytes;
pub use holdfast_measure::http::Response as Reply;
use holdfast_measure::http::{self, Sender};
use holdfast_measure::process::Guarded;
use hyper::header::{HeaderMap, HeaderValue};
use hyper::{Method, StatusCode, Uri};
use serde_json::Value;

use crate::Outcome;

/// How long a program may take until it responds as expected.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// How long it may take to open a large directory.
const RESTART_TIMEOUT: Duration = Duration::from_secs(300);
/// How long it may take for one response meanwhile.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// The interval between two polls of a process that starts.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// How long a request that prepares a turn is retried while the cluster responds with 503, as without a leader.
const PREPARE_TIMEOUT: Duration = Duration::from_secs(30);

pub struct Http {
    sender: Sender,
    host: HeaderValue,
}

impl Http {
    pub async fn open(address: SocketAddr) -> Outcome<Http> {
        let authority = address.to_string();
        Ok(Http { sender: http::connect(&authority).await?, host: HeaderValue::try_from(authority)? })
    }

    pub async fn get(&mut self, path: &str) -> Outcome<Reply> {
        self.send(Method::GET, path, None, String::new()).await
    }

    /// Reads something as a signed-in user.
    pub async fn get_as(&mut self, path: &str, session: &HeaderValue) -> Outcome<Reply> {
        self.send(Method::GET, path, Some(session), String::new()).await
    }

    /// Sends JSON, with the session of a buyer if there is one.
    pub async fn post(&mut self, path: &str, session: Option<&HeaderValue>, body: String) -> Outcome<Reply> {
        self.send(Method::POST, path, session, body).await
    }

    /// Sends JSON with an idempotency key.
    pub async fn post_once(&mut self, path: &str, session: &HeaderValue, key: &str, body: String) -> Outcome<Reply> {
        let mut request = http::request(&self.host, Method::POST, Uri::try_from(path)?, Some(session), body.into());
        request.headers_mut().insert("idempotency-key", HeaderValue::try_from(format!("\"{key}\""))?);
        Ok(http::exchange(&mut self.sender, request).await?)
    }

    /// Changes something of a node, as its operator.
    pub async fn put(&mut self, path: &str, body: String) -> Outcome<Reply> {
        self.send(Method::PUT, path, None, body).await
    }

    /// Sends JSON with these further headers.
    pub async fn send_with(&mut self, method: Method, path: &str, headers: HeaderMap, body: String) -> Outcome<Reply> {
        let mut request = http::request(&self.host, method, Uri::try_from(path)?, None, body.into());
        request.headers_mut().extend(headers);
        Ok(http::exchange(&mut self.sender, request).await?)
    }

    /// Sends a request of a signed-in user that must succeed, and returns the body of its response.
    pub async fn call(&mut self, method: Method, path: &str, session: &HeaderValue, body: Value) -> Outcome<Value> {
        let reply = self.send(method, path, Some(session), body_text(&body)).await?;
        success(path, &reply)
    }

    async fn send(
        &mut self,
        method: Method,
        path: &str,
        session: Option<&HeaderValue>,
        body: String,
    ) -> Outcome<Reply> {
        let request = http::request(&self.host, method, Uri::try_from(path)?, session, Bytes::from(body));
        Ok(http::exchange(&mut self.sender, request).await?)
    }
}

/// Returns the text of a body, which is empty for `null`.
pub fn body_text(body: &Value) -> String {
    if body.is_null() { String::new() } else { body.to_string() }
}

/// Returns the body of a successful response to a request for `path`.
pub fn success(path: &str, reply: &Reply) -> Outcome<Value> {
    if !reply.status.is_success() {
        return Err(format!("{path}: {}", reply.summary()).into());
    }
    Ok(serde_json::from_slice(&reply.body).unwrap_or_default())
}

/// Sends a request that prepares a turn. `body` gets the number of tries before.
pub async fn prepare(
    http: &mut Http,
    path: &str,
    session: Option<&HeaderValue>,
    body: impl Fn(u32) -> String,
) -> Outcome<Reply> {
    let started = Instant::now();
    let mut tries = 0;
    loop {
        let reply = http.post(path, session, body(tries)).await?;
        if reply.status != StatusCode::SERVICE_UNAVAILABLE || started.elapsed() > PREPARE_TIMEOUT {
            return Ok(reply);
        }
        tries += 1;
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Polls until the response is good, while the process that was just started runs. `what` names the wait in the error.
pub async fn wait_for(
    started: &mut Guarded,
    place: (SocketAddr, &str),
    what: &str,
    is_good: impl Fn(&Reply) -> bool,
) -> Outcome<()> {
    wait_up_to(START_TIMEOUT, started, place, what, is_good).await
}

/// Waits until a node that was started again on its directory is ready.
pub async fn wait_for_restart(started: &mut Guarded, address: SocketAddr) -> Outcome<()> {
    let is_ready = |reply: &Reply| reply.status == StatusCode::OK;
    wait_up_to(RESTART_TIMEOUT, started, (address, "/readyz"), "a node is ready again", is_ready).await
}

async fn wait_up_to(
    timeout: Duration,
    started: &mut Guarded,
    (address, path): (SocketAddr, &str),
    what: &str,
    is_good: impl Fn(&Reply) -> bool,
) -> Outcome<()> {
    let began = Instant::now();
    loop {
        let last = match tokio::time::timeout(RESPONSE_TIMEOUT, poll(address, path)).await {
            Ok(Ok(reply)) if is_good(&reply) => return Ok(()),
            Ok(Ok(reply)) => reply.summary(),
            Ok(Err(error)) => error.to_string(),
            Err(_) => format!("none within {RESPONSE_TIMEOUT:?}"),
        };
        if let Some(words) = started.exit_log() {
            return Err(format!("{what}: the process has exited: {words}").into());
        }
        if began.elapsed() > timeout {
            return Err(format!("{what}: waited {timeout:?}, and the last response was: {last}").into());
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

async fn poll(address: SocketAddr, path: &str) -> Outcome<Reply> {
    Http::open(address).await?.get(path).await
}

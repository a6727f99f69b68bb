//! A connection of the organiser's server: one key and one address, with retries at the next node.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use hyper::header::{AUTHORIZATION, HeaderMap, HeaderValue};
use hyper::{Method, StatusCode};
use serde_json::Value;
use tokio::time::{sleep, timeout};

use crate::Outcome;
use crate::http::{Http, Reply, body_text, success};

/// The address that the nodes see behind their trusted proxy, because loopback has no limits.
const FORWARDED_FOR: &str = "198.51.100.7";
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(15);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(120);
const BACKOFF: Duration = Duration::from_millis(50);

pub struct Server {
    nodes: Vec<SocketAddr>,
    headers: HeaderMap,
    http: Option<Http>,
}

impl Server {
    /// Connects to the first of `nodes` when it is used.
    pub fn new(nodes: Vec<SocketAddr>, token: &str) -> Outcome<Server> {
        let mut headers = HeaderMap::new();
        headers.insert(AUTHORIZATION, HeaderValue::try_from(format!("Bearer {token}"))?);
        headers.insert("x-forwarded-for", HeaderValue::from_static(FORWARDED_FOR));
        Ok(Server { nodes, headers, http: None })
    }

    /// Returns the body of a read, and the cursor of its next page.
    pub async fn get(&mut self, path: &str) -> Outcome<(Value, Option<String>)> {
        let reply = self.send(Method::GET, path, self.headers.clone(), &Value::Null).await?;
        let next = reply.headers.get("x-next-cursor").and_then(|cursor| cursor.to_str().ok());
        Ok((success(path, &reply)?, next.map(String::from)))
    }

    pub async fn post(&mut self, path: &str, key: &str, body: Value) -> Outcome<Reply> {
        let mut headers = self.headers.clone();
        headers.insert("idempotency-key", HeaderValue::try_from(key)?);
        self.send(Method::POST, path, headers, &body).await
    }

    /// Retries after a lost connection and after 503, but never after a limit's 429.
    async fn send(&mut self, method: Method, path: &str, headers: HeaderMap, body: &Value) -> Outcome<Reply> {
        let began = Instant::now();
        loop {
            let attempt = async {
                let http = match self.http.take() {
                    Some(http) => http,
                    None => Http::open(self.nodes[0]).await?,
                };
                self.http.insert(http).send_with(method.clone(), path, headers.clone(), body_text(body)).await
            };
            let failure = match timeout(ATTEMPT_TIMEOUT, attempt).await {
                Ok(Ok(reply)) if reply.status == StatusCode::SERVICE_UNAVAILABLE => reply.summary(),
                Ok(Ok(reply)) if reply.headers.contains_key("ratelimit") => return Ok(reply),
                Ok(Ok(reply)) => return Err(format!("{path}: no limit applied to {}", reply.summary()).into()),
                Ok(Err(error)) => error.to_string(),
                Err(elapsed) => elapsed.to_string(),
            };
            if began.elapsed() > REQUEST_TIMEOUT {
                return Err(format!("{path}: {failure}").into());
            }
            self.http = None;
            self.nodes.rotate_left(1);
            sleep(BACKOFF).await;
        }
    }
}

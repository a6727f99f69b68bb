//! One buyer's browser: it keeps cookies, submits the forms of the last page, and follows a page's live stream.
//!
//! After 429 or 502 to 504 it waits for `Retry-After` and retries, with the same idempotency key.

use std::collections::BTreeMap;
use std::io::{self, Read};
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use flate2::bufread::GzDecoder;
use holdfast_measure::http::{Response, exchange};
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::header::{
    ACCEPT, ACCEPT_ENCODING, ACCEPT_LANGUAGE, CONTENT_ENCODING, CONTENT_TYPE, COOKIE, HOST, HeaderName, HeaderValue,
    RETRY_AFTER, SET_COOKIE,
};
use hyper::{Method, Request};
use serde::Serialize;
use tokio::time::{Instant, sleep, timeout_at};

use super::pool::{Connection, Pool};

/// The backoff after a rejection without `Retry-After`.
const BACKOFF: Duration = Duration::from_secs(1);
/// The backoff after a connection error. No other one is shorter.
const BACKOFF_MIN: Duration = Duration::from_millis(200);
/// The hidden fields that every form has: its token, and its idempotency key.
const HIDDEN: [&str; 2] = ["csrf", "key"];

/// A step of a visit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Step {
    Room,
    Page,
    Order,
    Checkout,
    Payment,
    Release,
}

/// A response that asks for a retry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rejection {
    pub step: Step,
    pub status: u16,
    pub latency: Duration,
}

/// Counts the live streams of all buyers.
#[derive(Debug, Default)]
pub struct Streams {
    pub opened: AtomicU64,
    pub rejected: AtomicU64,
}

pub struct Browser {
    pool: Arc<Pool>,
    cookies: BTreeMap<String, String>,
    /// The values of [`HIDDEN`] on the last page that had them.
    hidden: [String; 2],
    /// The address that a proxy forwards. `None`: loopback, which has no limits.
    address: Option<Ipv4Addr>,
    pub accepts_gzip: bool,
    pub language: Option<&'static str>,
    /// It inflates only so much of a compressed response, which saves the benchmark's CPU time.
    pub inflated_bytes_max: u64,
    pub rejections: Vec<Rejection>,
}

impl Browser {
    pub fn new(pool: Arc<Pool>) -> Browser {
        Browser {
            pool,
            cookies: BTreeMap::new(),
            hidden: Default::default(),
            address: None,
            accepts_gzip: false,
            language: None,
            inflated_bytes_max: u64::MAX,
            rejections: Vec::new(),
        }
    }

    /// Returns a browser that accepts gzip, and whose address a trusted proxy forwards.
    pub fn remote(pool: Arc<Pool>, address: Ipv4Addr) -> Browser {
        Browser { address: Some(address), accepts_gzip: true, ..Browser::new(pool) }
    }

    /// Sends one request without retries, as a page's script does.
    pub async fn fetch(&mut self, deadline: Instant, path: &str) -> Option<Response> {
        let mut request = self.request(Method::GET, path, String::new());
        request.headers_mut().remove(ACCEPT);
        timeout_at(deadline, self.attempt(request)).await.ok()?.ok()
    }

    /// Opens a page. Returns `None` if all attempts until `deadline` were rejected.
    pub async fn get(&mut self, step: Step, deadline: Instant, path: &str) -> Option<Response> {
        self.send(step, deadline, |browser| browser.request(Method::GET, path, String::new())).await
    }

    /// Submits a form of the last page. `fields` is URL-encoded.
    pub async fn submit(&mut self, step: Step, deadline: Instant, path: &str, fields: &str) -> Option<Response> {
        // A rejection may come with a new session, which has another token.
        let request = |browser: &Browser| {
            let [token, key] = &browser.hidden;
            browser.request(Method::POST, path, format!("csrf={token}&key={key}&{fields}"))
        };
        self.send(step, deadline, request).await
    }

    /// Posts to the API, as a page's script does. `key` is the idempotency key, and has only digits.
    pub async fn post_json(
        &mut self,
        step: Step,
        deadline: Instant,
        path: &str,
        key: &str,
        body: &str,
    ) -> Option<Response> {
        let request = |browser: &Browser| {
            let mut request = browser.request(Method::POST, path, body.to_string());
            let headers = request.headers_mut();
            headers.remove(ACCEPT);
            headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
            headers.insert("idempotency-key", HeaderValue::from_str(key).expect("digits"));
            request
        };
        self.send(step, deadline, request).await
    }

    /// Returns a future that opens a live stream, unless it is rejected. The stream ends with its connection.
    pub fn open_stream(&self, path: &str) -> impl Future<Output = Option<(Connection, Incoming)>> + use<> {
        let (pool, mut request) = (self.pool.clone(), self.request(Method::GET, path, String::new()));
        request.headers_mut().remove(ACCEPT);
        async move {
            let mut connection = pool.connect().await.ok()?;
            connection.sender.ready().await.ok()?;
            let response = connection.sender.send_request(request).await.ok()?;
            response.status().is_success().then(|| (connection, response.into_body()))
        }
    }

    /// Returns a future that follows a live stream until it is dropped.
    pub fn follow(&self, path: &str, streams: Arc<Streams>) -> impl Future<Output = ()> + use<> {
        let opened = self.open_stream(path);
        async move {
            let Some((_connection, mut events)) = opened.await else {
                streams.rejected.fetch_add(1, Ordering::Relaxed);
                return;
            };
            streams.opened.fetch_add(1, Ordering::Relaxed);
            while let Some(Ok(_)) = events.frame().await {}
        }
    }

    async fn send(
        &mut self,
        step: Step,
        deadline: Instant,
        request: impl Fn(&Browser) -> Request<Full<Bytes>>,
    ) -> Option<Response> {
        loop {
            let (sent, request) = (Instant::now(), request(self));
            let backoff = match timeout_at(deadline, self.attempt(request)).await.ok()? {
                Ok(response) if !is_rejection(&response) => return Some(response),
                Ok(response) => {
                    self.rejections.push(Rejection { step, status: response.status.as_u16(), latency: sent.elapsed() });
                    header(&response, RETRY_AFTER).parse().map_or(BACKOFF, Duration::from_secs).max(BACKOFF_MIN)
                }
                Err(_) => BACKOFF_MIN,
            };
            if Instant::now() + backoff > deadline {
                return None;
            }
            sleep(backoff).await;
        }
    }

    async fn attempt(&mut self, request: Request<Full<Bytes>>) -> io::Result<Response> {
        let mut connection = self.pool.connect().await?;
        let mut response = exchange(&mut connection.sender, request).await.map_err(io::Error::other)?;
        self.pool.keep(connection);
        self.pool.received_bytes.fetch_add(response.body.len() as u64, Ordering::Relaxed);
        if header(&response, CONTENT_ENCODING) == "gzip" {
            let mut body = Vec::new();
            GzDecoder::new(&response.body[..]).take(self.inflated_bytes_max).read_to_end(&mut body)?;
            response.body = body.into();
        }
        let cookies = response.headers.get_all(SET_COOKIE).into_iter();
        let cookies = cookies.filter_map(|cookie| cookie.to_str().ok()?.split(';').next()?.split_once('='));
        self.cookies.extend(cookies.map(|(name, value)| (name.to_string(), value.to_string())));
        let page = html(&response);
        for (name, value) in HIDDEN.into_iter().zip(&mut self.hidden) {
            if let Some(found) = quoted_after(page, &format!("name=\"{name}\" value=")) {
                *value = found.to_string();
            }
        }
        Ok(response)
    }

    fn request(&self, method: Method, path: &str, body: String) -> Request<Full<Bytes>> {
        let mut request = Request::builder().uri(path).header(HOST, &self.pool.target.host).header(ACCEPT, "text/html");
        if !self.cookies.is_empty() {
            let cookies: Vec<String> = self.cookies.iter().map(|(name, value)| format!("{name}={value}")).collect();
            request = request.header(COOKIE, cookies.join("; "));
        }
        if let Some(address) = self.address {
            request = request.header("x-forwarded-for", address.to_string());
        }
        if self.accepts_gzip {
            request = request.header(ACCEPT_ENCODING, "gzip");
        }
        if let Some(language) = self.language {
            request = request.header(ACCEPT_LANGUAGE, language);
        }
        if method == Method::POST {
            request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        }
        request.method(method).body(Full::from(body)).expect("paths and cookies come from our own nodes")
    }
}

/// Returns whether a response asks for a retry.
pub fn is_rejection(response: &Response) -> bool {
    matches!(response.status.as_u16(), 429 | 502..=504)
}

/// Returns a header of a response; empty if it has none.
pub fn header(response: &Response, name: HeaderName) -> &str {
    response.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

pub fn html(response: &Response) -> &str {
    std::str::from_utf8(&response.body).unwrap_or_default()
}

/// Returns the quoted value that follows the first occurrence of `prefix`.
pub fn quoted_after<'a>(html: &'a str, prefix: &str) -> Option<&'a str> {
    html.split_once(prefix)?.1.split('"').nth(1)
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;
    use tokio::sync::Semaphore;

    use super::*;
    use crate::commands::bench::http::Target;

    #[tokio::test]
    async fn one_connection_serves_one_buyer_after_the_other() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let target = Target::parse(&format!("http://{}", listener.local_addr().unwrap())).unwrap();
        // A second connection would get no response.
        let serving = tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut request = [0; 4_096];
            for head in ["200 OK", "503 Service Unavailable\r\nretry-after: 0", "200 OK"] {
                assert!(stream.read(&mut request).await.unwrap() > 0, "the connection stays open");
                let response = format!("HTTP/1.1 {head}\r\ncontent-length: 0\r\n\r\n");
                stream.write_all(response.as_bytes()).await.unwrap();
            }
        });
        let pool = Arc::new(Pool::new(target, Arc::new(Semaphore::new(8)), 1));
        for rejections in [0, 1] {
            let mut browser = Browser::new(pool.clone());
            let deadline = Instant::now() + Duration::from_secs(60);
            let response = browser.get(Step::Page, deadline, "/shows/1").await.expect("a response in time");
            assert_eq!((response.status.as_u16(), browser.rejections.len()), (200, rejections));
        }
        serving.await.unwrap();
    }
}

//! An HTTP client that fails over between the nodes of one cluster.
//! A request goes to the node that responded last. If that node is unreachable or silent, or returns 429, 502, 503 or
//! 504, the request is retried on the next one, until there is a response or the deadline passes. This is safe, because
//! all requests of services are idempotent.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::backoff::Backoff;
use http::StatusCode;
use tokio::time::{Instant, sleep};

use super::silence::SilenceDetector;
use super::{Api, Unreachable};

/// The maximum number of node URLs.
const URLS_MAX: usize = 32;

/// The client's timeouts and backoff.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timeouts {
    /// The connect timeout.
    pub connect: Duration,
    /// The timeout of one attempt on one node.
    pub response: Duration,
    /// The deadline for the whole request, across all nodes.
    pub whole: Duration,
    /// The initial backoff between attempts. It doubles up to `back_off_max`, and the actual delay is drawn at random
    /// below it.
    pub back_off_min: Duration,
    pub back_off_max: Duration,
}

impl Default for Timeouts {
    fn default() -> Timeouts {
        Timeouts {
            connect: Duration::from_secs(2),
            response: Duration::from_secs(10),
            whole: Duration::from_secs(15),
            back_off_min: Duration::from_millis(20),
            back_off_max: Duration::from_millis(500),
        }
    }
}

/// An invalid node URL.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{url}: {why}")]
pub struct UrlError {
    pub url: String,
    pub why: String,
}

/// A client of the nodes at a list of URLs.
pub struct OverHttp {
    http: reqwest::Client,
    urls: Vec<String>,
    /// The index of the node that responded last.
    last_responder: AtomicUsize,
    silence: SilenceDetector,
    timeouts: Timeouts,
}

impl OverHttp {
    /// Makes a client of the nodes at `urls`.
    ///
    /// # Errors
    /// Fails if there is no URL, if there are too many, or if one is not `http://` or `https://` with a host.
    pub fn new(urls: &[String], timeouts: Timeouts) -> Result<OverHttp, UrlError> {
        let error = |url: &str, why: &str| UrlError { url: url.into(), why: why.into() };
        if urls.is_empty() || urls.len() > URLS_MAX {
            return Err(error(&urls.join(","), &format!("1 to {URLS_MAX} URLs are expected")));
        }
        for url in urls {
            let parsed = reqwest::Url::parse(url).map_err(|why| error(url, &why.to_string()))?;
            if !matches!(parsed.scheme(), "http" | "https") || parsed.host_str().is_none() {
                return Err(error(url, "not an http:// or https:// URL"));
            }
        }
        let mut builder =
            reqwest::Client::builder().connect_timeout(timeouts.connect).timeout(timeouts.response).no_proxy();
        if urls.iter().all(|url| url.starts_with("http://")) {
            // A machine without a certificate store can still talk to its own cluster.
            builder = builder.tls_certs_only([]);
        }
        let http = builder.build().map_err(|why| error(&urls[0], &format!("HTTP client: {why}")))?;
        let urls = urls.iter().map(|url| url.trim_end_matches('/').to_string()).collect();
        Ok(OverHttp { http, urls, last_responder: AtomicUsize::new(0), silence: SilenceDetector::default(), timeouts })
    }

    async fn try_node(
        &self,
        index: usize,
        request: &http::Request<Bytes>,
    ) -> Result<http::Response<Bytes>, Unreachable> {
        let url = &self.urls[index];
        let path = request.uri().path_and_query().map_or("/", |path| path.as_str());
        let sent = self
            .http
            .request(request.method().clone(), format!("{url}{path}"))
            .headers(request.headers().clone())
            .body(request.body().clone())
            .send();
        let unreachable = |error: reqwest::Error| {
            let cause = innermost(&error);
            let advice = if cause.contains("UnknownIssuer") { "; set SSL_CERT_FILE to the file of its CA" } else { "" };
            Unreachable(format!("{url}: {cause}{advice}"))
        };
        let mut reply = sent.await.map_err(unreachable)?;
        let mut response = http::Response::new(Bytes::new());
        *response.status_mut() = reply.status();
        *response.headers_mut() = std::mem::take(reply.headers_mut());
        *response.body_mut() = reply.bytes().await.map_err(unreachable)?;
        Ok(response)
    }
}

impl Api for OverHttp {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        async move {
            let give_up = Instant::now() + self.timeouts.whole;
            let first = self.last_responder.load(Ordering::Relaxed);
            let backoff = Backoff::new(self.timeouts.back_off_min, self.timeouts.back_off_max);
            for tried in 0.. {
                let index = (first + tried) % self.urls.len();
                let attempt = tokio::select! {
                    biased;
                    response = self.try_node(index, &request) => response,
                    () = self.silence.detect(&self.http, &self.urls, index), if self.urls.len() > 1 => {
                        Err(Unreachable(format!("{}: the node is silent", self.urls[index])))
                    }
                };
                let why = match attempt {
                    Ok(response) if !is_transient(response.status()) => {
                        self.last_responder.store(index, Ordering::Relaxed);
                        return Ok(response);
                    }
                    Ok(response) if Instant::now() >= give_up => return Ok(response),
                    Ok(response) => Unreachable(format!("{}: {}", self.urls[index], response.status())),
                    Err(why) => why,
                };
                // Another node may respond immediately, so back off only after a whole round has failed.
                if (tried + 1).is_multiple_of(self.urls.len()) {
                    let delay = backoff.delay((tried / self.urls.len()) as u64);
                    if Instant::now() + delay > give_up {
                        return Err(why);
                    }
                    sleep(delay.mul_f64(rand::random_range(0.5..1.0))).await;
                }
            }
            unreachable!("the loop ends by returning")
        }
        .boxed()
    }
}

/// Returns whether the status is a transient failure, so that another node might succeed.
fn is_transient(status: StatusCode) -> bool {
    matches!(
        status,
        StatusCode::TOO_MANY_REQUESTS
            | StatusCode::BAD_GATEWAY
            | StatusCode::SERVICE_UNAVAILABLE
            | StatusCode::GATEWAY_TIMEOUT
    )
}

/// Returns the innermost cause of an error: "connection refused" rather than "error sending request".
pub(crate) fn innermost(error: &dyn std::error::Error) -> String {
    let mut cause = error;
    while let Some(below) = cause.source() {
        cause = below;
    }
    cause.to_string()
}

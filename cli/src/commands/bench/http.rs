//! The node that a benchmark calls, and what it reads from the node's responses.

use std::io;

use bytes::Bytes;
use holdfast_measure::http::{self, Response, Sender};
use http_body_util::Full;
use hyper::header::HeaderValue;
use hyper::{Method, Request, Uri};

use crate::failure::Failure;

/// A node, as a benchmark dials it.
#[derive(Debug, Clone)]
pub struct Target {
    /// `host:port`.
    authority: String,
    pub host: HeaderValue,
}

impl Target {
    pub fn parse(url: &str) -> Result<Target, Failure> {
        let refused = || Failure::usage(format!("--url {url}: the benchmark takes http://HOST:PORT"));
        let authority = url.strip_prefix("http://").map(|rest| rest.trim_end_matches('/'));
        match authority {
            Some(authority) if !authority.is_empty() && !authority.contains('/') => {
                let port = if authority.contains(':') { "" } else { ":80" };
                let authority = format!("{authority}{port}");
                Ok(Target { host: HeaderValue::from_str(&authority).map_err(|_| refused())?, authority })
            }
            _ => Err(refused()),
        }
    }

    pub async fn connect(&self) -> io::Result<Sender> {
        http::connect(&self.authority).await
    }

    /// Returns a request of the user with this session.
    pub fn request(&self, method: Method, uri: Uri, session: &HeaderValue, body: Bytes) -> Request<Full<Bytes>> {
        http::request(&self.host, method, uri, Some(session), body)
    }
}

/// Returns the code of the first error.
pub fn error_code(response: &Response) -> String {
    let body: serde_json::Value = serde_json::from_slice(&response.body).unwrap_or_default();
    body["errors"][0]["code"].as_str().unwrap_or("without a code").to_string()
}

/// Returns the id of what was created.
pub fn created_id(response: &Response) -> Option<String> {
    #[derive(serde::Deserialize)]
    struct Created {
        id: String,
    }
    serde_json::from_slice(&response.body).ok().map(|created: Created| created.id)
}

//! HTTP connections to a node, with requests made from ready parts: clients share the machine with what they measure.

use std::io;

use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::{CONTENT_TYPE, COOKIE, HOST, HeaderMap, HeaderValue};
use hyper::{Method, Request, StatusCode, Uri};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;

use crate::failure::Failure;

pub type Sender = SendRequest<Full<Bytes>>;

/// A node, as a benchmark dials it.
#[derive(Debug, Clone)]
pub struct Target {
    /// `host:port`.
    authority: String,
    pub host: HeaderValue,
}

/// A response, read to its end.
pub struct Response {
    pub status: StatusCode,
    pub headers: HeaderMap,
    pub body: Bytes,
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
        let stream = TcpStream::connect(&self.authority).await?;
        stream.set_nodelay(true)?;
        let (sender, connection) = handshake(TokioIo::new(stream)).await.map_err(io::Error::other)?;
        // Its end shows as an error of the next request.
        tokio::spawn(connection);
        Ok(sender)
    }

    /// Returns a request of the user with this session.
    pub fn request(&self, method: Method, uri: Uri, session: &HeaderValue, body: Bytes) -> Request<Full<Bytes>> {
        let mut request = Request::new(Full::new(body));
        *request.method_mut() = method;
        *request.uri_mut() = uri;
        let headers = request.headers_mut();
        headers.insert(HOST, self.host.clone());
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
        headers.insert(COOKIE, session.clone());
        request
    }
}

impl Response {
    /// Returns the code of the first error.
    pub fn code(&self) -> String {
        let body: serde_json::Value = serde_json::from_slice(&self.body).unwrap_or_default();
        body["errors"][0]["code"].as_str().unwrap_or("without a code").to_string()
    }

    /// Returns the id of what was created.
    pub fn id(&self) -> Option<String> {
        #[derive(serde::Deserialize)]
        struct Created {
            id: String,
        }
        serde_json::from_slice(&self.body).ok().map(|created: Created| created.id)
    }
}

/// Sends a request and reads its response.
pub async fn exchange(sender: &mut Sender, request: Request<Full<Bytes>>) -> Result<Response, hyper::Error> {
    sender.ready().await?;
    let (head, body) = sender.send_request(request).await?.into_parts();
    let body = body.collect().await?.to_bytes();
    Ok(Response { status: head.status, headers: head.headers, body })
}

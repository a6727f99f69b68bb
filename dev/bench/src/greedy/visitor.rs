//! One connection through a trusted proxy, which names the visitor's address and keeps their session.

use std::net::{Ipv4Addr, SocketAddr};

use bytes::Bytes;
use holdfast_measure::http::{self, Sender};
use hyper::header::{HeaderValue, SET_COOKIE};
use hyper::{Method, Uri};
use serde_json::Value;

use super::requests::Call;
use crate::Outcome;
use crate::http::Reply;

pub struct Visitor {
    sender: Sender,
    host: HeaderValue,
    /// `None`: loopback, which has no limits.
    address: Option<HeaderValue>,
    pub session: Option<HeaderValue>,
}

impl Visitor {
    pub async fn open(node: SocketAddr) -> Outcome<Visitor> {
        let authority = node.to_string();
        let sender = http::connect(&authority).await?;
        Ok(Visitor { sender, host: HeaderValue::try_from(authority)?, address: None, session: None })
    }

    /// Continues as somebody at this address who is not signed in.
    pub fn arrive_from(&mut self, address: Ipv4Addr) {
        (self.address, self.session) = (HeaderValue::try_from(address.to_string()).ok(), None);
    }

    pub fn is_closed(&self) -> bool {
        self.sender.is_closed()
    }

    /// Sends a request with its own session.
    pub async fn send(&mut self, call: &Call) -> Outcome<Reply> {
        let (uri, session) = (Uri::try_from(&call.path)?, call.session.as_ref());
        let mut request = http::request(&self.host, call.method.clone(), uri, session, call.body.clone());
        if let Some(address) = &self.address {
            request.headers_mut().insert("x-forwarded-for", address.clone());
        }
        Ok(http::exchange(&mut self.sender, request).await?)
    }

    /// Returns a request of this visitor. `null` stands for no body.
    pub fn call(&self, method: Method, path: &str, body: &Value) -> Call {
        let body = if body.is_null() { Bytes::new() } else { body.to_string().into() };
        Call { method, path: path.into(), session: self.session.clone(), body }
    }

    /// Sends a request that must succeed, and keeps the session that it begins.
    pub async fn json(&mut self, method: Method, path: &str, body: Value) -> Outcome<Value> {
        let call = self.call(method, path, &body);
        let reply = self.send(&call).await?;
        if !reply.status.is_success() {
            return Err(format!("{path}: {}", reply.summary()).into());
        }
        if let Some(cookie) = reply.headers.get(SET_COOKIE).and_then(|cookie| cookie.to_str().ok()?.split(';').next()) {
            self.session = Some(HeaderValue::from_str(cookie)?);
        }
        Ok(serde_json::from_slice(&reply.body).unwrap_or_default())
    }
}

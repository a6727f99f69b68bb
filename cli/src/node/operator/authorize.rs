//! Permissions at the operator's listener, by certificate.
//!
//! An operator may do everything. A node may make cheap reads and request admission. So a stolen node key cannot remove
//! a member.
//!
//! Without TLS, everybody who reaches the listener is an operator, except for web pages that their browser shows. Such
//! a page sends `Origin`, or its own name in `Host` after it has pointed that name at loopback.

use std::net::IpAddr;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::uri::Authority;
use axum::http::{Method, StatusCode, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use holdfast_raft::transport::principal::{Principal, PrincipalKind};

use super::error_response::ErrorResponse;
use crate::node::settings::Resolved;

/// Decides which requests the listener serves.
#[derive(Clone)]
pub struct Access {
    /// Beyond loopback, the node cannot know all names that lead to it.
    is_on_loopback: bool,
    own_name: Option<String>,
}

impl Access {
    pub fn of(settings: &Resolved) -> Access {
        Access { is_on_loopback: settings.operator.ip().is_loopback(), own_name: settings.operator_name.clone() }
    }

    /// Makes the routes reject what is not permitted.
    pub fn guard(self, routes: Router) -> Router {
        routes.layer(from_fn_with_state(self, require_operator))
    }

    /// Returns why a request is rejected, if it is.
    fn objection(&self, request: &Request) -> Option<&'static str> {
        match request.extensions().get::<Principal>().map(|principal| principal.who) {
            None if is_from_page(request) => Some("web pages cannot use this listener"),
            None if self.is_on_loopback && !self.is_addressed_by(request) => {
                Some("without TLS, reach this listener by its address or as localhost")
            }
            None | Some(PrincipalKind::Operator) => None,
            Some(_) => {
                let path = request.uri().path();
                let may = (request.method() == Method::GET && !path.starts_with("/debug/")) || path == "/cluster/join";
                (!may).then_some("an operator's certificate is needed: holdfast certs issue --operator")
            }
        }
    }

    /// Returns whether the request's host is one that no other site can have.
    fn is_addressed_by(&self, request: &Request) -> bool {
        // Browsers always send the header, because they speak HTTP/2 only with TLS.
        let Some(host) = request.headers().get(header::HOST) else { return true };
        let Ok(authority) = Authority::try_from(host.as_bytes()) else { return false };
        let host = authority.host().trim_matches(['[', ']']);
        let mut names = ["localhost"].into_iter().chain(self.own_name.as_deref());
        host.parse::<IpAddr>().is_ok() || names.any(|name| name.eq_ignore_ascii_case(host))
    }
}

/// Returns whether a web page may have sent the request. No browser names the host's own origin in a `GET`.
fn is_from_page(request: &Request) -> bool {
    let Some(origin) = request.headers().get(header::ORIGIN) else { return false };
    let own = request.headers().get(header::HOST).map(|host| ["http://".as_bytes(), host.as_bytes()].concat());
    request.method() != Method::GET || own.as_deref() != Some(origin.as_bytes())
}

async fn require_operator(State(access): State<Access>, request: Request, next: Next) -> Response {
    match access.objection(&request) {
        None => next.run(request).await,
        Some(message) => ErrorResponse(StatusCode::FORBIDDEN, message.into()).into_response(),
    }
}

#[cfg(test)]
mod tests {
    use axum::body::Body;

    use super::*;

    fn serves(access: &Access, headers: &[(&str, &str)]) -> bool {
        let request = Request::post("/cluster/claim-token");
        let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
        access.objection(&request.body(Body::empty()).unwrap()).is_none()
    }

    #[test]
    fn without_tls_web_pages_are_rejected_and_programs_are_served() {
        let local = Access { is_on_loopback: true, own_name: Some("box".into()) };
        for host in ["127.0.0.1:5000", "localhost:15000", "[::1]:5000", "Box:5000"] {
            assert!(serves(&local, &[("host", host)]), "{host}");
            assert!(!serves(&local, &[("host", host), ("origin", "https://other.example")]), "{host}");
        }
        for host in ["other.example:5000", "localhost.other.example", "127.0.0.1.other.example", ""] {
            assert!(!serves(&local, &[("host", host)]), "{host}");
        }
        let insecure = Access { is_on_loopback: false, own_name: None };
        assert!(serves(&insecure, &[("host", "node-1:5000")]));
        assert!(!serves(&insecure, &[("host", "other.example:5000"), ("origin", "null")]));
    }

    #[test]
    fn a_program_may_name_the_listeners_origin_only_in_a_read() {
        let is_page = |method, origin| {
            let request = Request::builder().method(method).header("host", "127.0.0.1:5000").header("origin", origin);
            is_from_page(&request.body(Body::empty()).unwrap())
        };
        assert!(!is_page(Method::GET, "http://127.0.0.1:5000"));
        assert!(is_page(Method::GET, "http://127.0.0.1:3000"));
        assert!(is_page(Method::POST, "http://127.0.0.1:5000"));
    }
}

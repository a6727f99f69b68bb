//! The connection from a client to a node's router: one message there and one back, over the simulated network.
//!
//! The router itself is the real one; only the bytes of HTTP and TCP are left out. A message may be lost, and a node
//! may die between the two. Operators reach a node in the same way.

use axum::Router;
use axum::body::Body;
use holdfast_ledger::command::Submitted;
use holdfast_ledger::version::Version;
use holdfast_raft::identity::MemberId;
use holdfast_raft::membership_plan::Change;
use holdfast_raft::node::{CommandResponse, JoinRequest, ManageError, Node, Unavailable};
use http::{HeaderMap, Request, Response};
use http_body_util::BodyExt;
use madsim::net::Endpoint;
use serde::{Deserialize, Serialize};
use tower::ServiceExt;

use super::backup::{self, Backup};

/// A request of a client.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpCall {
    pub method: String,
    pub path: String,
    /// The session token.
    pub token: Option<String>,
    /// Further headers, each with its name.
    pub headers: Vec<(String, String)>,
    pub idempotency_key: Option<String>,
    pub body: String,
}

/// A node's response.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpResponse {
    pub status: u16,
    pub log_index: Option<u64>,
    /// A new session token.
    pub token: Option<String>,
    /// Whether the response was recorded for an earlier request with this key.
    pub replayed: bool,
    /// Whether the node has retried a proposal meanwhile, which may have been this request's.
    pub retried: bool,
    /// The start of a list's next page.
    pub next_cursor: Option<String>,
    pub body: String,
}

/// A data directory that is no member asks to be admitted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Admit(pub JoinRequest);

/// An operator proposes a command as the system.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Propose(pub Submitted);

/// An operator changes the membership, or transfers leadership.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manage(pub Change);

/// An operator raises the cluster's version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaiseVersion(pub Version);

/// An operator makes a backup of this node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackUp;

impl madsim::net::rpc::Request for BackUp {
    type Response = Result<Backup, String>;
    const ID: u64 = 7;
}

impl madsim::net::rpc::Request for RaiseVersion {
    type Response = Result<Version, ManageError>;
    const ID: u64 = 6;
}

impl madsim::net::rpc::Request for HttpCall {
    type Response = HttpResponse;
    const ID: u64 = 1;
}

impl madsim::net::rpc::Request for Admit {
    type Response = Result<MemberId, ManageError>;
    const ID: u64 = 2;
}

impl madsim::net::rpc::Request for Propose {
    type Response = Result<CommandResponse, Unavailable>;
    const ID: u64 = 3;
}

impl madsim::net::rpc::Request for Manage {
    type Response = Result<(), ManageError>;
    const ID: u64 = 4;
}

/// Serves the calls to `endpoint` while this node of the simulation lives. `respond` handles those of clients.
pub fn serve<Response: Future<Output = HttpResponse> + Send + 'static>(
    endpoint: &Endpoint,
    node: Node,
    respond: impl Fn(HttpCall) -> Response + Send + 'static,
) {
    endpoint.add_rpc_handler(respond);
    let member = node.clone();
    endpoint.add_rpc_handler(move |Admit(request)| {
        let member = member.clone();
        async move { member.admit(request).await }
    });
    let member = node.clone();
    endpoint.add_rpc_handler(move |Manage(change)| {
        let member = member.clone();
        async move { member.change(change, None).await }
    });
    let member = node.clone();
    endpoint.add_rpc_handler(move |RaiseVersion(to)| {
        let member = member.clone();
        async move { member.raise(Some(to), None).await.map(|plan| plan.version) }
    });
    let member = node.clone();
    endpoint.add_rpc_handler(move |BackUp| {
        let member = member.clone();
        async move { backup::back_up(&member).await }
    });
    endpoint.add_rpc_handler(move |Propose(submitted)| {
        let node = node.clone();
        async move { node.propose(submitted).await }
    });
}

/// Returns the response of a node that is not [servable](Node::is_servable) yet.
pub(super) fn not_ready() -> HttpResponse {
    HttpResponse { status: 503, body: r#"{"errors":[{"code":"not_ready"}]}"#.into(), ..HttpResponse::default() }
}

pub(super) async fn answer(node: Node, router: Router, call: HttpCall) -> HttpResponse {
    let retries = node.proposal_retries();
    let mut request = Request::builder().method(call.method.as_str()).uri(call.path);
    request = request.header("content-type", "application/json");
    if let Some(token) = call.token {
        request = request.header("authorization", format!("Bearer {token}"));
    }
    for (name, value) in call.headers {
        request = request.header(name, value);
    }
    if let Some(key) = call.idempotency_key {
        request = request.header("idempotency-key", key);
    }
    let request = request.body(Body::from(call.body)).expect("clients send well-formed requests");
    let response: Response<Body> = router.oneshot(request).await.unwrap_or_else(|never| match never {});
    let status = response.status().as_u16();
    let text = |headers: &HeaderMap, name: &str| Some(headers.get(name)?.to_str().ok()?.to_string());
    let headers = response.headers().clone();
    // The cookie of a waiting room is no session.
    let cookie = text(&headers, "set-cookie").filter(|cookie| !cookie.starts_with("room-"));
    let body = response.into_body().collect().await.map(|body| body.to_bytes()).unwrap_or_default();
    HttpResponse {
        status,
        log_index: text(&headers, "log-index").and_then(|index| index.parse().ok()),
        token: cookie.and_then(|cookie| Some(cookie.split_once('=')?.1.split(';').next()?.to_string())),
        replayed: headers.contains_key("idempotency-replayed"),
        retried: node.proposal_retries() > retries,
        next_cursor: text(&headers, "x-next-cursor"),
        body: String::from_utf8_lossy(&body).into_owned(),
    }
}

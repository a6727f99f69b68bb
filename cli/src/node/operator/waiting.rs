//! A node that belongs to no cluster yet waits for an operator's instruction to bootstrap or join one.
//!
//! It stores nothing and admits no peer. The operator listener accepts one instruction. The public listener reports
//! that the process is live but not ready. So all nodes of a deployment start with the same flags,
//! `holdfast cluster init` forms a cluster from them once, and no restart can bootstrap a second one.

use axum::extract::State;
use axum::extract::rejection::JsonRejection;
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use holdfast_api::server;
use holdfast_raft::transport::tls::Tls;
use holdfast_raft::types::Intent;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::sync::{mpsc, watch};

use super::authorize::Access;
use super::error_response::{ErrorResponse, retry_after};
use crate::failure::Failure;
use crate::node::public_listener::{PublicListener, not_ready, shared};
use crate::node::settings::{JOIN_ADDRESSES_MAX, host_and_port};
use crate::stop::raised;

/// The response of the public listener.
pub const NOT_READY: &str = "waiting for `holdfast cluster init` or `add`\n";

/// A node that waits.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WaitingView {
    /// The random id of its data directory, 32 hex digits.
    pub instance: String,
    pub peer_addr: String,
    pub http_addr: String,
}

/// An operator's instruction to a waiting node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "snake_case")]
pub enum Order {
    /// Bootstrap a cluster, as its only voter.
    Init,
    /// Join the cluster that responds at one of these operator addresses.
    Welcome { join: Vec<String>, intent: Intent, token: Option<String> },
}

#[derive(Clone)]
struct Waiting {
    view: WaitingView,
    /// Holds one instruction. A second one is rejected.
    orders: mpsc::Sender<Order>,
}

/// Serves both listeners until an instruction arrives. They stay open for the node that starts then.
pub async fn wait(
    public: &PublicListener,
    operator: &TcpListener,
    tls: Option<Tls>,
    access: Access,
    view: WaitingView,
) -> Result<Order, Failure> {
    let (orders, mut ordered) = mpsc::channel(1);
    let (stop, stopping) = watch::channel(false);
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("waiting to join a cluster: {error}"));
    let operator = server::serve_members(
        public.limits,
        tls,
        shared(operator).map_err(to_failure)?,
        access.guard(operator_routes(Waiting { view, orders })),
        raised(stopping.clone()),
    );
    let public = public.shared().map_err(to_failure)?.serve(not_ready(|| NOT_READY.into()), raised(stopping));
    let served = tokio::spawn(async move { tokio::join!(operator, public) });
    let order = ordered.recv().await;
    stop.send_replace(true);
    // The response is sent before the node starts.
    let _ = served.await;
    order.ok_or_else(|| Failure::cannot_start("waiting to join a cluster: the listener has ended"))
}

fn operator_routes(waiting: Waiting) -> Router {
    Router::new()
        .route("/cluster/waiting", get(|State(waiting): State<Waiting>| async move { Json(waiting.view) }))
        .route("/cluster/order", post(order))
        .fallback(|| async {
            let body = json!({ "error": "this node belongs to no cluster yet: `holdfast cluster init` or `add`", "code": "waiting" });
            (StatusCode::SERVICE_UNAVAILABLE, retry_after(StatusCode::SERVICE_UNAVAILABLE), Json(body))
        })
        .with_state(waiting)
}

/// `POST /cluster/order`: accepts the instruction.
async fn order(
    State(waiting): State<Waiting>,
    body: Result<Json<Order>, JsonRejection>,
) -> Result<Json<Value>, ErrorResponse> {
    let Json(order) = body?;
    if let Order::Welcome { join, .. } = &order {
        let bad = |failure: Failure| ErrorResponse(StatusCode::BAD_REQUEST, failure.to_string());
        if join.is_empty() || join.len() > JOIN_ADDRESSES_MAX {
            return Err(ErrorResponse(StatusCode::BAD_REQUEST, format!("join: 1 to {JOIN_ADDRESSES_MAX} addresses")));
        }
        join.iter().try_for_each(|address| host_and_port("join", address)).map_err(bad)?;
    }
    let told_already =
        |_| ErrorResponse(StatusCode::CONFLICT, "this node has already been assigned to a cluster".into());
    waiting.orders.try_send(order).map_err(told_already)?;
    Ok(Json(json!({ "accepted": true })))
}

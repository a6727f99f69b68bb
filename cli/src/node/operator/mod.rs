//! The operators' listener: joining, the cluster's status and its policy; and the requests that a joining node sends
//! there.
//!
//! It is separate from the public listener, because its callers may change the cluster. It has no accounts. So it
//! requires client certificates, or listens on loopback or on a network that the operator trusts (`--insecure`).
//!
//! It deliberately decides nothing. The leader plans or rejects changes, and promotes joined nodes to voters.

mod addresses;
mod audit;
mod authorize;
mod backup;
mod claim;
mod clock;
mod error_response;
mod events;
mod health;
mod inspect;
mod join;
mod members;
mod policy;
mod preference;
mod profile;
mod service_keys;
mod setup;
mod stall;
mod tokens;
mod version;
mod views;
mod waiting;

pub use addresses::{PeerAddress, PeerAddresses};
pub use authorize::Access;
pub use backup::backup_routes;
pub use claim::ClaimTokenView;
pub(crate) use error_response::retry_after;
pub use events::relay_routes;
pub use health::HealthView;
pub use inspect::{AuditPage, ScanView};
pub use join::request_join;
pub use members::{Asked, Drain, Draining};
pub use preference::Preferred;
pub use service_keys::service_named;
pub use setup::{Seeds, setup_routes};
pub use stall::stall_routes;
pub use tokens::{JoinTokens, TokenView};
pub use version::{Raise, Raised};
pub use views::{Join, Joined, MemberView, NewServiceKey, StatusView, member_id};
pub use waiting::{NOT_READY, Order, WaitingView, wait};

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::extract::rejection::JsonRejection;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use holdfast_ledger::entities::Operation;
use holdfast_ledger::storage::tables::Table;
use holdfast_raft::fault::StorageFault;
use holdfast_raft::node::{JoinRequest, Node, ProblemKind};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::sandbox_server;

use crate::hex::parse_hex;
use crate::node::observe::Serving;

use audit::AuditActor;
use error_response::ErrorResponse;

/// The maximum request body size on the operator listener, in bytes.
const BODY_BYTES_MAX: usize = 64 << 10;

/// Returns the routes of the operators' listener.
///
/// `serving` shows whether the public listener accepts requests. `sandbox` is the built-in payment provider, if it runs
/// in this process.
pub fn router(node: Node, serving: Serving, sandbox: Option<Arc<Sandbox>>, tokens: Arc<JoinTokens>) -> Router {
    let book = sandbox.map(sandbox_server::book);
    Router::new()
        .route("/cluster/status", get(status))
        .route("/cluster/health", get(health::show))
        .route("/cluster/spares", get(health::spares))
        .route("/cluster/reach/{id}", get(health::reach))
        .route("/cluster/join", post(join))
        .route("/cluster/addresses", post(addresses::learn))
        .route("/cluster/claim-token", post(claim::give))
        .route("/cluster/claim-token/force", post(claim::force))
        .route("/cluster/clock-step", get(clock::show).post(clock::accept))
        .route("/cluster/plan", post(members::plan))
        .route("/cluster/change", post(members::change))
        .route("/cluster/drain", post(members::drain))
        .route("/cluster/preferred", get(preference::show).post(preference::replace))
        .route("/cluster/version", get(version::show))
        .route("/cluster/raise", post(version::raise))
        .route("/cluster/policy", get(policy::get).put(policy::put))
        .route("/cluster/service-keys", post(service_keys::register))
        .route("/events/rows", get(events::rows))
        .route("/audit", post(inspect::audit))
        .route("/verify", post(inspect::scan))
        .route("/debug/rows", get(row_counts))
        .route("/debug/profile", get(profile::profile))
        .merge(version::next_routes())
        .layer(DefaultBodyLimit::max(BODY_BYTES_MAX))
        .layer(Extension(tokens.clone()))
        .layer(Extension(serving))
        .with_state(node.clone())
        .merge(tokens::routes(tokens, node))
        .merge(book.unwrap_or_default())
}

async fn status(State(node): State<Node>, Extension(serving): Extension<Serving>) -> Json<StatusView> {
    let status = StatusView::from(node.status());
    let peer_addr = Some(node.advertised_addr().to_string());
    let second_cluster = node.problems().iter().any(|problem| problem.kind == ProblemKind::SecondCluster);
    let fault = node.stats().fault.filter(StorageFault::is_of_an_entry).map(|fault| fault.to_string());
    Json(StatusView { ready: status.ready && serving.get(), peer_addr, second_cluster, fault, ..status })
}

/// Returns how many rows of each table this node has read by key and written.
async fn row_counts(State(node): State<Node>) -> Result<Json<Vec<(Table, [u64; 2])>>, members::Rejected> {
    Ok(Json(node.read_now(|state| Ok(state.store().row_counts()))?))
}

async fn join(
    State(node): State<Node>,
    by: AuditActor,
    Extension(tokens): Extension<Arc<JoinTokens>>,
    body: Result<Json<Join>, JsonRejection>,
) -> Result<Json<Joined>, ErrorResponse> {
    let Json(join) = body?;
    let instance = parse_hex(&join.instance)
        .ok_or_else(|| ErrorResponse(StatusCode::BAD_REQUEST, "instance: not 32 hex digits".into()))?;
    if !tokens.lets_in(join.token.as_deref(), instance) {
        let message = "a token of this node is needed, which no other node has used: holdfast cluster token";
        return Err(ErrorResponse(StatusCode::FORBIDDEN, message.into()));
    }
    let Join { peer_addr, http_addr, intent, versions, .. } = join;
    let request = JoinRequest { instance, peer_addr, http_addr, intent, versions };
    let known: BTreeSet<_> = node.status().members.into_iter().map(|(id, _, _)| id).collect();
    let admitted = node.admit(request).await?;
    // A node that missed the response retries, and is not added twice.
    if !known.contains(&admitted.node_id) {
        by.ended(&node, Operation::AddMember, Some(admitted.node_id), true).await;
    }
    Ok(Json(Joined { cluster_id: format!("{:032x}", admitted.cluster_id), node_id: admitted.node_id }))
}

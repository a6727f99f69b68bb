//! Health checks: whether this process is alive, whether it can serve requests, whether the shop is well, and its
//! version.

use axum::extract::{RawQuery, State};
use axum::response::{IntoResponse, Response};
use holdfast_raft::node::Node;
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::App;

#[derive(Serialize, ToSchema)]
struct Health {
    status: &'static str,
    /// The individual checks. Only with `verbose`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    checks: Vec<Check>,
}

/// One condition for serving requests.
#[derive(Serialize, ToSchema)]
#[schema(as = HealthCheck)]
struct Check {
    name: &'static str,
    ok: bool,
    /// The meaning of the check.
    about: &'static str,
}

/// `GET /livez`: checks that the process is alive. It needs no leader.
#[utoipa::path(
    get, path = "/livez", tag = "cluster",
    responses((status = 200, description = "The process is alive", body = Health))
)]
pub async fn live() -> Response {
    liveness()
}

/// Returns the response of `/livez`.
pub fn liveness() -> Response {
    axum::Json(Health { status: "ok", checks: Vec::new() }).into_response()
}

/// `GET /readyz`: checks that this node can serve requests. It can if a leader is known, writes are being committed, it
/// has caught up, its storage is healthy and it is not stopping. With `?verbose` the response lists these checks.
#[utoipa::path(
    get, path = "/readyz", tag = "cluster",
    params(("verbose" = Option<bool>, Query, description = "List the individual checks")),
    responses(
        (status = 200, description = "The node is ready", body = Health),
        (status = 503, description = "Not ready", body = Health),
    )
)]
pub async fn ready(State(app): State<App>, RawQuery(query): RawQuery) -> Response {
    // This handler runs only while the node serves.
    readiness(&app.node, true, query.as_deref())
}

/// Returns the response of `/readyz` for a node. `serves`: whether its public listener accepts requests. `query` may
/// ask for `verbose`.
pub fn readiness(node: &Node, serves: bool, query: Option<&str>) -> Response {
    let has = node.readiness();
    let verbose =
        query.unwrap_or_default().split('&').any(|part| matches!(part, "verbose" | "verbose=" | "verbose=true"));
    let checks = [
        Check { name: "running", ok: has.running, about: "this node is neither stopping nor draining" },
        Check {
            name: "storage",
            ok: has.storage,
            about: "no storage error, no hung disk, no rollback, no broken invariant",
        },
        Check { name: "leader", ok: has.leader, about: "a leader was heard from recently" },
        Check {
            name: "member",
            ok: has.member,
            about: "this node was not removed, and has not begun a second cluster at a member's address",
        },
        Check { name: "commits", ok: has.commits, about: "a quorum follows the leader, and no entry is stuck" },
        Check { name: "caught_up", ok: has.caught_up, about: "a linearizable read has completed at this node lately" },
        Check {
            name: "serving",
            ok: serves,
            about: "the cluster knows this node's key, and its public listener serves",
        },
    ];
    let checks = if verbose { Vec::from(checks) } else { Vec::new() };
    match has.is_ready() && serves {
        true => axum::Json(Health { status: "ready", checks }).into_response(),
        false => (StatusCode::SERVICE_UNAVAILABLE, axum::Json(Health { status: "not ready", checks })).into_response(),
    }
}

/// `GET /healthz`: checks that the shop has no problem, and reveals no details. It is for an uptime monitor. A load
/// balancer must not use it, because a shop with a problem may still sell.
#[utoipa::path(
    get, path = "/healthz", tag = "cluster",
    responses(
        (status = 200, description = "All is well", body = Health),
        (status = 503, description = "Something is wrong, and `/operator` says what", body = Health),
    )
)]
pub async fn well(State(app): State<App>) -> Response {
    let (code, status) = match app.monitor.has_problems() {
        true => (StatusCode::SERVICE_UNAVAILABLE, "not well"),
        false => (StatusCode::OK, "ok"),
    };
    (code, [(http::header::CACHE_CONTROL, "no-store")], axum::Json(Health { status, checks: Vec::new() }))
        .into_response()
}

#[derive(Serialize, ToSchema)]
struct Version {
    name: &'static str,
    version: &'static str,
}

/// `GET /version`: returns the name and the versions of this build.
#[utoipa::path(
    get, path = "/version", tag = "cluster",
    responses((status = 200, description = "The versions", body = Version))
)]
pub async fn version() -> Response {
    axum::Json(Version { name: "holdfast", version: env!("CARGO_PKG_VERSION") }).into_response()
}

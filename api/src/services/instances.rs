//! The endpoint at which the instances of the payments service learn how many of them are alive.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Service;
use holdfast_raft::roster::Heartbeat;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::precondition;
use crate::extract::roles::ServiceCaller;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

const TTL_MS_MAX: u32 = 60_000;

/// An instance's report that it is alive.
#[derive(Deserialize, ToSchema)]
#[schema(as = InstanceHeartbeat)]
#[serde(rename_all = "camelCase")]
struct HeartbeatBody {
    /// A number that the instance has chosen at random.
    id: u32,
    /// How long it counts as alive, in milliseconds: at most a minute, and 0 when it stops.
    ttl_ms: u32,
    /// Whether it could take all payments, or leave them all to another instance.
    #[serde(default)]
    can_stand_by: bool,
}

/// An instance's position. `rank` and `count` are absent while the leader does not know all instances yet.
#[derive(Serialize, ToSchema)]
#[schema(as = InstancePosition)]
struct PositionView {
    /// From 0, and below `count`.
    #[serde(skip_serializing_if = "Option::is_none")]
    rank: Option<u32>,
    /// The instances that are alive.
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<u32>,
    /// All instances can stand by, so the first one takes all payments.
    #[serde(rename = "hasStandbys")]
    has_standbys: bool,
}

/// `POST /api/services/instances`: reports that an instance of the payments service is alive, and returns its position
/// among all of them.
#[utoipa::path(
    post, path = "/api/services/instances", tag = "services", security(("service" = [])), request_body = HeartbeatBody,
    responses((status = 200, description = "The instance's position", body = PositionView))
)]
pub async fn attend(
    State(app): State<App>,
    caller: ServiceCaller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    precondition::check_untagged(&headers)?;
    let HeartbeatBody { id, ttl_ms, can_stand_by } = body.parse()?;
    if ttl_ms > TTL_MS_MAX {
        return Err(ApiError::bad_field("ttlMs", "invalid", "ttlMs must be at most 60000"));
    }
    let attendance = app.node.attend(Heartbeat { id: id.into(), ttl_ms }, can_stand_by).await?;
    let (position, has_standbys) = (attendance.map(|it| it.position), attendance.is_some_and(|it| it.has_standbys));
    let view = PositionView { rank: position.map(|it| it.rank), count: position.map(|it| it.count), has_standbys };
    Ok(json(StatusCode::OK, &view, app.node.status().applied_index))
}

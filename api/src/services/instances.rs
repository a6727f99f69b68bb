//! The endpoint at which the instances of the payments service learn how many of them are alive.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::payments::deployment::{InstanceHeartbeat, InstancePosition};
use holdfast_ledger::command::Service;
use holdfast_raft::roster::Heartbeat;
use http::{HeaderMap, StatusCode};

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::precondition;
use crate::extract::roles::ServiceCaller;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

const TTL_MS_MAX: u32 = 60_000;

/// `POST /api/services/instances`: reports that an instance of the payments service is alive, and returns its position
/// among all of them.
#[utoipa::path(
    post, path = "/api/services/instances", tag = "services", security(("service" = [])), request_body = InstanceHeartbeat,
    responses((status = 200, description = "The instance's position", body = InstancePosition))
)]
pub async fn attend(
    State(app): State<App>,
    caller: ServiceCaller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    precondition::check_untagged(&headers)?;
    let InstanceHeartbeat { id, ttl_ms, can_stand_by } = body.parse()?;
    if ttl_ms > TTL_MS_MAX {
        return Err(ApiError::bad_field("ttlMs", "invalid", "ttlMs must be at most 60000"));
    }
    let attendance = app.node.attend(Heartbeat { id: id.into(), ttl_ms }, can_stand_by).await?;
    let (position, has_standbys) = (attendance.map(|it| it.position), attendance.is_some_and(|it| it.has_standbys));
    let view = InstancePosition { rank: position.map(|it| it.rank), count: position.map(|it| it.count), has_standbys };
    Ok(json(StatusCode::OK, &view, app.node.status().applied_index))
}

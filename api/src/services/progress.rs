//! Lets the notifications service record and read how far its consumers are done.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::entities::{ConsumerId, Progress};
use holdfast_ledger::query;
use holdfast_model::services::ProgressView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::precondition;
use crate::extract::roles::ServiceCaller;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

#[derive(Deserialize, ToSchema)]
struct ProgressReport {
    lineage: u16,
    #[schema(value_type = Vec<Vec<serde_json::Value>>)]
    consumers: Vec<(ConsumerId, Progress)>,
}

/// `GET /api/services/progress`: returns the events whose emails and webhooks are done.
#[utoipa::path(
    get, path = "/api/services/progress", tag = "services", security(("service" = [])),
    responses((status = 200, description = "Each consumer with its progress", body = ProgressView))
)]
pub async fn read_progress(State(app): State<App>, caller: ServiceCaller) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let read = |state: &Ledger| Ok((state.meta().lineage, query::progress(state)?, query::earlier_progress(state)?));
    let seen = app.read(Consistency::Linearizable, read).await?;
    let (lineage, consumers, earlier) = seen.value;
    let cluster = format!("{:032x}", app.node.status().cluster_id);
    Ok(json(StatusCode::OK, &ProgressView { cluster, lineage, consumers, earlier: Some(earlier) }, seen.index))
}

/// `POST /api/services/progress`: adds to those events.
#[utoipa::path(
    post, path = "/api/services/progress", tag = "services", security(("service" = [])),
    request_body = ProgressReport,
    responses((status = 200, description = "The progress is recorded"))
)]
pub async fn record_progress(
    State(app): State<App>,
    caller: ServiceCaller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    precondition::check_untagged(&headers)?;
    let ProgressReport { lineage, consumers } = body.parse()?;
    let command = Command::RecordProgress { lineage, reports: consumers, tagged: Default::default() };
    let done = app.propose(Actor::Service(Service::Notifications), None, command).await??;
    Ok(json(StatusCode::OK, &serde_json::Map::new(), done.index))
}

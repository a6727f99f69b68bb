//! Lets the notifications service tell whether a restore has undone an event.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Service;
use holdfast_ledger::query;
use holdfast_model::services::EventLineage;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::App;
use crate::extract::QueryOf;
use crate::extract::roles::ServiceCaller;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct EventQuery {
    /// The number of an event. Default: 1.
    seq: Option<u64>,
}

/// `GET /api/services/event-lineage`: returns the lineage of the first stored event from a number on. An event with
/// that number and lineage has survived all restores.
#[utoipa::path(
    get, path = "/api/services/event-lineage", tag = "services", security(("service" = [])), params(EventQuery),
    responses((status = 200, description = "The lineage", body = EventLineage))
)]
pub async fn event_lineage(
    State(app): State<App>,
    caller: ServiceCaller,
    QueryOf(event): QueryOf<EventQuery>,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let after_seq = event.seq.unwrap_or(1).saturating_sub(1);
    let seen = app.read(Consistency::Linearizable, |state| query::events(state, after_seq, 1)).await?;
    let lineage = seen.value.events.first().map(|event| event.lineage);
    Ok(json(StatusCode::OK, &EventLineage { lineage }, seen.index))
}

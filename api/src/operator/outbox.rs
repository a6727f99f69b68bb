//! The outbox: the events that wait to be published.

use axum::extract::State;
use axum::response::Response;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::App;
use crate::extract::roles::OperatorReader;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

/// The state of the outbox.
#[derive(Serialize, ToSchema)]
#[schema(as = Outbox)]
#[serde(rename_all = "camelCase")]
struct OutboxView {
    /// The number of the last event.
    last_event: u64,
    /// The stream has every event up to this one.
    acknowledged: u64,
    /// The number of events that are not published yet.
    waiting: u64,
    /// The oldest retained event.
    first_kept: u64,
    /// The number of waiting events that raises an alert.
    soft_max: u64,
    /// The number of waiting events at which new locks are rejected.
    hard_max: u64,
}

/// `GET /api/operator/outbox`: returns the number of events that wait to be published.
#[utoipa::path(
    get, path = "/api/operator/outbox", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The outbox", body = OutboxView))
)]
pub async fn show(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    let seen = app.read(Consistency::Stale, |state| Ok(state.meta().clone())).await?;
    let meta = seen.value;
    let view = OutboxView {
        last_event: meta.event_seq,
        acknowledged: meta.outbox_acked,
        waiting: meta.event_seq.saturating_sub(meta.outbox_acked),
        first_kept: meta.outbox_first,
        soft_max: meta.policy.outbox_events_soft_max,
        hard_max: meta.policy.outbox_events_hard_max,
    };
    Ok(json(StatusCode::OK, &view, seen.index))
}

//! The outbox: the events that wait to be published.

use axum::extract::State;
use axum::response::Response;
use holdfast_raft::node::Consistency;
use http::StatusCode;

use crate::app::App;
use crate::cluster_views::events::OutboxView;
use crate::extract::roles::OperatorReader;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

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

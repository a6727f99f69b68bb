//! The rows of the outbox, for a comparison with the stream, and the progress of the relay.

use axum::extract::{Query, State};
use axum::http::StatusCode;
use axum::routing::get;
use axum::{Json, Router};
use holdfast_raft::node::Node;
use holdfast_relay::check::{OutboxRows, RowPage, Rows};
use holdfast_relay::outbox::NodeOutbox;
use holdfast_relay::publisher::{Status, StatusWatch};
use serde::Deserialize;

use super::error_response::ErrorResponse;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RowsQuery {
    after: u64,
}

/// `GET /events/rows?after=N`: returns the rows after a number that this node has applied.
pub async fn rows(State(node): State<Node>, Query(query): Query<RowsQuery>) -> Result<Json<RowPage>, ErrorResponse> {
    let page = OutboxRows(&NodeOutbox::new(node)).page(query.after).await;
    page.map(Json).map_err(|error| ErrorResponse(StatusCode::SERVICE_UNAVAILABLE, error))
}

/// Returns the route for the relay; `watch` is `None` if this node has no broker.
pub fn relay_routes(watch: Option<StatusWatch>) -> Router {
    Router::new().route("/events/relay", get(relay)).with_state(watch)
}

/// `GET /events/relay`: returns the relay's state, or `null` if this node has no broker.
async fn relay(State(watch): State<Option<StatusWatch>>) -> Json<Option<Status>> {
    Json(watch.map(|watch| watch.status()))
}

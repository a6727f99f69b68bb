//! The step of its clock that a lone node does not follow by itself.

use axum::Json;
use axum::extract::State;
use axum::extract::rejection::JsonRejection;
use holdfast_raft::node::{ClockStep, Node};

use super::members::Rejected;

/// `GET /cluster/clock-step`: returns both times, or `null` if no step is held.
pub async fn show(State(node): State<Node>) -> Json<Option<ClockStep>> {
    Json(node.held_clock_step())
}

/// `POST /cluster/clock-step`: accepts the step that `GET` has returned.
pub async fn accept(
    State(node): State<Node>,
    body: Result<Json<ClockStep>, JsonRejection>,
) -> Result<Json<ClockStep>, Rejected> {
    let Json(step) = body?;
    match node.accept_clock_step(step).await {
        true => Ok(Json(step)),
        false => Err(Rejected::for_good("the clock has changed again, or its step was already accepted")),
    }
}

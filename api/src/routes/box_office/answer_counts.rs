//! The counts of a show's choices and ticks.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_ledger::query::{self, AnswerCount};
use holdfast_model::questions::AnswerCountView;
use holdfast_raft::node::Consistency;
use http::StatusCode;

use super::view::{check_indexed, permitted};
use crate::app::App;
use crate::extract::PathText;
use crate::extract::session::Caller;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// `GET /api/shows/:id/answer-counts`: returns how often each option was chosen, and each box ticked, among a show's
/// valid tickets and add-ons. An answer that nobody has given is left out. For the show's staff.
#[utoipa::path(
    get, path = "/api/shows/{id}/answer-counts", tag = "box office", security(("session" = [])),
    responses((status = 200, description = "The counts", body = Vec<AnswerCountView>))
)]
pub async fn answer_counts(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
) -> Result<Response, ApiError> {
    let show = path_id(&id, "id")?;
    permitted(&app, &caller, show, Permission::FindOrders).await?;
    check_indexed(&app).await?;
    let seen = app.read(Consistency::Stale, |state| query::answer_counts(state, show)).await?;
    let view = |AnswerCount { question, value, count }| AnswerCountView { question_id: question, value, count };
    Ok(json(StatusCode::OK, &Vec::from_iter(seen.value.into_iter().map(view)), seen.index))
}

//! A user's email preferences.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::query;
use holdfast_model::users::ChoicesView;
use http::{HeaderMap, StatusCode};

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Fresh, ReadQuery, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::Members;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::IdempotencyParam;

impl Members for ChoicesView {}

/// `GET /api/users/me/emails`: returns the caller's email preferences.
#[utoipa::path(
    get, path = "/api/users/me/emails", tag = "users", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The preferences", body = ChoicesView))
)]
pub async fn show(State(app): State<App>, caller: Caller, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    let seen = app.read(freshness, |state| query::summary_choice(state, caller.signed_in.user)).await?;
    Ok(json(StatusCode::OK, &ChoicesView { daily_sales_summary: seen.value.is_some() }, seen.index))
}

/// `PUT /api/users/me/emails`: sets the caller's email preferences. Turning off the daily summary sends the pending one
/// immediately.
#[utoipa::path(
    put, path = "/api/users/me/emails", tag = "users", security(("session" = [])), params(IdempotencyParam),
    request_body = ChoicesView, responses((status = 200, description = "The preferences", body = ChoicesView))
)]
pub async fn choose(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let choices: ChoicesView = body.parse_known()?;
    let command = Command::SetSalesSummary { daily: choices.daily_sales_summary };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(json(StatusCode::OK, &choices, done.decided_at), done.replayed))
}

//! Creates, changes and deletes seasons.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::id::SeasonId;
use holdfast_ledger::outcome::Reply;
use holdfast_model::seasons::SeasonView;
use http::{HeaderMap, StatusCode};

use super::body::SeasonBody;
use super::view::{read_view, respond};
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::precondition::{check_untagged, if_match};
use crate::extract::session::Caller;
use crate::extract::{PathText, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{located, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, IfMatchParam};

async fn put(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    id: Option<SeasonId>,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (new, version) = (body.parse_known::<SeasonBody>()?.read()?, if_match(headers)?);
    let command = Command::PutSeason { season: id, version, new, tagged: Default::default() };
    let done = idempotency::once(app, caller, headers, command).await??;
    let Reply::Season { season, .. } = done.reply else { unreachable!("a change replies with its season") };
    let seen = app.read_own(done.index, |state| read_view(app, state, season, (Some(caller), None))).await?;
    let response = match id {
        Some(_) => respond(StatusCode::OK, seen, None)?,
        None => located(respond(StatusCode::CREATED, seen, None)?, &format!("/api/seasons/{season}")),
    };
    Ok(marked(response, done.replayed))
}

/// `POST /api/seasons`: creates a season. It is on sale once all its coming dates are published, even before their own
/// sales start. For staff who may change shows.
#[utoipa::path(
    post, path = "/api/seasons", tag = "seasons", security(("session" = [])), params(IdempotencyParam),
    request_body = SeasonBody,
    responses((
        status = 201, description = "The season", body = SeasonView,
        headers(("Location" = String, description = "The season")),
    ))
)]
pub async fn create_season(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    check_untagged(&headers)?;
    put(&app, &caller, &headers, None, body).await
}

/// `PUT /api/seasons/:id`: replaces the whole season. Sold seats keep their prices. The dates are fixed while an order
/// is live or paid.
#[utoipa::path(
    put, path = "/api/seasons/{id}", tag = "seasons", security(("session" = [])), params(IdempotencyParam, IfMatchParam),
    request_body = SeasonBody,
    responses((status = 200, description = "The season", body = SeasonView))
)]
pub async fn change_season(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    put(&app, &caller, &headers, Some(path_id(&id, "id")?), body).await
}

/// `DELETE /api/seasons/:id`: deletes a season that has no live or paid order. Its dates stay.
#[utoipa::path(
    delete, path = "/api/seasons/{id}", tag = "seasons", security(("session" = [])),
    params(IdempotencyParam, IfMatchParam),
    responses((status = 204, description = "The season is deleted"))
)]
pub async fn delete_season(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (season, version) = (path_id(&id, "id")?, if_match(&headers)?);
    let command = Command::DeleteSeason { season, version, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}

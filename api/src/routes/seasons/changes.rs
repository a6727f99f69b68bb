//! Creates, changes and deletes seasons.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Permission;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::storage::codec;
use holdfast_model::seasons::SeasonView;
use http::{HeaderMap, StatusCode};

use super::access::permitted;
use super::body::SeasonBody;
use super::submission::Submission;
use super::view::{read_view, respond};
use crate::app::{App, Done};
use crate::extract::body::JsonBody;
use crate::extract::precondition::{check_untagged, if_match};
use crate::extract::session::Caller;
use crate::extract::{PathText, idempotency};
use crate::routes::shows::revised;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{located, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, IfMatchParam};

async fn saved(app: &App, caller: &Caller, status: StatusCode, done: &Done) -> Result<Response, ApiError> {
    let Reply::Season { season, .. } = done.reply else { unreachable!("a change replies with its season") };
    let seen = app.read_own(done.index, |state| read_view(app, state, season, (Some(caller), None))).await?;
    let response = marked(respond(status, seen, None)?, done.replayed);
    Ok(if status == StatusCode::CREATED { located(response, &format!("/api/seasons/{season}")) } else { response })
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
    let new = body.parse_known::<SeasonBody>()?.read(None)?;
    let command = Command::PutSeason { season: None, version: None, new, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    saved(&app, &caller, StatusCode::CREATED, &done).await
}

/// `PUT /api/seasons/:id`: changes a season. Sold seats keep their prices. The dates are fixed while an order is live
/// or paid.
#[utoipa::path(
    put, path = "/api/seasons/{id}", tag = "seasons", security(("session" = [])), params(IdempotencyParam, IfMatchParam),
    request_body = SeasonBody,
    responses((status = 200, description = "The season", body = SeasonView))
)]
pub async fn change_season(caller: Caller, request: Submission) -> Result<Response, ApiError> {
    let Submission { app, id, headers, body, .. } = request;
    let (id, expected, sent) = (path_id(&id, "id")?, if_match(&headers)?, body.parse_known::<SeasonBody>()?);
    let old = permitted(&app, &caller, id, Permission::Shows).await?.season;
    let (new, version) = (sent.read(Some(&old))?, expected.or(Some(old.version)));
    let command = Command::PutSeason { season: Some(id), version, new, tagged: Default::default() };
    let request = idempotency::request_with_body(&headers, &body, |body| codec::encode(&(id, expected, body)).to_vec());
    let done = revised(idempotency::once_for(&app, &caller, &headers, &request, command).await?, expected)?;
    saved(&app, &caller, StatusCode::OK, &done).await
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

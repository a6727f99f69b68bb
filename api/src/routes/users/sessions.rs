//! A user's sessions: listing them, and ending them from elsewhere.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::SignedIn;
use holdfast_ledger::id::SessionId;
use holdfast_ledger::query;
use holdfast_model::users::SessionView;
use holdfast_raft::node::{Consistency, Unavailable};
use http::{HeaderMap, StatusCode, header};

use crate::app::App;
use crate::extract::session::{self, Caller};
use crate::extract::{PathText, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::IfMatchParam;

/// `GET /api/users/me/sessions`: returns the caller's sessions, newest first. The policy bounds their number, so the
/// list is not paginated.
#[utoipa::path(
    get, path = "/api/users/me/sessions", tag = "users", security(("session" = [])),
    responses((status = 200, description = "The sessions", body = Vec<SessionView>))
)]
pub async fn list(State(app): State<App>, caller: Caller) -> Result<Response, ApiError> {
    let user = caller.signed_in.user;
    let seen = app.read(Consistency::Linearizable, |state| query::sessions_of_user(state, user)).await?;
    let views = seen.value.into_iter().rev().map(|(id, session)| SessionView {
        id,
        created_at: rfc3339(session.created_ms),
        refreshed_at: rfc3339(session.refreshed_ms),
        expires_at: rfc3339(session.expires_ms),
        device: session.agent,
        current: id == caller.signed_in.session,
    });
    Ok(json(StatusCode::OK, &views.collect::<Vec<_>>(), seen.index))
}

/// `DELETE /api/users/me/sessions/:id`: ends one of the caller's sessions. Also returns 204 if it has already ended.
#[utoipa::path(
    delete, path = "/api/users/me/sessions/{id}", tag = "users", security(("session" = [])), params(IfMatchParam),
    responses((status = 204, description = "The session has ended"))
)]
pub async fn revoke(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let session: SessionId = path_id(&id, "id")?;
    precondition::propose(&app, &caller, &headers, Command::SignOut { session }).await??;
    if session == caller.signed_in.session {
        return Ok((StatusCode::NO_CONTENT, [(header::SET_COOKIE, session::cookie_cleared(&app))]).into_response());
    }
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// `DELETE /api/users/me/sessions`: ends all sessions of the caller, including the current one.
#[utoipa::path(
    delete, path = "/api/users/me/sessions", tag = "users", security(("session" = [])), params(IfMatchParam),
    responses((status = 204, description = "All sessions have ended"))
)]
pub async fn revoke_all(State(app): State<App>, caller: Caller, headers: HeaderMap) -> Result<Response, ApiError> {
    let SignedIn { user, session: present, .. } = caller.signed_in;
    precondition::check(&app, &caller, &headers, None, &Command::SignOut { session: present }).await?;
    let sessions = app.read(Consistency::Linearizable, |state| query::sessions_of_user(state, user)).await?.value;
    // The caller's own session ends last, because it authorises ending the others.
    let (own, others): (Vec<_>, Vec<_>) = sessions.into_iter().map(|(id, _)| id).partition(|id| *id == present);
    let mut has_begun = false;
    for session in others.into_iter().chain(own) {
        let ended = app.propose(caller.actor(), None, Command::SignOut { session }).await;
        // Other errors say that nothing was done, which is wrong once a session has ended.
        ended.map_err(|error| if has_begun { Unavailable::Unknown.into() } else { error })??;
        has_begun = true;
    }
    Ok((StatusCode::NO_CONTENT, [(header::SET_COOKIE, session::cookie_cleared(&app))]).into_response())
}

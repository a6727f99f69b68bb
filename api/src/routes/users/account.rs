//! The caller's account: reading it, changing its email address or password, and deleting it.
//!
//! Each change that could be used to take over the account requires the password again. A guest has none.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Personal, User};
use holdfast_ledger::id::UserId;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::users::AccountView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Serialize;
use utoipa::ToSchema;

use super::credentials::{
    check_older_forms, check_password, email_refused, is_password, new_email, new_password, present_password,
    session_of, with_session, wrong_password,
};
use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::session::{self, Caller};
use crate::extract::{Limited, address_quota, idempotency, precondition};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{FieldErrors, request};
use crate::wire::headers::{Tag, json, marked};
use crate::wire::shapes::{IdempotencyParam, IfMatchParam, IfNoneMatchParam};

/// The request that the ledger stores with the idempotency key of a changed password.
const CHANGE_PASSWORD: &[u8] = b"change password";

/// Returns the names of an account's roles. Everybody may buy.
pub(super) fn role_names(user: &User) -> Vec<&'static str> {
    let roles = [
        (true, "buyer"),
        (user.roles.seller, "seller"),
        (user.roles.operator_read, "operator-read"),
        (user.roles.operator_admin, "operator-admin"),
    ];
    roles.into_iter().filter_map(|(has, name)| has.then_some(name)).collect()
}

/// Responds with the caller's account. Returns 401 if it was erased after the request was authenticated.
pub(super) fn account_response(id: UserId, seen: &Reading<Option<(User, Personal)>>) -> Result<Response, ApiError> {
    let (user, personal) = seen.value.as_ref().ok_or_else(ApiError::not_signed_in)?;
    let view = AccountView {
        id,
        email: Cow::from(&personal.email),
        verified: user.verified,
        roles: role_names(user).into_iter().map(Into::into).collect(),
        created_at: rfc3339(user.created_ms),
        version: user.version,
    };
    let mut response = json(StatusCode::OK, &view, seen.index);
    response.headers_mut().insert(header::ETAG, Tag::of(user.version).value());
    Ok(response)
}

/// Returns an account with its personal data; `None` once that is erased.
pub(super) fn account_of(state: &Ledger, id: UserId) -> Result<Option<(User, Personal)>, StoreError> {
    Ok(query::user(state, id)?.zip(query::personal(state, id)?))
}

/// Returns the caller as a guest; `None` for an account.
async fn guest_of(app: &App, caller: &Caller) -> Result<Option<User>, ApiError> {
    let user = app.read(Consistency::Linearizable, |state| query::user(state, caller.signed_in.user)).await?.value;
    Ok(user.filter(|user| user.guest.is_some()))
}

/// `GET /api/users/me`: returns the caller's account.
#[utoipa::path(
    get, path = "/api/users/me", tag = "users", security(("session" = [])), params(IfNoneMatchParam),
    responses(
        (status = 200, description = "The account", body = AccountView),
        (status = 304, description = "Not modified"),
    )
)]
pub async fn show(State(app): State<App>, caller: Caller, headers: HeaderMap) -> Result<Response, ApiError> {
    let id = caller.signed_in.user;
    let seen = app.read(Consistency::Linearizable, |state| account_of(state, id)).await?;
    let tag = seen.value.as_ref().map(|(user, _)| Tag::of(user.version));
    let known = tag.and_then(|tag| tag.not_modified(&headers, seen.index));
    known.map_or_else(|| account_response(id, &seen), Ok)
}

request! {
    pub(super) struct EmailChange<'a> {
        /// The new email address.
        email: Required<String>,
        /// The current password. A guest omits it.
        password: Option<String>,
    }
}

/// `PUT /api/users/me/email`: changes the email address. The new one must be verified. A guest's tickets are sent
/// to it with new codes, and the old address loses its access. A guest with tickets may do this five times a day.
#[utoipa::path(
    put, path = "/api/users/me/email", tag = "users", security(("session" = [])), params(IfMatchParam),
    request_body = EmailChange,
    responses((status = 200, description = "The updated account", body = AccountView))
)]
pub async fn change_email(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<EmailChange, AccountView>();
    let is_guest = guest_of(&app, &caller).await?.is_some();
    let (email, password) = {
        let change: EmailChange = body.parse_known()?;
        let mut errors = FieldErrors::default();
        let email = new_email(change.email, &mut errors);
        let password = if is_guest { None } else { present_password(change.password, &mut errors) };
        (errors.settle(email)?, password)
    };
    address_quota::take_email(&app, limited).await?;
    let command = match is_guest {
        true => Command::SetGuestEmail { email: email.clone() },
        false => Command::ChangeEmail { email: email.clone() },
    };
    precondition::check(&app, &caller, &headers, None, &command).await?;
    if let Some(password) = password {
        check_password(&app, &caller, password).await?;
        check_older_forms(&app, &email).await?;
    }
    let done = app.propose(caller.actor(), None, command).await?.map_err(email_refused)?;
    let id = caller.signed_in.user;
    account_response(id, &app.read_own(done.index, |state| account_of(state, id)).await?)
}

request! {
    #[serde(rename_all = "camelCase")]
    pub(super) struct PasswordChange<'a> {
        /// The current password.
        password: Required<String>,
        new_password: Required<String>,
    }
}

/// `PUT /api/users/me/password`: changes the password. All other sessions end, and this one continues under a fresh
/// token. If the response is lost, retry with the same `Idempotency-Key` and the old token.
#[utoipa::path(
    put, path = "/api/users/me/password", tag = "users", security(("session" = [])), params(IdempotencyParam),
    request_body = PasswordChange,
    responses((status = 200, description = "The password is changed"))
)]
pub async fn change_password(
    State(app): State<App>,
    caller: Result<Caller, ApiError>,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    // The stored hash of the request must not depend on the password. A retry is compared with the new password itself.
    let key = idempotency::key(&headers, CHANGE_PASSWORD)?;
    let (caller, is_superseded) = match caller {
        Ok(caller) => (caller, false),
        Err(error) => (superseded(&app, &headers, key.is_some(), error).await?, true),
    };
    let (password, chosen) = {
        let change: PasswordChange = body.parse_known()?;
        let mut errors = FieldErrors::default();
        let password = present_password(change.password, &mut errors);
        let chosen = new_password(change.new_password, "newPassword", &mut errors);
        errors.settle(password.zip(chosen))?
    };
    if !is_password(&app, &caller, password).await? {
        let is_repeat = key.is_some() && is_password(&app, &caller, chosen.clone()).await?;
        if !is_repeat {
            return Err(if is_superseded { ApiError::not_signed_in() } else { wrong_password() });
        }
    }
    super::operator_passwords::check_new(&app, caller.signed_in.user, &chosen, "newPassword").await?;
    let command = Command::ChangePassword { password_hash: app.passwords.hash(chosen.clone()).await?.into() };
    precondition::check(&app, &caller, &headers, key.as_ref(), &command).await?;
    let done = app.propose(caller.actor(), key, command).await??;
    if done.replayed {
        // An earlier request has changed the password, so no error may say that nothing was done.
        let unseen = |error: ApiError| match error.status() {
            StatusCode::SERVICE_UNAVAILABLE => ApiError::done_unseen(done.index),
            _ => error,
        };
        if !is_password(&app, &caller, chosen).await.map_err(unseen)? {
            return Err(refused(&Refusal::IdempotencyKeyReused, 0).log_index(done.decided_at));
        }
    }
    let session = session_of(&done);
    let response = if caller.by_cookie {
        with_session(&app, json(StatusCode::OK, &serde_json::Map::new(), done.decided_at), session)
    } else {
        json(StatusCode::OK, &FreshToken { token: session::token(&app, session) }, done.decided_at)
    };
    Ok(marked(response, done.replayed))
}

/// The response to a client that sends its token as `Authorization: Bearer`.
#[derive(Serialize, ToSchema)]
pub(super) struct FreshToken {
    token: String,
}

/// Returns the caller of a retry whose session epoch was replaced. Requires an idempotency key; returns `error`
/// otherwise.
async fn superseded(app: &App, headers: &HeaderMap, has_key: bool, error: ApiError) -> Result<Caller, ApiError> {
    if !has_key || error.status() != StatusCode::UNAUTHORIZED {
        return Err(error);
    }
    session::superseded(app, headers).await?.ok_or(error)
}

request! {
    pub(super) struct Erasure<'a> {
        /// The current password. A guest omits it, and needs the session that the link of "Find my tickets" has opened.
        password: Option<String>,
    }
}

/// `DELETE /api/users/me`: erases the account. Its email address and password are deleted, and its live orders are
/// cancelled. Purchases and sales remain, under an anonymous id.
#[utoipa::path(
    delete, path = "/api/users/me", tag = "users", security(("session" = [])), params(IfMatchParam),
    request_body = Erasure,
    responses((status = 204, description = "The account is erased"))
)]
pub async fn erase(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let guest = guest_of(&app, &caller).await?;
    let password = {
        let erasure: Erasure = body.parse_known()?;
        let mut errors = FieldErrors::default();
        let password = if guest.is_some() { None } else { present_password(erasure.password, &mut errors) };
        errors.settle(Some(password))?
    };
    let command = Command::EraseUser { user: caller.signed_in.user };
    precondition::check(&app, &caller, &headers, None, &command).await?;
    match password {
        Some(password) => check_password(&app, &caller, password).await?,
        None if guest.is_some_and(|guest| guest.has_proved(caller.signed_in.session)) => {}
        None => return Err(refused(&Refusal::EmailNotProven, 0)),
    }
    app.propose(caller.actor(), None, command).await??;
    let cookie = [(header::SET_COOKIE, session::cookie_cleared(&app))];
    Ok((StatusCode::NO_CONTENT, cookie).into_response())
}

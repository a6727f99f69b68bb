//! Signing up, in and out, and refreshing a token.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_ledger::command::Command;
use holdfast_ledger::id::UserId;
use holdfast_ledger::outcome::{Field, Refusal};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::agent;
use super::credentials::{
    BAD_EMAIL, account_at, check_older_forms, known_email, new_email, new_password, present_password, session_of,
    with_session,
};
use super::guesses::{AttemptOwner, known_browser_cookie};
use super::retry::start_session;
use crate::app::{App, Done, RefusedCommand};
use crate::extract::body::JsonBody;
use crate::extract::precondition;
use crate::extract::session::{self, Identity};
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, Raw};
use crate::wire::headers::json;
use crate::wire::shapes::{EntityId, IfMatchParam, Problem};

// Forms send additional members, such as `confirmPassword`. None changes the meaning of the request, so they are
// ignored.
#[derive(Deserialize, ToSchema)]
#[schema(example = json!({"email": "anna@example.com", "password": "a long sentence"}))]
pub(super) struct Credentials<'a> {
    #[serde(borrow)]
    #[schema(value_type = String)]
    email: Raw<'a>,
    #[schema(value_type = String)]
    password: Raw<'a>,
    /// `true`: the token is in the response's body, and no cookie is set. For API clients, and for cross-site scripts,
    /// since some browsers block third-party cookies.
    #[serde(default, rename = "withToken")]
    with_token: bool,
}

#[derive(Serialize, ToSchema)]
#[schema(as = Account)]
pub(super) struct UserView<'a> {
    email: &'a str,
    #[schema(value_type = EntityId)]
    id: UserId,
    /// The token for `Authorization: Bearer`. Only if the request had `withToken`.
    #[serde(skip_serializing_if = "Option::is_none")]
    token: Option<String>,
}

/// Returns the response to a sign-up or sign-in. The session's token goes into the body or into a cookie.
pub(super) fn signed_in(
    app: &App,
    headers: &HeaderMap,
    status: StatusCode,
    email: &str,
    done: &Done,
    with_token: bool,
) -> Response {
    let session = session_of(done);
    let token = with_token.then(|| session::token(app, session));
    let response = json(status, &UserView { email, id: session.user, token }, done.decided_at);
    if with_token {
        return response;
    }
    let mut response = with_session(app, response, session);
    // A new guest must not replace the cookie of the browser's account.
    if !email.is_empty()
        && let Some(cookie) = known_browser_cookie(app, headers, session.user)
    {
        response.headers_mut().append(header::SET_COOKIE, cookie);
    }
    response
}

/// `POST /api/users/signup`: creates an account and its first session.
#[utoipa::path(
    post, path = "/api/users/signup", tag = "users", params(IfMatchParam), request_body = Credentials,
    responses((status = 201, description = "Created", body = UserView))
)]
pub async fn sign_up(State(app): State<App>, headers: HeaderMap, body: JsonBody) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let (email, password, with_token) = {
        let credentials: Credentials = body.parse()?;
        let mut errors = FieldErrors::default();
        let email = new_email(credentials.email, &mut errors);
        let password = new_password(credentials.password, "password", &mut errors);
        let (email, password) = errors.settle(email.zip(password))?;
        (email, password, credentials.with_token)
    };
    check_older_forms(&app, &email).await?;
    let password_hash = app.passwords.hash(password).await?.into();
    let command = Command::SignUp { email: email.clone(), password_hash, agent: agent::label(&headers) };
    match start_session(&app, &headers, command).await? {
        Ok(done) => Ok(signed_in(&app, &headers, StatusCode::CREATED, &email, &done, with_token)),
        Err(RefusedCommand { refusal: Refusal::Invalid { field: Field::Email }, .. }) => {
            Err(ApiError::bad_field("email", "invalid", BAD_EMAIL))
        }
        Err(rejected) => Err(rejected.into()),
    }
}

/// `POST /api/users/signin`: signs in. An unknown address and a wrong password get the same response, after the same
/// time.
#[utoipa::path(
    post, path = "/api/users/signin", tag = "users", params(IfMatchParam), request_body = Credentials,
    responses(
        (status = 200, description = "The caller is signed in", body = UserView),
        (status = 403, description = "The account is banned", body = Problem),
    )
)]
pub async fn sign_in(State(app): State<App>, headers: HeaderMap, body: JsonBody) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let (forms, password, with_token) = {
        let credentials: Credentials = body.parse()?;
        let mut errors = FieldErrors::default();
        let forms = known_email(credentials.email, &mut errors);
        let password = present_password(credentials.password, &mut errors);
        let (forms, password) = errors.settle(forms.zip(password))?;
        (forms, password, credentials.with_token)
    };
    let account = app.read(Consistency::Linearizable, |state| account_at(state, &forms)).await?.value;
    let phc = account.as_ref().map(|(_, _, personal)| personal.password_hash.clone());
    let guesser = AttemptOwner::of(&app, &headers, &forms[0], account.as_ref().map(|(user, _, _)| *user)).await?;
    let matches = guesser.try_password(&app, password, phc).await?;
    let Some((user, record, personal)) = account.filter(|_| matches) else {
        return Err(ApiError::invalid_credentials());
    };
    let command = Command::SignIn { user, epoch: record.epoch, agent: agent::label(&headers) };
    match start_session(&app, &headers, command).await? {
        Ok(done) => Ok(signed_in(&app, &headers, StatusCode::OK, &personal.email, &done, with_token)),
        Err(RefusedCommand { refusal: Refusal::Banned, .. }) => {
            Err(ApiError::forbidden("banned", "This account is banned"))
        }
        // The password or the account has just changed, so the check is stale.
        Err(RefusedCommand { refusal: Refusal::NotSignedIn | Refusal::UserNotFound, .. }) => {
            Err(ApiError::invalid_credentials())
        }
        Err(rejected) => Err(rejected.into()),
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct Refreshed {
    #[serde(rename = "expiresInSeconds")]
    expires_in_s: u64,
    /// The fresh token, if the old one came in `Authorization: Bearer`. Otherwise it is in the cookie.
    #[serde(skip_serializing_if = "Option::is_none")]
    token: Option<String>,
}

/// `POST /api/users/refresh`: returns a fresh token for a valid session, even if the old token has expired.
#[utoipa::path(
    post, path = "/api/users/refresh", tag = "users", security(("session" = [])), params(IfMatchParam),
    responses((status = 200, description = "The token is refreshed", body = Refreshed))
)]
pub async fn refresh(State(app): State<App>, headers: HeaderMap) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let session = session::look_up(&app, &headers).await?.ok_or_else(ApiError::not_signed_in)?.signed_in;
    app.prolong(session);
    let token = session::bearer_token(&headers).map(|_| session::token(&app, session));
    let is_in_body = token.is_some();
    let response = axum::Json(Refreshed { expires_in_s: app.settings.token_ttl_s, token }).into_response();
    Ok(if is_in_body { response } else { with_session(&app, response, session) })
}

/// `POST /api/users/signout`: deletes the cookie, and ends the session. Returns 503 if the session could not be ended.
#[utoipa::path(
    post, path = "/api/users/signout", tag = "users", security((), ("session" = [])), params(IfMatchParam),
    responses((status = 200, description = "The cookie is deleted"))
)]
pub async fn sign_out(State(app): State<App>, identity: Identity, headers: HeaderMap) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    if let Some(caller) = identity.caller() {
        let command = Command::SignOut { session: caller.signed_in.session };
        // A refusal means that the session has already ended.
        let _ = app.propose(caller.actor(), None, command).await.map_err(ApiError::clear_session)?;
    }
    let cookie = [(header::SET_COOKIE, session::cookie_cleared(&app))];
    Ok((cookie, axum::Json(serde_json::Map::new())).into_response())
}

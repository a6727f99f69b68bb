//! Guests: buyers without a password.
//!
//! A guest locks first, and gives an email address when they pay. It is only a contact address. Only a session that has
//! proved it by an [emailed link](super::guest_links) can turn the guest into an account.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_ledger::command::Command;
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::ToSchema;

use super::account::account_of;
use super::agent;
use super::credentials::{check_older_forms, new_password};
use super::retry::start_session;
use super::sign_in::{UserView, signed_in};
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::precondition;
use crate::extract::session::{self, Caller};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{FieldErrors, Members, request};
use crate::wire::shapes::IfMatchParam;

/// Returns the address that was sent with a payment or a transfer, if the caller is a guest. An account's tickets
/// go to the account's own address.
///
/// It is ignored unless `is_open` finds the order or the transfer that the request is about, and finds it open to the
/// caller. Otherwise the request is about to be rejected, or is a retry.
pub async fn given_address(
    app: &App,
    caller: &Caller,
    email: String,
    is_open: impl Fn(&Ledger) -> Result<bool, StoreError> + Send + Sync,
) -> Result<Option<String>, ApiError> {
    let read = |state: &Ledger| Ok((account_of(state, caller.signed_in.user)?, is_open(state)?));
    let (account, is_open_here) = app.read(Consistency::Stale, read).await?.value;
    let (user, personal) = account.ok_or_else(ApiError::not_signed_in)?;
    if user.guest.is_none() && !personal.email.eq_ignore_ascii_case(&email) {
        return Err(ApiError::bad_field("email", "invalid", "Only guests give an address; an account has its own"));
    }
    if user.guest.is_none() || !(is_open_here || app.read(Consistency::Linearizable, &is_open).await?.value) {
        return Ok(None);
    }
    Ok(Some(email))
}

#[derive(Deserialize, ToSchema)]
pub(super) struct NewGuest {
    /// `true`: the token is in the response's body, and no cookie is set.
    #[serde(default, rename = "withToken")]
    with_token: bool,
}

impl Members for NewGuest {}

/// `POST /api/users/guest`: starts a guest session, which needs no account. A guest has one live order at a time, and
/// sends `email` with their first payment.
#[utoipa::path(
    post, path = "/api/users/guest", tag = "users", params(IfMatchParam), request_body = Option<NewGuest>,
    responses(
        (status = 201, description = "The guest, whose `email` is empty", body = UserView),
    )
)]
pub async fn begin(State(app): State<App>, headers: HeaderMap, body: JsonBody) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let NewGuest { with_token } = body.parse_known()?;
    let done = start_session(&app, &headers, Command::BeginGuest { agent: agent::label(&headers) }).await??;
    Ok(signed_in(&app, &headers, StatusCode::CREATED, "", &done, with_token))
}

request! {
    pub(super) struct GuestClaim<'a> {
        /// The password of a new account. Without it, the purchases move to the verified account that has the address.
        password: Option<String>,
    }
}

/// `POST /api/users/guest/claim`: turns the guest into an account, or moves their purchases to an existing one. Only a
/// session that was started from the link of `POST /api/users/find-tickets` may do this.
#[utoipa::path(
    post, path = "/api/users/guest/claim", tag = "users", security(("session" = [])), params(IfMatchParam),
    request_body = GuestClaim,
    responses(
        (status = 200, description = "The new account, with a new session", body = UserView),
        (status = 204, description = "The purchases have moved, and the guest's session has ended"),
    )
)]
pub async fn claim(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (sent, mut errors) = (body.parse_known::<GuestClaim>()?, FieldErrors::default());
    let password = sent.password.and_then(|raw| new_password(Some(raw), "password", &mut errors));
    let password = errors.settle(Some(password))?;
    let seen = app.read(Consistency::Linearizable, |state| account_of(state, caller.signed_in.user)).await?;
    let (user, personal) = seen.value.ok_or_else(ApiError::not_signed_in)?;
    if user.guest.is_none() {
        return Err(ApiError::conflict("not_a_guest", "You have an account already").log_index(seen.index));
    }
    // The ledger checks this too. Here it keeps an unverified guest from learning whether the address has an account.
    if !user.has_proved(caller.signed_in.session) && !at_work(Bug::ClaimWithoutProof) {
        return Err(refused(&Refusal::EmailNotProven, seen.now_ms).log_index(seen.index));
    }
    let mut password_hash = None;
    if let Some(password) = password {
        check_older_forms(&app, &personal.email).await?;
        password_hash = Some(app.passwords.hash(password).await?.into());
    }
    let done = precondition::propose(&app, &caller, &headers, Command::ClaimGuest { password_hash }).await??;
    Ok(match done.reply {
        Reply::SignedIn { .. } => signed_in(&app, &headers, StatusCode::OK, &personal.email, &done, !caller.by_cookie),
        _ => (StatusCode::NO_CONTENT, [(header::SET_COOKIE, session::cookie_cleared(&app))]).into_response(),
    })
}

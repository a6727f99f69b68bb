//! Links in emails: they let a user choose a new password, or prove that an address is theirs.
//!
//! The ledger stores each request with an id and an expiry. A node signs the link's token when the notifications
//! service fetches it, so the state, the log and events contain no secret. A link works once, because it uses up its
//! request. The token's audience limits it to one purpose.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities;
use holdfast_ledger::id::{Id, RequestId, UserId};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::credentials::{account_at, known_email, new_password};
use super::guesses::AttemptOwner;
use super::guest_orders::{guest_at, has_guest_orders};
use crate::app::token::Purpose;
use crate::app::{App, Done, Ledger, RefusedCommand};
use crate::extract::body::JsonBody;
use crate::extract::session::{self, Caller, Identity};
use crate::extract::{Limited, address_quota, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Members, Raw, request};
use crate::wire::headers::json;
use crate::wire::shapes::{IfMatchParam, Problem};

/// Returns the user id in a request about an unknown address. The request goes through the log like any other, so that
/// its response time reveals nothing.
pub(super) fn nobody() -> UserId {
    UserId(Id::mint(u16::MAX, 0, 0))
}

/// The claims of an emailed token: the user and the request.
#[derive(Serialize, Deserialize)]
struct Link {
    sub: UserId,
    request: RequestId,
}

/// A link for an email.
pub struct MailedLink {
    /// `reset` or `verify`.
    pub purpose: &'static str,
    pub url: String,
    /// Ledger time, in milliseconds since the Unix epoch.
    pub expires_ms: u64,
}

/// Returns the link for a user's request; `None` if the request does not exist or is used or expired.
pub async fn mailed_link(app: &App, user: UserId, request: RequestId) -> Result<Option<MailedLink>, ApiError> {
    let find = |state: &_| query::request(state, user, request);
    let Some(row) = app.read(Consistency::Linearizable, find).await?.value else { return Ok(None) };
    let (purpose, name) = match row.purpose {
        entities::Purpose::Reset => (Purpose::Reset, "reset"),
        entities::Purpose::Verify => (Purpose::Verification, "verify"),
        entities::Purpose::Tickets | entities::Purpose::Correction => return Ok(None),
    };
    let link = Link { sub: user, request };
    let token = app.tokens.sign(purpose, link, app.now_s(), Some(row.expires_ms.div_ceil(1_000)));
    let url = format!("{}/auth/{name}?token={token}", app.shop().public_url);
    Ok(Some(MailedLink { purpose: name, url, expires_ms: row.expires_ms }))
}

request! {
    pub(super) struct LostPassword<'a> {
        email: Required<String>,
    }
}

/// `POST /api/users/reset`: sends an email with a link to choose a new password. An address that has guest orders and
/// no account gets its tickets instead. The response does not reveal whether the address has either.
#[utoipa::path(
    post, path = "/api/users/reset", tag = "users", params(IfMatchParam), request_body = LostPassword,
    responses((status = 202, description = "An email is queued if the address is known"))
)]
pub async fn ask_for_reset(State(app): State<App>, headers: HeaderMap, body: JsonBody) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let forms = {
        let lost: LostPassword = body.parse_known()?;
        let mut errors = FieldErrors::default();
        let forms = known_email(lost.email, &mut errors);
        errors.settle(forms)?
    };
    let read = |state: &Ledger| Ok((account_at(state, &forms)?, guest_at(state, &forms)?));
    let (account, guest) = app.read(Consistency::Linearizable, read).await?.value;
    let user = account.map(|(user, _, _)| user);
    AttemptOwner::of(&app, &headers, &forms[0], user).await?.count(&app, "reset")?;
    let command = match (user, guest) {
        (None, Some(user)) => Command::RequestTickets { user },
        _ => Command::RequestReset { user: user.unwrap_or_else(nobody) },
    };
    // The ledger rejects unknown and banned users, and those with too many emails. The response does not reveal it.
    let _ = app.propose(Actor::Anonymous, None, command).await?;
    Ok(accepted())
}

request! {
    pub(super) struct NewPassword<'a> {
        /// The token of the emailed link.
        token: Required<String>,
        password: Required<String>,
    }
}

/// `POST /api/users/reset/confirm`: sets a new password with the token of the email. All sessions end.
#[utoipa::path(
    post, path = "/api/users/reset/confirm", tag = "users", params(IfMatchParam), request_body = NewPassword,
    responses((status = 200, description = "The password is set"))
)]
pub async fn reset(State(app): State<App>, headers: HeaderMap, body: JsonBody) -> Result<Response, ApiError> {
    let (token, password) = {
        let chosen: NewPassword = body.parse_known()?;
        let mut errors = FieldErrors::default();
        let token = errors.require(token(chosen.token), "token", BAD_LINK);
        let password = new_password(chosen.password, "password", &mut errors);
        errors.settle(token.zip(password))?
    };
    let link: Option<Link> = session::read_token(&app, Purpose::Reset, &token).await?;
    let Link { sub: user, request } = link.ok_or_else(bad_link)?;
    precondition::check_account(&app, &headers, user).await?;
    super::operator_passwords::check_new(&app, user, &password, "password").await?;
    let password_hash = app.passwords.hash(password).await?.into();
    let command = Command::ResetPassword { user, request, password_hash };
    used(app.propose(Actor::Anonymous, None, command).await?)
}

/// `POST /api/users/me/verification`: sends an email that confirms the caller's address.
#[utoipa::path(
    post, path = "/api/users/me/verification", tag = "users", security(("session" = [])), params(IfMatchParam),
    responses((status = 202, description = "An email is queued, unless the address is already verified"))
)]
pub async fn ask_for_verification(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    address_quota::take_email(&app, limited).await?;
    precondition::propose(&app, &caller, &headers, Command::RequestVerification).await??;
    Ok(accepted())
}

#[derive(Deserialize, ToSchema)]
pub(super) struct Verification<'a> {
    /// The token of the emailed link.
    #[serde(borrow)]
    #[schema(value_type = String)]
    token: Raw<'a>,
    /// `true`: if the address has guest orders, the caller must be signed in to the account that would receive them.
    /// Send it from the page that the link opens, because a stranger may have signed up with the reader's address.
    #[serde(default, rename = "protectOrders")]
    protect_orders: bool,
}

impl Members for Verification<'_> {}

/// `POST /api/users/verify`: confirms the address with the token of the email. The account receives the guest orders
/// of that address.
#[utoipa::path(
    post, path = "/api/users/verify", tag = "users", params(IfMatchParam), request_body = Verification,
    responses(
        (status = 200, description = "The email address is verified"),
        (status = 409, description = "With `protectOrders`: sign in to the account first", body = Problem),
    )
)]
pub async fn verify(
    State(app): State<App>,
    identity: Identity,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let verification: Verification = body.parse_known()?;
    let token = {
        let mut errors = FieldErrors::default();
        let token = errors.require(token(verification.token), "token", BAD_LINK);
        errors.settle(token)?
    };
    let link: Option<Link> = session::read_token(&app, Purpose::Verification, &token).await?;
    let Link { sub: user, request } = link.ok_or_else(bad_link)?;
    precondition::check_account(&app, &headers, user).await?;
    let is_owner = identity.caller().is_some_and(|caller| caller.signed_in.user == user);
    let hands_over =
        |state: &Ledger| Ok(query::request(state, user, request)?.is_some() && has_guest_orders(state, user)?);
    if verification.protect_orders && !is_owner && app.read(Consistency::Linearizable, hands_over).await?.value {
        let message = "This account would receive the tickets that were ordered with the address. Sign in to it first";
        return Err(ApiError::conflict("sign_in_to_confirm", message));
    }
    used(app.propose(Actor::Anonymous, None, Command::VerifyEmail { user, request }).await?)
}

pub(super) const BAD_LINK: &str = "This link does not work any more; ask for a new one";

pub(super) fn bad_link() -> ApiError {
    ApiError::bad_field("token", "link_invalid", BAD_LINK)
}

/// Returns the string if it could be a token.
pub(super) fn token(raw: Raw<'_>) -> Option<String> {
    fields::text(raw).map(|text| text.trim().to_string()).filter(|text| !text.is_empty())
}

/// Returns the response after a link was used. It does not reveal why a link fails: it may be used or expired, or the
/// account deleted.
fn used(settled: Result<Done, RefusedCommand>) -> Result<Response, ApiError> {
    match settled {
        Ok(done) => Ok(json(StatusCode::OK, &serde_json::Map::new(), done.decided_at)),
        Err(RefusedCommand { refusal: Refusal::RequestNotFound | Refusal::UserNotFound | Refusal::Banned, .. }) => {
            Err(bad_link())
        }
        Err(rejected) => Err(rejected.into()),
    }
}

pub(super) fn accepted() -> Response {
    (StatusCode::ACCEPTED, axum::Json(serde_json::Map::new())).into_response()
}

//! The orders that guests have placed with an address: an email with a link to them, and their move into the address's
//! account.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::id::UserId;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::users::GuestOrdersView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

use super::account::account_of;
use super::credentials::{account_at, known_email};
use super::email_links::{accepted, nobody};
use super::guesses::AttemptOwner;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Fresh, ReadQuery, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, request};
use crate::wire::headers::{json, no_content};
use crate::wire::shapes::IfMatchParam;

/// Returns the newest guest who has purchases under one of these forms of an address.
pub(super) fn guest_at(state: &Ledger, forms: &[String]) -> Result<Option<UserId>, StoreError> {
    for form in forms {
        if let Some(guest) = query::guests_with_purchases(state, form)?.first() {
            return Ok(Some(*guest));
        }
    }
    Ok(None)
}

/// Returns whether guests have purchases under a user's address.
pub(super) fn has_guest_orders(state: &Ledger, user: UserId) -> Result<bool, StoreError> {
    let Some(personal) = query::personal(state, user)? else { return Ok(false) };
    Ok(guest_at(state, &[personal.email])?.is_some())
}

request! {
    pub(super) struct LostTickets<'a> {
        email: Required<String>,
    }
}

/// `POST /api/users/find-tickets`: emails an address its tickets, with a link to all that guests have ordered with it.
/// The response does not reveal whether there are any. A user gets at most five such emails a day.
#[utoipa::path(
    post, path = "/api/users/find-tickets", tag = "users", params(IfMatchParam), request_body = LostTickets,
    responses(
        (status = 202, description = "An email is queued if the address has guest orders or an account"),
    )
)]
pub async fn find(State(app): State<App>, headers: HeaderMap, body: JsonBody) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let forms = {
        let mut errors = FieldErrors::default();
        let forms = known_email(body.parse_known::<LostTickets>()?.email, &mut errors);
        errors.settle(forms)?
    };
    AttemptOwner::Stranger(forms[0].to_lowercase()).count(&app, "find tickets")?;
    let read = |state: &Ledger| {
        let mut guests = Vec::new();
        for form in &forms {
            guests.extend(query::guests_to_find(state, form)?);
        }
        Ok(guests.first().copied().or(account_at(state, &forms)?.map(|(user, ..)| user)))
    };
    let user = app.read(Consistency::Linearizable, read).await?.value.unwrap_or_else(nobody);
    // The ledger rejects unknown and banned users, and those with too many emails. The response does not reveal it.
    let _ = app.propose(Actor::Anonymous, None, Command::RequestTickets { user }).await?;
    Ok(accepted())
}

/// `GET /api/users/me/guest-orders`: returns whether there are guest orders that the caller's account can receive.
#[utoipa::path(
    get, path = "/api/users/me/guest-orders", tag = "users", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "Whether there are any", body = GuestOrdersView))
)]
pub async fn show(State(app): State<App>, caller: Caller, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    let id = caller.signed_in.user;
    let read = |state: &Ledger| {
        let may_receive = account_of(state, id)?.is_some_and(|(user, _)| user.verified && user.guest.is_none());
        Ok(may_receive && has_guest_orders(state, id)?)
    };
    let seen = app.read(freshness, read).await?;
    Ok(json(StatusCode::OK, &GuestOrdersView { found: seen.value }, seen.index))
}

/// `POST /api/users/me/guest-orders`: moves the guest orders of a verified address into its account, as signing in
/// does. A guest who holds an unpaid order is left for later.
#[utoipa::path(
    post, path = "/api/users/me/guest-orders", tag = "users", security(("session" = [])), params(IfMatchParam),
    responses(
        (status = 204, description = "The orders have moved, if there were any"),
    )
)]
pub async fn collect(State(app): State<App>, caller: Caller, headers: HeaderMap) -> Result<Response, ApiError> {
    let done = precondition::propose(&app, &caller, &headers, Command::CollectGuestOrders).await??;
    Ok(no_content(done.decided_at))
}

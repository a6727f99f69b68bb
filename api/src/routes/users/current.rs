//! The account of a request's sender, which every page shows.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::id::UserId;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::organisers::StandingView;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

use super::account::{account_of, role_names};
use crate::app::{App, Ledger, Reading};
use crate::extract::session::{Caller, Identity};
use crate::extract::{Fresh, ReadQuery};
use crate::routes::organisers::views::standing;
use crate::wire::error::ApiError;
use crate::wire::headers::json;
use crate::wire::shapes::EntityId;

#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
pub struct CurrentAccount {
    #[schema(value_type = EntityId)]
    pub id: UserId,
    pub email: String,
    /// When the token was issued, in seconds since the Unix epoch. For an API key, the current time.
    iat: u64,
    /// Any of `buyer`, `seller`, `operator-read` and `operator-admin`.
    pub roles: Vec<&'static str>,
    /// Whether the email address is verified.
    pub verified: bool,
    /// Present and true for a guest, whose `email` is empty until they pay.
    pub guest: Option<bool>,
    /// Present for an account that has listings, that is on a staff, or that the shop's policy does not let sell.
    pub selling: Option<StandingView>,
    /// The number of a guest's orders and accepted tickets, if they have given at most one address and opened no link.
    #[serde(skip)]
    pub purchases: Option<u32>,
}

impl CurrentAccount {
    /// Reads it from this node's state, in which the session was looked up.
    pub async fn of(app: &App, caller: Option<&Caller>) -> Result<Reading<Option<CurrentAccount>>, ApiError> {
        app.read(Consistency::Stale, |state| caller.map_or(Ok(None), |caller| CurrentAccount::read(state, caller)))
            .await
    }

    fn read(state: &Ledger, caller: &Caller) -> Result<Option<CurrentAccount>, StoreError> {
        let Some((user, personal)) = account_of(state, caller.signed_in.user)? else { return Ok(None) };
        let is_alone = user.companions().is_empty() && user.linked().is_empty();
        Ok(Some(CurrentAccount {
            id: caller.signed_in.user,
            email: personal.email,
            iat: caller.issued_s,
            roles: role_names(&user),
            verified: user.verified,
            guest: user.guest.map(|_| true),
            selling: standing(state, caller.principal(), &user)?,
            purchases: user.guest.filter(|_| is_alone).map(|guest| guest.orders + guest.received),
        }))
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = CurrentUser)]
pub(super) struct Body {
    #[serde(rename = "currentUser")]
    current_user: Option<CurrentAccount>,
}

/// `GET /api/users/currentuser`: returns the signed-in user, or null.
#[utoipa::path(
    get, path = "/api/users/currentuser", tag = "users", security((), ("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The signed-in user, or null", body = Body))
)]
pub async fn current_user(
    State(app): State<App>,
    identity: Identity,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    if let Identity::Unknown(error) = identity {
        return Err(error);
    }
    if identity.caller().is_some() {
        app.catch_up(freshness).await?;
    }
    let seen = CurrentAccount::of(&app, identity.caller()).await?;
    Ok(json(StatusCode::OK, &Body { current_user: seen.value }, seen.index))
}

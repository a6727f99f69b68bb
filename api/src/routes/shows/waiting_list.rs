//! The waiting lists of categories that cannot seat a party. Freed stock becomes an order with a short lock for the
//! oldest party that it fits.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::id::{ShowId, UserId};
use holdfast_ledger::limits::PARTY_MAX;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::shows::PartyView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

use super::visibility::{found, visible};
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, PathText, ReadQuery, address_quota, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{EntityId, IdempotencyParam, IfMatchParam, Problem};

request! {
    /// A party that wants to wait.
    #[schema(as = NewWaitingParty)]
    #[serde(rename_all = "camelCase")]
    pub struct WaitBody<'a> {
        #[schema(minimum = 1, maximum = 10)]
        quantity: Required<u32>,
        /// May be omitted if the show has one category.
        category_id: Option<EntityId>,
    }
}

fn parties_of(state: &Ledger, user: UserId) -> Result<Vec<PartyView>, StoreError> {
    let mut views = Vec::new();
    for (category_id, party) in query::waiting_lists_of_user(state, user)? {
        let Some(category) = query::category(state, category_id)? else { continue };
        let Some(show) = query::show(state, category.show)? else { continue };
        views.push(PartyView {
            show_id: category.show,
            show_name: show.details.name,
            category_id,
            category_name: category.name,
            quantity: party.quantity,
            joined_at: rfc3339(party.joined_ms),
        });
    }
    Ok(views)
}

/// `POST /api/shows/:id/waiting-list`: waits for tickets of a category that cannot seat the party. When it can, the
/// caller gets an order with a short lock.
#[utoipa::path(
    post, path = "/api/shows/{id}/waiting-list", tag = "shows", security(("session" = [])), params(IdempotencyParam),
    request_body = WaitBody,
    responses(
        (status = 201, description = "The caller's place", body = PartyView),
        (status = 409, description = "The party can be seated now, or a sale rule forbids it", body = Problem),
    )
)]
pub async fn join(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (sent, id) = (body.parse_known::<WaitBody>()?, path_id(&id, "id")?);
    let read = |state: &Ledger| {
        let Some(show) = visible(state, id, Some(&caller))? else { return Ok(None) };
        Ok(Some((query::categories(state, &show)?, show.details.name)))
    };
    let (categories, show_name) = found(app.read(Consistency::Linearizable, read).await?)?.value;
    let mut errors = FieldErrors::default();
    let quantity = errors.number(sent.quantity, "quantity", 1..=PARTY_MAX as u32);
    let is_only = sent.category_id.is_none() && categories.len() == 1;
    let category = categories.into_iter().find(|(id, _)| is_only || fields::id(sent.category_id) == Some(*id));
    let category = errors.require(category, "categoryId", "Must be a category of this show");
    let (quantity, (category_id, category)) = errors.settle(quantity.zip(category))?;
    let command = Command::JoinWaitingList { category: category_id, quantity };
    let done = address_quota::propose(&app, &caller, limited, &headers, command).await??;
    let seen =
        app.read_own(done.index, |state| query::waiting_party(state, caller.signed_in.user, category_id)).await?;
    // The party may have been served already.
    let (quantity, joined_ms) = seen.value.map_or((quantity, done.now_ms), |party| (party.quantity, party.joined_ms));
    let (category_name, joined_at) = (category.name, rfc3339(joined_ms));
    let view = PartyView { show_id: id, show_name, category_id, category_name, quantity, joined_at };
    Ok(marked(json(StatusCode::CREATED, &view, seen.index), done.replayed))
}

/// `DELETE /api/shows/:id/waiting-list`: leaves all waiting lists of a show. Also returns 204 if the caller is on none.
#[utoipa::path(
    delete, path = "/api/shows/{id}/waiting-list", tag = "shows", security(("session" = [])), params(IfMatchParam),
    responses((status = 204, description = "The caller does not wait for this show"))
)]
pub async fn leave(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id: ShowId = path_id(&id, "id")?;
    precondition::check_untagged(&headers)?;
    let seen = app.read(Consistency::Linearizable, |state| parties_of(state, caller.signed_in.user)).await?;
    let mut index = seen.index;
    for party in seen.value.iter().filter(|party| party.show_id == id) {
        index =
            match app.propose(caller.actor(), None, Command::LeaveWaitingList { category: party.category_id }).await? {
                Ok(done) => done.index,
                Err(rejected) if rejected.refusal == Refusal::PlaceNotFound => rejected.decided_at,
                Err(rejected) => return Err(rejected.into()),
            };
    }
    Ok(no_content(index))
}

/// `GET /api/users/me/waiting-list`: returns all waiting lists that the caller is on.
#[utoipa::path(
    get, path = "/api/users/me/waiting-list", tag = "shows", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "All of the caller's places", body = Vec<PartyView>))
)]
pub async fn list(State(app): State<App>, caller: Caller, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    let seen = app.read(freshness, |state| parties_of(state, caller.signed_in.user)).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}

//! Shows for operators: who may organise them, and the seats that were listed twice before the ledger tracked seats.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Edit;
use holdfast_ledger::entities::{Organiser, Sellers, ShowPolicy};
use holdfast_ledger::id::{ShowId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::organisers::SellersName;
use holdfast_model::tickets::TicketView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{PageQuery, PathText, idempotency};
use crate::routes::tickets::Views;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Members, Raw, changed, path_id, request};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{EntityId, IdempotencyParam};

/// A seat that has several tickets on sale, locked or sold.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct DuplicateSeat<'a> {
    #[schema(value_type = EntityId)]
    show_id: ShowId,
    /// The oldest tickets of the seat, at most 10.
    tickets: Vec<TicketView<'a>>,
}

/// `GET /api/operator/duplicate-seats`: returns the seats that were listed more than once before cluster version 6.
/// Their tickets stay valid. A seat leaves the list when all but one are withdrawn, refunded or corrected.
#[utoipa::path(
    get, path = "/api/operator/duplicate-seats", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery), responses((status = 200, description = "A page of seats", body = Vec<DuplicateSeat>))
)]
pub async fn duplicate_seats(State(app): State<App>, _: OperatorReader, listing: Paging) -> Result<Response, ApiError> {
    let seen = listing.read(&app, query::duplicate_seats).await?;
    let views = Views::new(seen.version, seen.now_ms);
    Ok(listing.respond(&seen, |seat| DuplicateSeat {
        show_id: seat.show,
        tickets: seat.tickets.iter().map(|(id, ticket)| views.of(*id, ticket)).collect(),
    }))
}

/// The rules for organisers.
#[derive(Serialize, ToSchema)]
#[schema(as = ShowPolicy)]
#[serde(rename_all = "camelCase")]
pub struct PolicyView {
    /// Whether only accounts that an operator has approved may create shows.
    approval_required: bool,
    /// The number of shows that one account may create, unless it has its own limit.
    shows_per_organiser_max: u32,
    /// Who may put any ticket on sale.
    sellers: Option<SellersName>,
}

/// A change of the rules for organisers.
#[derive(Deserialize, ToSchema)]
#[schema(as = ShowPolicyChange)]
#[serde(rename_all = "camelCase")]
struct PolicyBody<'a> {
    #[serde(borrow, default, deserialize_with = "fields::given")]
    #[schema(value_type = bool)]
    approval_required: Raw<'a>,
    #[serde(borrow, default, deserialize_with = "fields::given")]
    #[schema(value_type = u32)]
    shows_per_organiser_max: Raw<'a>,
    sellers: Option<SellersName>,
}

impl Members for PolicyBody<'_> {}

/// Reads a member that is `true` or `false`, unless it is omitted.
fn switch(raw: Raw<'_>, field: &'static str, errors: &mut FieldErrors) -> Option<bool> {
    errors.optional(raw, |raw| raw?.get().parse().ok(), field, "Must be true or false")
}

fn policy_of(state: &Ledger) -> Result<(ShowPolicy, Sellers), StoreError> {
    Ok((state.meta().shows.policy, state.sellers()?))
}

fn policy_response(seen: Reading<(ShowPolicy, Sellers)>) -> Response {
    let (ShowPolicy { approval_required, shows_per_organiser_max }, sellers) = seen.value;
    let view = PolicyView { approval_required, shows_per_organiser_max, sellers: Some(sellers.into()) };
    json(StatusCode::OK, &view, seen.index)
}

/// `GET /api/operator/show-policy`: returns the rules for organisers.
#[utoipa::path(
    get, path = "/api/operator/show-policy", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The rules", body = PolicyView))
)]
pub async fn policy(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    app.read(Consistency::Linearizable, policy_of).await.map(policy_response)
}

/// `PUT /api/operator/show-policy`: sets the rules for organisers. What is on sale stays on sale.
#[utoipa::path(
    put, path = "/api/operator/show-policy", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = PolicyBody,
    responses((status = 200, description = "The rules", body = PolicyView))
)]
pub async fn set_policy(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (sent, mut errors) = (body.parse_known::<PolicyBody>()?, FieldErrors::default());
    let max = sent.shows_per_organiser_max;
    let edit = Edit::ShowPolicy {
        approval_required: switch(sent.approval_required, "approvalRequired", &mut errors),
        shows_per_organiser_max: max.and_then(|_| errors.number(max, "showsPerOrganiserMax", 0..=u32::MAX)),
        sellers: sent.sellers.map(Into::into),
    };
    let command = errors.settle(Some(edit))?.into_command();
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(policy_response(app.read_own(done.index, policy_of).await?), done.replayed))
}

/// An account as an organiser.
#[derive(Serialize, ToSchema)]
#[schema(as = Organiser)]
#[serde(rename_all = "camelCase")]
pub struct OrganiserView {
    approved: bool,
    /// Present and true if they may take bank transfers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    bank_transfers: bool,
    /// Replaces the policy's limit on shows for this account.
    #[serde(skip_serializing_if = "Option::is_none")]
    shows_max: Option<u32>,
    /// The number of shows that the account has created.
    shows: u32,
}

request! {
    /// A change of an account as an organiser.
    #[schema(as = OrganiserChange)]
    #[serde(rename_all = "camelCase")]
    struct OrganiserBody<'a> {
        #[serde(default, deserialize_with = "fields::given")]
        approved: Required<bool>,
        /// Whether they may take bank transfers. That money bypasses the shop's fee and its delay of payouts.
        bank_transfers: Change<bool>,
        /// Replaces the policy's limit on shows for this account.
        shows_max: Change<u32>,
    }
    READ_ONLY = ["shows"];
}

fn organiser_of(state: &Ledger, user: UserId) -> Result<Option<OrganiserView>, StoreError> {
    if query::user(state, user)?.is_none() {
        return Ok(None);
    }
    let Organiser { approved, shows_max, shows } = query::organiser(state, user)?;
    Ok(Some(OrganiserView { approved, bank_transfers: state.bank_access(user)?.is_permitted, shows_max, shows }))
}

fn organiser_response(seen: Reading<Option<OrganiserView>>) -> Result<Response, ApiError> {
    let view = seen.value.ok_or_else(|| ApiError::not_found("user_not_found").log_index(seen.index))?;
    Ok(json(StatusCode::OK, &view, seen.index))
}

/// `GET /api/operator/users/:id/organiser`: returns whether an account is approved as an organiser, and its limit on
/// shows.
#[utoipa::path(
    get, path = "/api/operator/users/{id}/organiser", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The account as an organiser", body = OrganiserView))
)]
pub async fn organiser(
    State(app): State<App>,
    _: OperatorReader,
    PathText(id): PathText,
) -> Result<Response, ApiError> {
    let user = path_id(&id, "id")?;
    organiser_response(app.read(Consistency::Linearizable, |state| organiser_of(state, user)).await?)
}

/// `PUT /api/operator/users/:id/organiser`: approves an organiser or ends the approval, sets their limit on shows, and
/// allows or forbids their bank transfers.
#[utoipa::path(
    put, path = "/api/operator/users/{id}/organiser", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = OrganiserBody,
    responses((status = 200, description = "The account as an organiser", body = OrganiserView))
)]
pub async fn set_organiser(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let user = path_id(&id, "id")?;
    let (sent, mut errors) = (body.parse_known::<OrganiserBody>()?, FieldErrors::default());
    let approved = switch(sent.approved, "approved", &mut errors);
    let shows_max = changed(sent.shows_max, |raw| raw.and_then(|_| errors.number(raw, "showsMax", 0..=u32::MAX)));
    let bank_transfers = switch(sent.bank_transfers, "bankTransfers", &mut errors);
    let edit = errors.settle(Some(Edit::Organiser { user, approved, shows_max, bank_transfers }))?;
    let command = edit.into_command();
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(organiser_response(app.read_own(done.index, |state| organiser_of(state, user)).await?)?, done.replayed))
}

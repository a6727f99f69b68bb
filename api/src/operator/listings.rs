//! The operator's control of loose tickets: the rule for their face values, and their withdrawal.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::FaceValues;
use holdfast_ledger::limits::REASON_CHARS_MAX;
use holdfast_model::listings::{FaceValuesName, ListingPolicyView, ListingView};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::roles::Operator;
use crate::extract::{Fresh, PathText, ReadQuery, idempotency, precondition};
use crate::routes::tickets::respond_with_listing;
use crate::wire::error::ApiError;
use crate::wire::error::code_groups::OUT_OF_STOCK;
use crate::wire::fields::{FieldErrors, Raw, path_id, request};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::IdempotencyParam;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(listing_policy), Need::SellOrRead, Load::Look)
        .route(routes!(set_listing_policy), Need::SignIn, Load::Exempt)
        .route(routes!(withdraw_tickets), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["managed_by_show ticket_sold", OUT_OF_STOCK])
        .route(routes!(allow_tickets), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["managed_by_show", OUT_OF_STOCK])
}

request! {
    #[schema(as = ListingPolicyChange, example = json!({"faceValues": "required"}))]
    #[serde(rename_all = "camelCase")]
    pub struct ListingPolicyBody<'a> {
        face_values: Change<FaceValuesName>,
    }
}

fn policy_response(seen: Reading<FaceValues>) -> Response {
    json(StatusCode::OK, &ListingPolicyView { face_values: seen.value.into() }, seen.index)
}

/// `GET /api/listing-policy`: returns the shop's rules for loose tickets.
#[utoipa::path(
    get, path = "/api/listing-policy", tag = "tickets", security((), ("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The rules", body = ListingPolicyView))
)]
async fn listing_policy(State(app): State<App>, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    app.read(freshness, |state: &Ledger| state.face_values()).await.map(policy_response)
}

/// `PUT /api/operator/listing-policy`: sets the rules for loose tickets. They apply when a ticket is listed or relisted,
/// and when its price or face value changes. What is on sale stays on sale.
#[utoipa::path(
    put, path = "/api/operator/listing-policy", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = ListingPolicyBody,
    responses((status = 200, description = "The rules", body = ListingPolicyView))
)]
async fn set_listing_policy(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (sent, mut errors) = (body.parse_known::<ListingPolicyBody>()?, FieldErrors::default());
    let name = |raw: Raw| serde_json::from_str::<FaceValuesName>(raw?.get()).ok();
    let rule = errors.optional(sent.face_values, name, "faceValues", "Must be optional, required or highest_price");
    let read = |state: &Ledger| state.face_values();
    let Some(rule) = errors.settle(Some(rule))? else {
        precondition::check_untagged(&headers)?;
        return app.read(Consistency::Linearizable, read).await.map(policy_response);
    };
    let command = Command::SetFaceValues { rule: rule.into(), tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(policy_response(app.read_own(done.index, read).await?), done.replayed))
}

request! {
    #[schema(as = OperatorWithdrawal, example = json!({"reason": "The venue has no row Z", "wholeListing": true}))]
    #[serde(rename_all = "camelCase")]
    pub struct WithdrawalBody<'a> {
        /// The seller gets it by email. It stays with the ticket, also after an erasure.
        reason: Required<String>,
        /// `true`: all unsold tickets of its listing.
        whole_listing: Option<bool>,
    }
}

/// `POST /api/operator/tickets/:id/withdraw`: takes a loose ticket off sale, so that its seller cannot relist it. A
/// locked one goes when its lock ends. A sold one is refunded instead.
#[utoipa::path(
    post, path = "/api/operator/tickets/{id}/withdraw", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = WithdrawalBody,
    responses((status = 200, description = "The ticket's listing", body = ListingView))
)]
async fn withdraw_tickets(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let ticket = path_id(&id, "id")?;
    let (sent, mut errors) = (body.parse_known::<WithdrawalBody>()?, FieldErrors::default());
    let reason = errors.line(sent.reason, "reason", REASON_CHARS_MAX);
    let with_listing = errors.flag(sent.whole_listing, "wholeListing");
    let command =
        Command::BarTickets { ticket, with_listing, reason: errors.settle(reason)?, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_with_listing(&app, &caller, ticket, &done).await
}

request! {
    #[schema(as = OperatorAllowance)]
    #[serde(rename_all = "camelCase")]
    pub struct AllowanceBody<'a> {
        /// `true`: all tickets of its listing.
        whole_listing: Option<bool>,
    }
}

/// `POST /api/operator/tickets/:id/allow`: lets the seller relist a ticket that an operator has withdrawn, and tells
/// them so. It puts nothing on sale.
#[utoipa::path(
    post, path = "/api/operator/tickets/{id}/allow", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = AllowanceBody,
    responses((status = 200, description = "The ticket's listing", body = ListingView))
)]
async fn allow_tickets(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let ticket = path_id(&id, "id")?;
    let mut errors = FieldErrors::default();
    let with_listing = errors.flag(body.parse_known::<AllowanceBody>()?.whole_listing, "wholeListing");
    let command = errors.settle(Some(Command::UnbarTickets { ticket, with_listing, tagged: Default::default() }))?;
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_with_listing(&app, &caller, ticket, &done).await
}

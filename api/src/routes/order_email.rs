//! The address of an order, and whether its email will come.
//!
//! Only the notifications service knows when an address has had
//! its emails of the day, so it records that in the ledger.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::entities::OrderNews;
use holdfast_ledger::id::{OrderId, UserId};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::orders::EmailKind;
use holdfast_model::whole_order::OrderEmail;
use holdfast_raft::node::Consistency;
use http::HeaderMap;
use http::StatusCode;
use serde::Deserialize;
use utoipa::ToSchema;

use super::orders::owned;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::roles::ServiceCaller;
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, PathText, ReadQuery, address_quota, precondition};
use crate::routes::users::new_email;
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, path_id, request};
use crate::wire::headers::json;
use crate::wire::shapes::{EntityId, IfMatchParam};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(show), Need::Read, Load::Exempt)
        .route(routes!(correct), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["email_not_proven not_a_guest order_cancelled order_expired payment_in_progress too_many_requests"])
        .route(routes!(withhold), Need::SignIn, Load::Exempt)
        .route(routes!(withhold_news), Need::SignIn, Load::Exempt)
        .route(routes!(record_rejection), Need::SignIn, Load::Exempt)
}

/// Returns the emails that the daily limit has kept from an order's buyer.
pub fn withheld_emails(state: &Ledger, id: OrderId) -> Result<Vec<EmailKind>, StoreError> {
    let (lacks_tickets, news) = query::withheld_emails(state, id)?;
    Ok(lacks_tickets.then_some(EmailKind::Tickets).into_iter().chain(news.into_iter().map(EmailKind::from)).collect())
}

pub(super) fn read_order_email(state: &Ledger, caller: &Caller, id: OrderId) -> Result<OrderEmail, StoreError> {
    let email = query::personal(state, caller.signed_in.user)?.map(|personal| personal.email).unwrap_or_default();
    let by_link = caller.is_by_link();
    Ok(OrderEmail { email, withheld: query::is_email_withheld(state, id)?, by_link })
}

/// `GET /api/orders/:id/email`: returns the address of one of the caller's orders, and whether its confirmation was
/// withheld. That is decided soon after the order completes, and raises its version.
#[utoipa::path(
    get, path = "/api/orders/{id}/email", tag = "orders", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The state of the email", body = OrderEmail))
)]
async fn show(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    respond(&app, &caller, path_id(&id, "orderId")?, freshness).await
}

async fn respond(app: &App, caller: &Caller, id: OrderId, freshness: Consistency) -> Result<Response, ApiError> {
    let read = |state: &Ledger| Ok((query::order(state, id)?, read_order_email(state, caller, id)?));
    let seen = app.read(freshness, read).await?;
    let (order, email) = seen.value;
    owned(order, caller, seen.index)?;
    Ok(json(StatusCode::OK, &email, seen.index))
}

request! {
    struct OrderEmailChange<'a> {
        email: Required<String>,
    }
    READ_ONLY = ["byLink", "withheld"];
}

/// `PUT /api/orders/:id/email`: corrects the address of one of a guest's orders. Its tickets are sent there with new
/// codes, and the old address is told. The guest's other orders stay as they are.
#[utoipa::path(
    put, path = "/api/orders/{id}/email", tag = "orders", security(("session" = [])), params(IfMatchParam),
    request_body = OrderEmailChange, responses((status = 200, description = "The address", body = OrderEmail))
)]
async fn correct(
    State(app): State<App>,
    Holder(caller): Holder,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (order, mut errors) = (path_id(&id, "orderId")?, FieldErrors::default());
    let email = new_email(body.parse_known::<OrderEmailChange>()?.email, &mut errors);
    let command = Command::SetOrderEmail { order, email: errors.settle(email)?, tagged: Default::default() };
    address_quota::take_email(&app, limited).await?;
    let done = precondition::propose(&app, &caller, &headers, command).await??;
    let caller = if let Reply::Holder { user } = done.reply { caller.as_holder(user) } else { caller };
    respond(&app, &caller, order, Consistency::AtLeast(done.index)).await
}

/// `POST /api/services/orders/:id/withhold-email`: records that the confirmation of an order is not sent.
#[utoipa::path(
    post, path = "/api/services/orders/{id}/withhold-email", tag = "services", security(("service" = [])),
    responses((status = 200, description = "Recorded"))
)]
async fn withhold(State(app): State<App>, caller: ServiceCaller, PathText(id): PathText) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let command = Command::RecordEmailWithheld { order: path_id(&id, "id")? };
    let done = app.propose(Actor::Service(caller.0), None, command).await??;
    Ok(json(StatusCode::OK, &serde_json::Map::new(), done.decided_at))
}

/// An email that is not sent.
#[derive(Deserialize, ToSchema)]
struct WithheldNews {
    /// Any but `tickets`.
    kind: EmailKind,
}

/// `POST /api/services/orders/:id/withhold-news`: records that a later email about an order is not sent. Requires
/// cluster version 12.
#[utoipa::path(
    post, path = "/api/services/orders/{id}/withhold-news", tag = "services", security(("service" = [])),
    request_body = WithheldNews, responses((status = 200, description = "Recorded"))
)]
async fn withhold_news(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let WithheldNews { kind } = body.parse()?;
    let news = OrderNews::ALL.into_iter().find(|news| kind == EmailKind::from(*news));
    let news =
        news.ok_or_else(|| ApiError::bad_field("kind", "invalid", "Must be an email that follows the tickets"))?;
    let command = Command::RecordNewsWithheld { order: path_id(&id, "id")?, news, tagged: Default::default() };
    let done = app.propose(Actor::Service(caller.0), None, command).await??;
    Ok(json(StatusCode::OK, &serde_json::Map::new(), done.decided_at))
}

/// An email that the mail server has rejected.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct RejectedEmail {
    /// Its recipient. Only an email to the order's buyer is recorded.
    #[schema(value_type = EntityId)]
    user_id: UserId,
}

/// `POST /api/services/orders/:id/rejected-email`: records that the mail server has rejected an email about an order
/// permanently. Requires cluster version 12.
#[utoipa::path(
    post, path = "/api/services/orders/{id}/rejected-email", tag = "services", security(("service" = [])),
    request_body = RejectedEmail, responses((status = 200, description = "Recorded"))
)]
async fn record_rejection(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let RejectedEmail { user_id: user } = body.parse()?;
    let command = Command::RecordEmailRejected { order: path_id(&id, "id")?, user, tagged: Default::default() };
    let done = app.propose(Actor::Service(caller.0), None, command).await??;
    Ok(json(StatusCode::OK, &serde_json::Map::new(), done.decided_at))
}

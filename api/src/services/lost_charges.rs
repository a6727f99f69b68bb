//! Endpoints for the payments service to report and refund charges that pay for no order.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::payments::lost_charges::{
    ChargeInTransit, FoundCharge, LostChargeMovements, LostChargeRecord, LostChargeView,
};
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::id::OrderId;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use holdfast_model::choices;
use http::HeaderMap;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::roles::ServiceCaller;
use crate::extract::{PageQuery, PathText, QueryOf, precondition};
use crate::wire::error::ApiError;
use crate::wire::headers::json;

/// The filter of the list.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct LostChargeQuery {
    /// `all`: also those that were refunded or kept.
    #[param(value_type = Option<choices::StateAll>, inline)]
    state: Option<String>,
}

/// Responds with a page of lost charges.
pub async fn page(app: &App, filter: LostChargeQuery, listing: Paging) -> Result<Response, ApiError> {
    let wants_all = match filter.state.as_deref() {
        None | Some("") => false,
        Some("all") => true,
        Some(_) => return Err(ApiError::bad_field("state", "invalid", "state must be all, or omitted")),
    };
    let find = |state: &Ledger, after: Option<&_>, limit| match wants_all {
        true => query::lost_charges(state, after, limit),
        false => query::lost_charges_unsettled(state, after, limit),
    };
    let seen = listing.read(app, find).await?;
    Ok(listing.respond(&seen, |(intent_id, charge)| LostChargeView::new(intent_id, charge)))
}

/// `GET /api/services/lost-charges`: returns the lost charges that are neither refunded nor kept.
#[utoipa::path(
    get, path = "/api/services/lost-charges", tag = "services", security(("service" = [])),
    params(LostChargeQuery, PageQuery),
    responses((status = 200, description = "A page of lost charges", body = Vec<LostChargeView>))
)]
pub async fn list(
    State(app): State<App>,
    caller: ServiceCaller,
    QueryOf(filter): QueryOf<LostChargeQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    page(&app, filter, listing).await
}

/// `POST /api/services/lost-charges`: reports a charge. The charge completes its order if that is still possible;
/// otherwise it is listed as lost.
#[utoipa::path(
    post, path = "/api/services/lost-charges", tag = "services", security(("service" = [])), request_body = LostChargeRecord,
    responses((status = 200, description = "Recorded, or already recorded"))
)]
pub async fn record(
    State(app): State<App>,
    caller: ServiceCaller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let LostChargeRecord { intent_id, guest_email, order_id: order, amount_minor, currency } = body.parse()?;
    return_address(&app, &headers, order, guest_email).await?;
    propose(&app, &headers, Command::RecordLostCharge { intent_id, order, amount_minor, currency }).await
}

/// `POST /api/services/lost-charges/:key/movements`: enters the refunds and disputes of a lost charge in its journal.
/// `key` is the provider's id of the charge.
#[utoipa::path(
    post, path = "/api/services/lost-charges/{key}/movements", tag = "services", security(("service" = [])),
    request_body = LostChargeMovements, responses((status = 200, description = "Recorded, or already recorded"))
)]
pub async fn record_lost_movements(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(intent_id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let LostChargeMovements { found, report } = body.parse()?;
    let found = take_in(&app, &headers, found).await?;
    propose(&app, &headers, Command::RecordLostMovements { intent_id, found, report: Box::new(report.into()) }).await
}

/// `POST /api/services/lost-charges/:key/in-transit`: lists a lost charge that its bank is still processing, or drops it
/// again.
#[utoipa::path(
    post, path = "/api/services/lost-charges/{key}/in-transit", tag = "services", security(("service" = [])),
    request_body = ChargeInTransit, responses((status = 200, description = "Recorded, or already recorded"))
)]
pub async fn record_in_transit(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(intent_id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let ChargeInTransit { found } = body.parse()?;
    let found = take_in(&app, &headers, found).await?;
    propose(&app, &headers, Command::RecordChargeInTransit { intent_id, found, tagged: Default::default() }).await
}

/// Returns a found charge as commands name it, after its guest has their address back.
async fn take_in(
    app: &App,
    headers: &HeaderMap,
    found: Option<FoundCharge>,
) -> Result<Option<(OrderId, u64, Currency)>, ApiError> {
    let Some(FoundCharge { guest_email, order_id, amount_minor, currency }) = found else { return Ok(None) };
    return_address(app, headers, order_id, guest_email).await?;
    Ok(Some((order_id, amount_minor, currency)))
}

/// Gives a guest the address that a restore has lost with their payment. It precedes the events about their charge.
async fn return_address(app: &App, headers: &HeaderMap, order: OrderId, email: Option<String>) -> Result<(), ApiError> {
    if let Some(email) = email {
        propose(app, headers, Command::RecordLostAddress { order, email, tagged: Default::default() }).await?;
    }
    Ok(())
}

async fn propose(app: &App, headers: &HeaderMap, command: Command) -> Result<Response, ApiError> {
    precondition::check_untagged(headers)?;
    let done = app.propose(Actor::Service(Service::Payments), None, command).await??;
    Ok(json(http::StatusCode::OK, &serde_json::Map::new(), done.decided_at))
}

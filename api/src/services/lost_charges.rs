//! Endpoints for the payments service to report and refund charges that a restored ledger has lost.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::entities::{LostCharge, LostChargeStatus};
use holdfast_ledger::id::OrderId;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use http::HeaderMap;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::paging::Listing;
use crate::extract::roles::ServiceCaller;
use crate::extract::{PageQuery, PathText, QueryOf, precondition};
use crate::model::payments::{LostChargeView, StatusName};
use crate::wire::error::ApiError;
use crate::wire::headers::json;
use crate::wire::shapes::{CurrencyCode, EntityId};

impl<'a> LostChargeView<'a> {
    pub fn new(intent_id: &'a str, charge: &LostCharge) -> LostChargeView<'a> {
        let status = match charge.status {
            LostChargeStatus::Open => StatusName::Open,
            LostChargeStatus::Refunding => StatusName::Refunding,
            LostChargeStatus::Refunded => StatusName::Refunded,
            LostChargeStatus::Kept => StatusName::Kept,
        };
        let (order_id, currency, found_at) = (charge.order, charge.currency, rfc3339(charge.found_ms));
        LostChargeView {
            intent_id: intent_id.into(),
            order_id,
            amount: Price::new(charge.amount_minor, currency),
            currency,
            status,
            found_at,
        }
    }
}

/// The filter of the list.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct LostChargeQuery {
    /// `all`: also those that were refunded or kept.
    state: Option<String>,
}

/// Responds with a page of lost charges.
pub async fn page(app: &App, filter: LostChargeQuery, listing: Listing) -> Result<Response, ApiError> {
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
    listing: Listing,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    page(&app, filter, listing).await
}

/// A captured charge that belongs to no payment in the ledger.
#[derive(Deserialize, ToSchema)]
#[schema(as = LostChargeRecord)]
#[serde(rename_all = "camelCase")]
struct RecordBody {
    intent_id: String,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    amount_minor: u64,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
}

/// `POST /api/services/lost-charges`: reports a charge. The charge completes its order if that is still possible;
/// otherwise it is listed as lost. Requires cluster version 6.
#[utoipa::path(
    post, path = "/api/services/lost-charges", tag = "services", security(("service" = [])), request_body = RecordBody,
    responses((status = 200, description = "Recorded, or already recorded"))
)]
pub async fn record(
    State(app): State<App>,
    caller: ServiceCaller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let RecordBody { intent_id, order_id: order, amount_minor, currency } = body.parse()?;
    propose(&app, &headers, Command::RecordLostCharge { intent_id, order, amount_minor, currency }).await
}

/// `POST /api/services/lost-charges/:key/refunded`: records that a lost charge was refunded. `key` is the provider's id
/// of the charge.
#[utoipa::path(
    post, path = "/api/services/lost-charges/{key}/refunded", tag = "services", security(("service" = [])),
    responses((status = 200, description = "Recorded, or already recorded"))
)]
pub async fn record_refunded(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(intent_id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    propose(&app, &headers, Command::SettleLostCharge { intent_id, status: LostChargeStatus::Refunded }).await
}

async fn propose(app: &App, headers: &HeaderMap, command: Command) -> Result<Response, ApiError> {
    precondition::check_untagged(headers)?;
    super::check_version(app, &command)?;
    let done = app.propose(Actor::Service(Service::Payments), None, command).await??;
    Ok(json(http::StatusCode::OK, &serde_json::Map::new(), done.decided_at))
}

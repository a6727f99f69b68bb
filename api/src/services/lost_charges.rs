//! Endpoints for the payments service to report and refund charges that a restored ledger has lost.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::journal::ChargeReport;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Actor, Command, LostChargeReport, Service};
use holdfast_ledger::entities::{LostCharge, LostChargeStatus};
use holdfast_ledger::id::{OrderId, RefundId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use http::HeaderMap;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use super::payments::parse_dispute;
use super::payments_refunds::ReportedBody;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::roles::ServiceCaller;
use crate::extract::{PageQuery, PathText, QueryOf, precondition};
use crate::model::payments::{LostChargeView, StatusName};
use crate::routes::payments::dispute_status;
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
        let (account, refund_id) = (charge.account(), charge.requested_refund());
        let is_sent = charge.status == LostChargeStatus::Refunding && !charge.refunds.is_empty() && refund_id.is_none();
        LostChargeView {
            intent_id: intent_id.into(),
            order_id,
            amount: Price::new(charge.amount_minor, currency),
            currency,
            status,
            left: Price::new(account.kept_minor + account.failed_minor, currency),
            balance: account.into(),
            dispute: charge.dispute.map(dispute_status),
            refund_failure: charge.refunds.iter().find_map(|(_, refund)| refund.failure.clone()),
            refund_id,
            awaits_provider: is_sent.then_some(true),
            found_at,
            journal: charge.journal().map(Into::into),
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

/// A captured charge that belongs to no payment in the ledger.
#[derive(Deserialize, ToSchema)]
#[schema(as = LostChargeRecord)]
#[serde(rename_all = "camelCase")]
struct RecordBody {
    intent_id: String,
    /// The address that a guest gave with the payment. It is ignored below cluster version 8.
    guest_email: Option<String>,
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
    let RecordBody { intent_id, guest_email, order_id: order, amount_minor, currency } = body.parse()?;
    if let Some(email) = guest_email.filter(|_| crate::versions::has_order_addresses(app.cluster_version())) {
        propose(&app, &headers, Command::RecordLostAddress { order, email, tagged: Default::default() }).await?;
    }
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

/// What the provider knows about a lost charge.
#[derive(Deserialize, ToSchema)]
#[schema(as = LostChargeReport)]
#[serde(rename_all = "camelCase")]
struct ReportBody {
    /// With this, a charge that is not listed becomes a lost one.
    found: Option<FoundCharge>,
    /// All its refunds, oldest first.
    refunds: Vec<ReportedBody>,
    /// `opened`, `won` or `lost`.
    dispute: Option<String>,
    /// The cost of lost disputes about a part of the charge.
    #[serde(default)]
    disputed_minor: u64,
    rejected: Option<RejectedRefund>,
}

/// A charge whose money has gone back.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct FoundCharge {
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    amount_minor: u64,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
}

/// A requested refund that the provider does not make.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct RejectedRefund {
    #[schema(value_type = EntityId)]
    refund_id: RefundId,
    failure: String,
}

/// `POST /api/services/lost-charges/:key/report`: records the refunds and the dispute of a lost charge. Its status
/// follows from them. Requires cluster version 7.
#[utoipa::path(
    post, path = "/api/services/lost-charges/{key}/report", tag = "services", security(("service" = [])),
    request_body = ReportBody, responses((status = 200, description = "Recorded, or already recorded"))
)]
pub async fn report_lost_charge(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(intent_id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let ReportBody { found, refunds, dispute, disputed_minor, rejected } = body.parse()?;
    let unknown = || ApiError::bad_field("dispute", "invalid", "dispute must be opened, won or lost");
    let report = LostChargeReport {
        found: found.map(|found| (found.order_id, found.amount_minor, found.currency)),
        refunds: refunds.into_iter().map(Into::into).collect(),
        dispute: dispute.map(|name| parse_dispute(&name).ok_or_else(unknown)).transpose()?,
        disputed_minor,
        rejected: rejected.map(|rejected| (rejected.refund_id, rejected.failure)),
    };
    propose(&app, &headers, Command::ReportLostCharge { intent_id, report: Box::new(report) }).await
}

/// The refunds and disputes of a lost charge.
#[derive(Deserialize, ToSchema)]
#[schema(as = LostChargeMovements)]
struct MovementsBody {
    /// With this, a charge that is not listed becomes a lost one.
    found: Option<FoundCharge>,
    /// As in a payment's step `movements`.
    #[schema(value_type = Object)]
    report: ChargeReport,
}

/// `POST /api/services/lost-charges/:key/movements`: enters the refunds and disputes of a lost charge in its journal.
/// Requires cluster version 8.
#[utoipa::path(
    post, path = "/api/services/lost-charges/{key}/movements", tag = "services", security(("service" = [])),
    request_body = MovementsBody, responses((status = 200, description = "Recorded, or already recorded"))
)]
pub async fn record_lost_movements(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(intent_id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let MovementsBody { found, report } = body.parse()?;
    let found = found.map(|found| (found.order_id, found.amount_minor, found.currency));
    propose(&app, &headers, Command::RecordLostMovements { intent_id, found, report: Box::new(report.into()) }).await
}

async fn propose(app: &App, headers: &HeaderMap, command: Command) -> Result<Response, ApiError> {
    precondition::check_untagged(headers)?;
    let done = app.propose(Actor::Service(Service::Payments), None, command).await??;
    Ok(json(http::StatusCode::OK, &serde_json::Map::new(), done.decided_at))
}

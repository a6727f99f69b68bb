//! The payments service's work on sellers' accounts and transfers, and its reports.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::payments::payouts::{
    AccountTask, OpenRequest, PayoutRecord, TransferComparison, TransferDifference, Work,
};
use holdfast_ledger::command::{Actor, Command, PayoutReport, Service};
use holdfast_ledger::entities::{PayoutAccount, PayoutRequest};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::{PAGE_ROWS_MAX, REPORTED_TRANSFERS_MAX};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::query::{BalanceFilter, Cursor};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::payouts::PayoutTermsView;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::roles::ServiceCaller;
use crate::extract::{PathText, QueryOf};
use crate::wire::error::ApiError;
use crate::wire::fields::{Members, path_id};
use crate::wire::headers::json;
use crate::wire::shapes::EntityId;

/// The service works on a page at once. Pages are short, so that it soon notices a pause.
const WORK_ROWS_MAX: usize = 4;

fn work(app: &App, state: &Ledger, seller: Option<UserId>, after: Option<&Cursor>) -> Result<Work, StoreError> {
    let (control, mut accounts) = (state.payout_control()?, Vec::new());
    for (seller, PayoutAccount { task, connected: account, .. }) in query::payout_account_tasks(state, WORK_ROWS_MAX)? {
        let email = query::personal(state, seller)?.map(|personal| personal.email).unwrap_or_default();
        accounts.extend(task.map(|task| AccountTask { seller, task: task.id, email, country: task.country, account }));
    }
    let requested = match seller {
        Some(seller) => query::balances(state, BalanceFilter::Seller(seller), after, PAGE_ROWS_MAX)?,
        None => query::balances(state, BalanceFilter::Requested, after, WORK_ROWS_MAX)?,
    };
    let mut transfers = Vec::new();
    for row in requested.rows {
        let is_stale = query::is_request_stale(state, &row)?;
        let Some(PayoutRequest { id: payout, amount_minor, account, .. }) = row.balance.request else { continue };
        let (seller, currency, failure) = (row.key.seller, row.key.currency, row.balance.failure);
        transfers.push(OpenRequest { payout, seller, currency, amount_minor, account, failure, is_stale });
    }
    Ok(Work {
        provider: state.deployment()?.provider.into(),
        lineage: state.meta().lineage,
        paused: control.policy.paused,
        may_transfer: query::may_transfer(state)?,
        compare_since: control.compare_since_ms().map(|since_ms| since_ms / 1_000),
        return_url: format!("{}/sell/payouts?returned=true", app.shop().public_url),
        accounts,
        transfers,
        next: requested.next.map(|next| next.to_string()),
    })
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct WorkQuery {
    /// The `next` of the last response.
    after: Option<String>,
    /// Only the requests for this seller.
    #[param(value_type = Option<EntityId>)]
    seller: Option<UserId>,
}

/// `GET /api/services/payouts`: returns the first tasks of accounts, and a few requests of transfers.
#[utoipa::path(
    get, path = "/api/services/payouts", tag = "services", security(("service" = [])),
    params(WorkQuery),
    responses((status = 200, description = "The work", body = Work))
)]
pub async fn payout_work(
    State(app): State<App>,
    caller: ServiceCaller,
    QueryOf(WorkQuery { after, seller }): QueryOf<WorkQuery>,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let after = after.and_then(|after| after.parse().ok());
    let seen = app.read(Consistency::Linearizable, |state| work(&app, state, seller, after.as_ref())).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}

impl Members for PayoutRecord {}

#[derive(Serialize, ToSchema)]
#[schema(as = PayoutReported)]
#[serde(rename_all = "camelCase")]
pub struct ReportedView {
    pub changed: bool,
}

/// `POST /api/services/payouts`: records what the provider has said. A repeated report changes nothing.
#[utoipa::path(
    post, path = "/api/services/payouts", tag = "services", security(("service" = [])),
    request_body = PayoutRecord,
    responses((status = 200, description = "It is recorded", body = ReportedView))
)]
pub async fn record_payout_report(
    State(app): State<App>,
    caller: ServiceCaller,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let PayoutRecord { provider, report } = body.parse_known()?;
    let command = Command::RecordPayoutReport { provider: provider.into(), report, tagged: Default::default() };
    let done = app.propose(Actor::Service(Service::Payments), None, command).await??;
    Ok(json(StatusCode::OK, &ReportedView { changed: done.reply != Reply::Unchanged }, done.index))
}

impl Members for TransferComparison {}

/// `POST /api/services/transfer-comparisons`: compares some of the provider's transfers with the books, and can book
/// what they lack.
#[utoipa::path(
    post, path = "/api/services/transfer-comparisons", tag = "services", security(("service" = [])),
    request_body = TransferComparison,
    responses((status = 200, description = "What the books lacked", body = Vec<TransferDifference>))
)]
pub async fn compare_transfers(
    State(app): State<App>,
    caller: ServiceCaller,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let TransferComparison { provider, mut transfers, record } = body.parse_known()?;
    if transfers.len() > REPORTED_TRANSFERS_MAX {
        return Err(ApiError::bad_field("transfers", "invalid", format!("Send at most {REPORTED_TRANSFERS_MAX}")));
    }
    let compare = |state: &Ledger| {
        let mut differences = Vec::new();
        for reported in &transfers {
            differences.extend(state.unbooked(provider.into(), reported)?.map(|unbooked| TransferDifference {
                id: reported.id.clone(),
                seller: unbooked.seller,
                currency: reported.currency,
                transfer_minor: unbooked.transfer_minor,
                reversed_minor: unbooked.reversed_minor,
            }));
        }
        Ok(differences)
    };
    let seen = app.read(Consistency::Linearizable, compare).await?;
    transfers.retain(|reported| seen.value.iter().any(|difference| difference.id == reported.id));
    let mut index = seen.index;
    if record && !transfers.is_empty() {
        let report = Box::new(PayoutReport::Listed(transfers));
        let command = Command::RecordPayoutReport { provider: provider.into(), report, tagged: Default::default() };
        index = app.propose(Actor::Service(Service::Payments), None, command).await??.index;
    }
    Ok(json(StatusCode::OK, &seen.value, index))
}

/// `GET /api/services/users/:id/terms`: returns how a seller is paid, for their emails.
#[utoipa::path(
    get, path = "/api/services/users/{id}/terms", tag = "services", security(("service" = [])),
    responses((status = 200, description = "The terms", body = PayoutTermsView))
)]
pub async fn terms_of_seller(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let seen = app.read(Consistency::Stale, |state| state.payout_control()).await?;
    Ok(json(StatusCode::OK, &PayoutTermsView::new(&seen.value.policy, path_id(&id, "id")?), seen.index))
}

//! The payments service's work on sellers' accounts and transfers, and its reports.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::payments::payouts::{AccountTask, OpenRequest, PayoutRecord, Work};
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::entities::{PayoutAccount, PayoutRequest};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::query::{BalanceFilter, Cursor, SellerBalance};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::roles::ServiceCaller;
use crate::extract::{PathText, QueryOf};
use crate::model::payouts::PayoutTermsView;
use crate::wire::error::ApiError;
use crate::wire::fields::{Members, path_id};
use crate::wire::headers::json;

/// The service works on a page at once. Pages are short, so that it soon notices a pause.
const WORK_ROWS_MAX: usize = 4;

fn work(app: &App, state: &Ledger, after: Option<&Cursor>) -> Result<Work, StoreError> {
    let (control, mut accounts) = (state.payout_control()?, Vec::new());
    for (seller, PayoutAccount { task, connected: account, .. }) in query::payout_account_tasks(state, WORK_ROWS_MAX)? {
        let email = query::personal(state, seller)?.map(|personal| personal.email).unwrap_or_default();
        accounts.extend(task.map(|task| AccountTask { seller, task: task.id, email, country: task.country, account }));
    }
    let request = |SellerBalance { key, balance, .. }| {
        let PayoutRequest { id: payout, amount_minor, account, .. } = balance.request?;
        let (seller, currency, failure) = (key.seller, key.currency, balance.failure);
        Some(OpenRequest { payout, seller, currency, amount_minor, account, failure })
    };
    let requested = query::balances(state, BalanceFilter::Requested, after, WORK_ROWS_MAX)?;
    Ok(Work {
        provider: state.deployment()?.provider.into(),
        lineage: state.meta().lineage,
        paused: control.policy.paused,
        may_transfer: control.may_transfer(),
        compare_since: control.compare_since_ms().map(|since_ms| since_ms / 1_000),
        return_url: format!("{}/sell/payouts?returned=true", app.shop().public_url),
        accounts,
        transfers: requested.rows.into_iter().filter_map(request).collect(),
        next: requested.next.map(|next| next.to_string()),
    })
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct WorkQuery {
    /// The `next` of the last response.
    after: Option<String>,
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
    QueryOf(WorkQuery { after }): QueryOf<WorkQuery>,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let after = after.and_then(|after| after.parse().ok());
    let seen = app.read(Consistency::Linearizable, |state| work(&app, state, after.as_ref())).await?;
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

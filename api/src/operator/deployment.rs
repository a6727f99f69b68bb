//! Cluster-wide settings for all nodes and services: the payment provider, and whether events are relayed to a broker.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::payments::deployment::ProviderKind;
use holdfast_events::wire::payments::steps::is_token_rejection;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Payment, PaymentStatus, Provider};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::idempotency;
use crate::extract::roles::{Operator, OperatorReader};
use crate::wire::error::ApiError;
use crate::wire::fields::Members;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::IdempotencyParam;

/// The cluster-wide settings.
#[derive(Serialize, ToSchema)]
#[schema(as = Deployment)]
#[serde(rename_all = "camelCase")]
struct DeploymentView {
    /// Nodes and services with a less real provider take no payments.
    provider: ProviderKind,
    /// A node has stated that a service takes the payments, so the sandbox within a node takes none. Setting the
    /// provider `sandbox` ends that.
    payments_elsewhere: bool,
    /// A leader without a broker keeps the events for a leader that has one.
    relays_events: bool,
    /// The ledger was restored, and no charge starts until the payments service has reconciled it with the provider.
    awaits_reconciliation: bool,
    /// How many tokens Stripe has rejected since the last payment that succeeded, among the last 100 payments. Several
    /// mean that the card form has the publishable key of another account, or the wrong options.
    rejected_tokens: u32,
}

impl DeploymentView {
    fn read(state: &Ledger) -> Result<DeploymentView, StoreError> {
        let deployment = state.deployment()?;
        Ok(DeploymentView {
            provider: deployment.provider.into(),
            payments_elsewhere: deployment.payments_elsewhere,
            relays_events: deployment.relays_events,
            awaits_reconciliation: deployment.unreconciled_from.is_some(),
            rejected_tokens: if deployment.provider == Provider::Sandbox { 0 } else { rejected_tokens(state)? },
        })
    }
}

fn rejected_tokens(state: &Ledger) -> Result<u32, StoreError> {
    let newest = query::last_payments_upto(state, state.meta().lineage, PAGE_ROWS_MAX)?;
    let has_succeeded = |payment: &Payment| payment.status == PaymentStatus::Authorized || payment.is_captured();
    let unpaid = newest.iter().map(|(_, payment)| payment).take_while(|payment| !has_succeeded(payment));
    let declined = unpaid.filter(|payment| payment.status == PaymentStatus::Declined);
    Ok(declined.filter(|payment| payment.failure.as_deref().is_some_and(is_token_rejection)).count() as u32)
}

fn respond(seen: &Reading<DeploymentView>) -> Response {
    json(StatusCode::OK, &seen.value, seen.index)
}

/// `GET /api/operator/deployment`: returns the cluster's payment provider, and whether it has a broker.
#[utoipa::path(
    get, path = "/api/operator/deployment", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The deployment", body = DeploymentView))
)]
pub async fn show(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    Ok(respond(&app.read(Consistency::Linearizable, DeploymentView::read).await?))
}

/// The settings to change. An omitted one is unchanged.
#[derive(Deserialize, ToSchema)]
#[schema(as = DeploymentChange)]
#[serde(rename_all = "camelCase")]
struct ChangeBody {
    provider: Option<ProviderKind>,
    relays_events: Option<bool>,
}

impl Members for ChangeBody {}

/// `PUT /api/operator/deployment`: switches back to a less real provider, or stops relaying to a broker. First stop the
/// processes that have the old settings, or they record them again.
#[utoipa::path(
    put, path = "/api/operator/deployment", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = ChangeBody,
    responses((status = 200, description = "The changed deployment", body = DeploymentView))
)]
pub async fn change(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<ChangeBody, DeploymentView>();
    let ChangeBody { provider, relays_events } = body.parse_known()?;
    let command = Command::SetDeployment { provider: provider.map(Into::into), relays_events };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(respond(&app.read_own(done.index, DeploymentView::read).await?), done.replayed))
}

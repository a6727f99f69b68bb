//! Endpoints for the payments service: reading and recording the cluster's provider, its rate limit, and
//! reconciliation after a restore.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::payments::deployment::{Deployment, DeploymentRecord};
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, ReadQuery, precondition};
use crate::wire::error::ApiError;
use crate::wire::headers::json;

/// The number of recent payments that are searched for the last charge.
const RECENT_PAYMENTS: usize = 100;
/// After a restore that has left no record, the service reconciles charges up to this age.
const UNRECORDED_WINDOW_MS: u64 = 30 * 86_400_000;

/// Returns whether the newest of the recent payments that has a charge was made since the last restore.
fn has_charged(state: &Ledger) -> Result<bool, StoreError> {
    let lineage = state.meta().lineage;
    let recent = query::last_payments_upto(state, lineage, RECENT_PAYMENTS)?;
    Ok(recent.iter().find(|(_, payment)| payment.intent_id.is_some()).is_some_and(|(id, _)| id.0.lineage() == lineage))
}

fn read_deployment(state: &Ledger) -> Result<Deployment, StoreError> {
    let (meta, deployment) = (state.meta(), state.deployment()?);
    // A restore below version 6 has left no record. Until the service has made a charge since, the ledger cannot tell.
    let may_lack_record = meta.lineage > 0 && deployment.restored_ms == 0 && deployment.unreconciled_from.is_none();
    let (restored_from, earliest_ms) = match may_lack_record && !has_charged(state)? {
        true => (meta.lineage.checked_sub(1), meta.now_ms.saturating_sub(UNRECORDED_WINDOW_MS)),
        false => (deployment.unreconciled_from, 0),
    };
    // The backup is at least as new as its last payment.
    let last = restored_from.map(|lineage| query::last_payments_upto(state, lineage, RECENT_PAYMENTS)).transpose()?;
    let since_ms = last.as_ref().map(|last| last.first().map_or(0, |(_, payment)| payment.created_ms).max(earliest_ms));
    Ok(Deployment {
        provider: deployment.provider.into(),
        payments_per_second: query::provider_rate(state)?,
        payments_elsewhere: deployment.payments_elsewhere,
        lineage: meta.lineage,
        cluster_version: meta.version,
        shop_names: query::shop_names(state)?,
        restored_at: (deployment.restored_ms > 0).then_some(deployment.restored_ms / 1_000),
        unreconciled_since: since_ms.map(|since_ms| since_ms / 1_000),
        last_intent_id: last.into_iter().flatten().find_map(|(_, payment)| payment.intent_id),
        has_payout_work: query::has_payout_work(state)?,
        has_payouts: query::has_payouts(state),
        has_lost_charges: !query::lost_charges_unsettled(state, None, 1)?.rows.is_empty(),
        payment_methods: query::payment_methods(state)?.methods.iter().map(|method| method.name().into()).collect(),
    })
}

/// `GET /api/services/deployment`: returns the cluster's payment provider, and whether a restore has to be reconciled.
#[utoipa::path(
    get, path = "/api/services/deployment", tag = "services", security(("service" = [])), params(ReadQuery),
    responses((status = 200, description = "The deployment", body = Deployment))
)]
pub async fn show(
    State(app): State<App>,
    caller: ServiceCaller,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let seen = app.read(freshness, read_deployment).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}

/// `POST /api/services/deployment`: records the provider, its rate limit, or a reconciliation.
#[utoipa::path(
    post, path = "/api/services/deployment", tag = "services", security(("service" = [])), request_body = DeploymentRecord,
    responses((status = 200, description = "Recorded, or already recorded", body = Deployment))
)]
pub async fn record(
    State(app): State<App>,
    caller: ServiceCaller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    precondition::check_untagged(&headers)?;
    let DeploymentRecord { provider, reconciled, payments_per_second } = body.parse()?;
    let provider = provider.map(|name| Command::SetDeployment { provider: Some(name.into()), relays_events: None });
    let reconciled = reconciled.map(|lineage| Command::RecordReconciled { lineage });
    let rate = payments_per_second.map(|payments_per_s| Command::RecordProviderRate { payments_per_s });
    for command in [provider, reconciled, rate].into_iter().flatten() {
        app.propose(Actor::Service(caller.0), None, command).await??;
    }
    let seen = app.read(Consistency::Linearizable, read_deployment).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}

//! The ledger's list of lost charges: money that no order accounts for. It was captured after the backup of a restored
//! ledger, or has arrived too late for its order and could not be refunded. The service refunds those that the ledger or an operator has marked for it.
//!
//! From cluster version 7, the ledger is told of all their refunds and disputes, and derives their status.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use holdfast_events::wire::journal::{ChargeReport, Rejection};
use holdfast_events::wire::name;
use holdfast_events::wire::payments::lost_charges::{
    FoundCharge, LostChargeMovements, LostChargeRecord, LostChargeReport, LostChargeView, RejectedRefund, StatusName,
};
use holdfast_ledger::id::{OrderId, RefundId};
use serde_json::{Value, json};
use tokio::time::Instant;
use tracing::{info, warn};

use super::compat::outside_refunds::reported;
use super::deployment::read_deployment;
use super::journal;
use super::provider::{ChargeStatus, Intent, PaymentProvider, ProviderError, Refund, cut};
use super::reconcile::{ROWS_MAX, ReconcileError};
use crate::client::{RequestError, Signed};
use crate::versions::Versioned;

const PATH: &str = "/api/services/lost-charges";
/// The first backoff of a refund that has not arrived.
const BACKOFF_MIN: Duration = Duration::from_secs(1);

/// Returns the gauge of lost charges that are neither refunded nor kept by an operator.
pub(super) fn gauge() -> metrics::Gauge {
    metrics::gauge!("holdfast_payments_lost_charges")
}

/// Returns the idempotency key of a step for a charge without a payment.
pub(super) fn provider_key(order: OrderId, step: &str, intent_id: &str) -> String {
    format!("{order}:0:{step}:{intent_id}")
}

fn found_charge(order_id: OrderId, intent: &Intent) -> Result<FoundCharge, ProviderError> {
    let unknown = |_| ProviderError::Fault(format!("a charge has the unknown currency {}", intent.currency));
    Ok(FoundCharge { order_id, amount_minor: intent.amount_minor, currency: intent.currency.parse().map_err(unknown)? })
}

/// Reports a captured charge that no payment names. The ledger decides about it.
pub(super) async fn record(api: &Signed, order: OrderId, intent: &Intent) -> Result<(), ReconcileError> {
    let FoundCharge { order_id, amount_minor, currency } = found_charge(order, intent)?;
    let guest_email = intent.guest_email.clone();
    let body = LostChargeRecord { intent_id: intent.id.clone(), guest_email, order_id, amount_minor, currency };
    Ok(api.post::<Value>(PATH, &body).await.map(drop)?)
}

/// Records that a charge was refunded, if it is a lost one.
pub(super) async fn record_refunded(api: &Signed, intent_id: &str) -> Result<(), RequestError> {
    match api.post::<Value>(&format!("{PATH}/{intent_id}/refunded"), &json!({})).await {
        Err(RequestError::Refused { status: 404 | 409, .. }) => Ok(()),
        recorded => recorded.map(drop),
    }
}

/// Reports the refunds and disputes of a charge, if it is a lost one. With `found`, its order, it becomes one.
/// `rejected` is a requested refund that the provider does not make, with the reason.
pub(super) async fn report(
    api: &Signed,
    provider: &dyn PaymentProvider,
    intent: &Intent,
    found: Option<OrderId>,
    rejected: Option<(RefundId, &str)>,
) -> Result<(), ReconcileError> {
    let back = provider.money_back(intent).await?;
    let found = found.map(|order| found_charge(order, intent)).transpose()?;
    let recorded = if read_deployment(api).await?.takes_movements() {
        let rejected =
            rejected.map(|(refund_id, why)| Rejection { refund_id, attempt: 0, failure: Some(cut(why).into()) });
        let report = ChargeReport { rejected, ..journal::report(&back.refunds, Some(&back.disputes)) };
        api.post::<Value>(&format!("{PATH}/{}/movements", intent.id), &LostChargeMovements { found, report }).await
    } else {
        let report = LostChargeReport {
            found,
            refunds: reported(back.refunds.iter()),
            dispute: back.dispute.map(name),
            disputed_minor: back.disputed_minor,
            rejected: rejected.map(|(refund_id, why)| RejectedRefund { refund_id, failure: cut(why).into() }),
        };
        api.post(&format!("{PATH}/{}/report", intent.id), &report).await
    };
    match recorded {
        Err(error) if error.code() == Some("payment_not_found") => Ok(()),
        recorded => Ok(recorded.map(drop)?),
    }
}

/// Returns all lost charges, with the settled ones.
pub(super) async fn all(api: &Signed) -> Result<Vec<LostChargeView>, RequestError> {
    api.pages(&format!("{PATH}?state=all"), ROWS_MAX).await
}

/// Carries out the refunds of lost charges.
pub(super) struct Refunds {
    /// Whether the last poll found an unsettled charge.
    pub has_rows: bool,
    backoff: Backoff,
    /// The last delay and the next attempt of each refund that has not arrived.
    retries: BTreeMap<(String, Option<RefundId>), (Duration, Instant)>,
}

impl Refunds {
    pub(super) fn new(backoff_max: Duration) -> Refunds {
        Refunds { has_rows: false, backoff: Backoff::new(BACKOFF_MIN, backoff_max), retries: BTreeMap::new() }
    }

    /// Reads the unsettled charges, and requests the refunds that are due. `has_records`: the cluster is at version 7.
    pub(super) async fn poll(
        &mut self,
        api: &Signed,
        provider: &dyn PaymentProvider,
        has_records: bool,
    ) -> Result<(), RequestError> {
        let rows = api.pages::<LostChargeView>(PATH, ROWS_MAX).await?;
        gauge().set(rows.len() as f64);
        self.has_rows = !rows.is_empty();
        let earlier = std::mem::take(&mut self.retries);
        for row in rows.into_iter().filter(|row| row.status == StatusName::Refunding) {
            let key = (row.intent_id.clone(), row.refund_id);
            let retry = earlier.get(&key).copied();
            if let Some(retry) = retry.filter(|(_, due)| *due > Instant::now()) {
                self.retries.insert(key, retry);
                continue;
            }
            if let Err(why) = advance(api, provider, &row, has_records).await {
                warn!(intent = row.intent_id, %why, "a lost charge cannot be refunded; retrying with backoff");
            }
            let delay = self.backoff.after(retry.map(|(delay, _)| delay));
            self.retries.insert(key, (delay, Instant::now() + delay));
        }
        Ok(())
    }
}

/// Requests the refund of a charge unless the provider has it, and records its state.
async fn advance(
    api: &Signed,
    provider: &dyn PaymentProvider,
    row: &LostChargeView,
    has_records: bool,
) -> Result<(), ReconcileError> {
    let intent_id = row.intent_id.as_str();
    let state = match row.awaits_provider == Some(true) {
        true => Refund::Pending,
        false => match refund(provider, row).await {
            Err(ProviderError::Refused(why) | ProviderError::Declined(why)) => Refund::Failed(why),
            state => state?,
        },
    };
    match &state {
        Refund::Arrived => info!(intent = intent_id, order = %row.order_id, "a lost charge was refunded"),
        Refund::Failed(why) => warn!(intent = intent_id, why, "the refund of a lost charge has failed"),
        Refund::Pending => {}
    }
    if has_records {
        let rejected = row.refund_id.zip(state.failure());
        report(api, provider, &provider.inspect(intent_id).await?, None, rejected).await?;
    } else if state == Refund::Arrived {
        record_refunded(api, intent_id).await?;
    }
    Ok(())
}

/// Refunds all that is left of a charge. Each request of the ledger has its own idempotency key.
async fn refund(provider: &dyn PaymentProvider, row: &LostChargeView) -> Result<Refund, ProviderError> {
    let (order, intent_id) = (row.order_id, row.intent_id.as_str());
    let step = row.refund_id.map_or("refund".into(), |refund| format!("refund-{refund}"));
    match provider.refund(&provider_key(order, &step, intent_id), intent_id).await {
        Ok(refund @ (Refund::Arrived | Refund::Pending)) => Ok(refund),
        // An operator may have refunded it at the provider.
        _ if provider.inspect(intent_id).await?.standing == ChargeStatus::Refunded => Ok(Refund::Arrived),
        failed => failed,
    }
}

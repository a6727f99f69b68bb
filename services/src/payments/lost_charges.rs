//! The ledger's list of lost charges: money that no order accounts for. It was captured after the backup of a restored
//! ledger, or has arrived too late for its order.
//!
//! From cluster version 7, the ledger is told of all their refunds and disputes, and derives their status.

use holdfast_events::wire::journal::{ChargeReport, Rejection};
use holdfast_events::wire::name;
use holdfast_events::wire::payments::lost_charges::{
    ChargeInTransit, FoundCharge, LostChargeMovements, LostChargeRecord, LostChargeReport, LostChargeView,
    RejectedRefund,
};
use holdfast_ledger::id::OrderId;
use serde_json::{Value, json};

use super::compat::outside_refunds::reported;
use super::deployment::read_deployment;
use super::journal;
use super::provider::{Intent, PaymentProvider, ProviderError};
use super::reconcile::{ROWS_MAX, ReconcileError};
use crate::client::{RequestError, Signed};
use crate::versions::Versioned;

const PATH: &str = "/api/services/lost-charges";

/// Returns the gauge of lost charges that are neither refunded nor kept by an operator, without the routine ones.
pub(super) fn gauge() -> metrics::Gauge {
    metrics::gauge!("holdfast_payments_lost_charges")
}

/// Returns the idempotency key of a step for a charge without a payment.
pub(super) fn provider_key(order: OrderId, step: &str, intent_id: &str) -> String {
    format!("{order}:0:{step}:{intent_id}")
}

fn found_charge(order_id: OrderId, intent: &Intent) -> Result<FoundCharge, ProviderError> {
    let unknown = |_| ProviderError::Fault(format!("a charge has the unknown currency {}", intent.currency));
    let currency = intent.currency.parse().map_err(unknown)?;
    Ok(FoundCharge { guest_email: intent.guest_email.clone(), order_id, amount_minor: intent.amount_minor, currency })
}

/// Reports a captured charge that no payment names. The ledger decides about it.
pub(super) async fn record(api: &Signed, order: OrderId, intent: &Intent) -> Result<(), ReconcileError> {
    let FoundCharge { guest_email, order_id, amount_minor, currency } = found_charge(order, intent)?;
    let body = LostChargeRecord { intent_id: intent.id.clone(), guest_email, order_id, amount_minor, currency };
    Ok(api.post::<Value>(PATH, &body).await.map(drop)?)
}

/// With `found`, its order, has the ledger remember a charge that its bank is processing. Without, ends that.
pub(super) async fn record_in_transit(
    api: &Signed,
    intent: &Intent,
    found: Option<OrderId>,
) -> Result<(), ReconcileError> {
    let body = ChargeInTransit { found: found.map(|order| found_charge(order, intent)).transpose()? };
    Ok(api.post::<Value>(&format!("{PATH}/{}/in-transit", intent.id), &body).await.map(drop)?)
}

/// Returns whether all of a captured charge was sent back, and that refund has failed. Its buyer is then owed the money,
/// so it must not complete an order too. Only a restored ledger can lack that refund.
pub(super) async fn was_returned(provider: &dyn PaymentProvider, intent: &Intent) -> Result<bool, ProviderError> {
    let refunds = provider.refunds(&intent.id, &intent.currency).await?;
    Ok(refunds.iter().any(|refund| refund.tag.is_none() && refund.amount_minor == intent.amount_minor))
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
    rejected: Option<Rejection>,
) -> Result<(), ReconcileError> {
    let back = provider.money_back(intent).await?;
    let found = found.map(|order| found_charge(order, intent)).transpose()?;
    let recorded = if read_deployment(api).await?.takes_movements() {
        let report = ChargeReport { rejected, ..journal::report(&back.refunds, Some(&back.disputes)) };
        api.post::<Value>(&format!("{PATH}/{}/movements", intent.id), &LostChargeMovements { found, report }).await
    } else {
        let report = LostChargeReport {
            found,
            refunds: reported(back.refunds.iter()),
            dispute: back.dispute.map(name),
            disputed_minor: back.disputed_minor,
            rejected: rejected.and_then(|it| Some(RejectedRefund { refund_id: it.refund_id, failure: it.failure? })),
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

/// Returns the lost charges that are neither refunded nor kept.
pub(super) async fn unsettled(api: &Signed) -> Result<Vec<LostChargeView>, RequestError> {
    api.pages(PATH, ROWS_MAX).await
}

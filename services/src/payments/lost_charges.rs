//! The ledger's list of lost charges: money that no order accounts for. It was captured after the backup of a restored
//! ledger, or has arrived too late for its order.
//!
//! The ledger is told of all their refunds and disputes, and derives their status.

use holdfast_events::wire::journal::{ChargeReport, Rejection};
use holdfast_events::wire::payments::lost_charges::{
    ChargeInTransit, FoundCharge, LostChargeMovements, LostChargeRecord, LostChargeView,
};
use holdfast_ledger::id::OrderId;
use serde_json::Value;

use super::journal;
use super::provider::{Intent, PaymentProvider, ProviderError, ProviderRefund, Refund};
use super::reconcile::{ROWS_MAX, ReconcileError};
use crate::client::{RequestError, Signed};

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

/// Reports that all of a lost charge was refunded, for a provider that does not list that refund.
pub(super) async fn report_unlisted(api: &Signed, row: &LostChargeView) -> Result<(), RequestError> {
    let amount_minor = row.balance.map_or(0, |balance| balance.kept_minor + balance.owed_minor);
    let refund = ProviderRefund::new(format!("re_{}_unlisted", row.intent_id), None, amount_minor, Refund::Arrived);
    send(api, &row.intent_id, LostChargeMovements { found: None, report: journal::report(&[refund], None) }).await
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
    let report = ChargeReport { rejected, ..journal::report(&back.refunds, Some(&back.disputes)) };
    Ok(send(api, &intent.id, LostChargeMovements { found, report }).await?)
}

async fn send(api: &Signed, intent_id: &str, movements: LostChargeMovements) -> Result<(), RequestError> {
    match api.post::<Value>(&format!("{PATH}/{intent_id}/movements"), &movements).await {
        Err(error) if error.code() == Some("payment_not_found") => Ok(()),
        recorded => recorded.map(drop),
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

//! Reads the ledger's payments, and reports their steps.

use holdfast_events::wire::name;
pub use holdfast_events::wire::payments::row::{ChargeBalance, PaymentRow, RefundRow, Revision};
use holdfast_events::wire::payments::steps::StepReport;
use holdfast_events::wire::refunds::RefundState;
use holdfast_events::wire::types::{PaymentStep, RefundStatus};
use holdfast_ledger::id::{OrderId, PaymentId};

use crate::client::{RequestError, Signed};

pub(super) async fn read_payment(api: &Signed, payment: PaymentId) -> Result<PaymentRow, RequestError> {
    api.get(&format!("/api/services/payments/{payment}")).await
}

/// Reads a new payment from the state that one node has, which saves a round trip between nodes. `None` unless it waits
/// for its intent there. Creating an intent charges nothing, and the ledger rejects its record if the row was outdated.
pub(super) async fn read_new_payment(api: &Signed, payment: PaymentId, lineage: u16) -> Option<PaymentRow> {
    let row: PaymentRow = api.get(&format!("/api/services/payments/{payment}?consistency=stale")).await.ok()?;
    let waits_for_intent = row.step() == Some(PaymentStep::Authorize) && row.intent_id.is_none() && row.is_awaited();
    (waits_for_intent && row.lineage == lineage).then_some(row)
}

/// Records a step, and returns the payment after it.
pub(super) async fn report_step(
    api: &Signed,
    payment: PaymentId,
    report: &StepReport,
) -> Result<PaymentRow, RequestError> {
    api.post(&format!("/api/services/payments/{payment}/{}", name(report.step())), report).await
}

/// Returns whether a refund has failed before version 7, and the ledger waits to learn its amount.
pub(super) fn lacks_failed_amount(row: &PaymentRow) -> bool {
    let is_recorded = row.refunds.iter().any(|refund| refund.status == RefundState::Failed);
    row.refund == Some(RefundStatus::Failed) && !is_recorded
}

/// Returns the payments of an order, or `None` if the ledger does not have the order.
pub(super) async fn payments_of(api: &Signed, order: OrderId) -> Result<Option<Vec<PaymentRow>>, RequestError> {
    match api.get(&format!("/api/services/orders/{order}/payments")).await {
        Err(error) if error.code() == Some("order_not_found") => Ok(None),
        response => response.map(Some),
    }
}

/// Returns a payment that waits for its authorisation.
#[cfg(test)]
pub(super) fn requested(number: u32) -> PaymentRow {
    use holdfast_ledger::id::Id;
    let row = serde_json::json!({
        "id": Id::mint(0, 1, number), "orderId": Id::mint(0, 2, number), "userId": Id::mint(0, 3, number),
        "orderStatus": holdfast_events::wire::types::OrderStatus::AwaitingPayment, "status": "requested",
        "next": "authorize", "attempt": 1, "amountMinor": 1999, "currency": "USD", "fence": "", "ageMs": 0,
    });
    serde_json::from_value(row).unwrap()
}

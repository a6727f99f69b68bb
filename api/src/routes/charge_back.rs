//! Chargebacks: orders whose payment was reversed by a lost dispute.

use holdfast_ledger::entities::{Dispute, Order};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;

use crate::app::Ledger;

/// Returns whether an order was charged back. Only the last payment of an order can have been captured.
pub fn is_charged_back(state: &Ledger, order: &Order) -> Result<bool, StoreError> {
    let payment = match order.payments.last() {
        Some(last) if !order.status.holds_tickets() => query::payment(state, *last)?,
        _ => None,
    };
    Ok(payment.is_some_and(|payment| payment.dispute == Some(Dispute::Lost)))
}

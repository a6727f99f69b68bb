//! Chargebacks: orders whose payment was reversed by a lost dispute.

use holdfast_ledger::entities::{Dispute, Order, Payment};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;

use crate::app::Ledger;

/// Returns whether an order was charged back. Only the last payment of an order can have been captured.
pub fn is_charged_back(state: &Ledger, order: &Order) -> Result<bool, StoreError> {
    let payment = order.payments.last().map_or(Ok(None), |last| query::payment(state, *last))?;
    Ok(has_lost_dispute(order, payment.as_ref()))
}

/// Like [`is_charged_back`], for a caller who has the last payment.
pub fn has_lost_dispute(order: &Order, last_payment: Option<&Payment>) -> bool {
    !order.status.holds_tickets() && last_payment.is_some_and(|payment| payment.dispute == Some(Dispute::Lost))
}

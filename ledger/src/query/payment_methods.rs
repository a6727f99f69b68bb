//! The ways in which a shop's buyers, and the buyer of one order, can pay.

use super::tickets::ticket;
use crate::entities::{Order, PaymentMethod, PaymentMethods};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

pub fn payment_methods<S: Read>(state: &State<S>) -> Result<PaymentMethods, StoreError> {
    Ok(state.row(Table::PaymentMethods, &[])?.unwrap_or_default())
}

/// Returns the shop's methods, or only cards if the order was placed too long before one of its events.
pub fn methods_of_order<S: Read>(state: &State<S>, order: &Order) -> Result<Vec<PaymentMethod>, StoreError> {
    let shop = payment_methods(state)?;
    for line in order.lines.iter().filter(|_| shop.methods.len() > 1) {
        let starts_ms = ticket(state, line.ticket)?.and_then(|ticket| ticket.details.starts_ms);
        if starts_ms.is_some_and(|starts_ms| shop.is_too_early(order.created_ms, starts_ms)) {
            return Ok(vec![PaymentMethod::Card]);
        }
    }
    Ok(shop.methods)
}

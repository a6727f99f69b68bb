//! Records sales and refunds as facts. Since version 6 of the cluster.
//!
//! The provider refunds an amount of an order, not a ticket. Each change of that amount is shared among the order's
//! sales in proportion, so that what all sellers lose is exactly what went back.

use crate::entities::{Order, RefundCause, Sale, SaleRefund};
use crate::entry::Entry;
use crate::id::OrderId;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    /// Records the sales of an order, unless it has them. An older order may already have a refunded amount.
    pub fn record_sales(&mut self, id: OrderId, order: &Order, sold_ms: u64) -> Result<(), StoreError> {
        if !self.has_shows() {
            return Ok(());
        }
        for (at, line) in order.lines.iter().enumerate() {
            let ticket = self.ticket_required(line.ticket)?;
            let key = keys::sale(ticket.seller, id, line.ticket);
            if at == 0 && self.state.store.get(Table::Sales, &key)?.is_some() {
                return Ok(());
            }
            let sale = Sale {
                title: line.title.clone(),
                details: ticket.details,
                zone: ticket.timing.zone,
                show: ticket.show,
                price_minor: line.price_minor,
                currency: order.currency,
                sold_ms,
                refunded_minor: 0,
                refunds: 0,
            };
            self.state.insert(Table::Sales, &key, &sale)?;
        }
        Ok(())
    }

    /// Records that `refunded_minor` of an order have gone back in all, at `refunded_ms`.
    pub fn record_refund(
        &mut self,
        id: OrderId,
        order: &Order,
        (refunded_minor, cause): (u64, RefundCause),
        refunded_ms: u64,
    ) -> Result<(), StoreError> {
        if !self.has_shows() {
            return Ok(());
        }
        let mut sales = Vec::with_capacity(order.lines.len());
        for line in &order.lines {
            let key = keys::sale(self.ticket_required(line.ticket)?.seller, id, line.ticket);
            sales.push((key, self.state.row_required::<Sale>(Table::Sales, &key)?));
        }
        let was_minor: u64 = sales.iter().map(|(_, sale)| sale.refunded_minor).sum();
        let (sign, cause) = if refunded_minor < was_minor { (-1, RefundCause::Reversal) } else { (1, cause) };
        let room = |sale: &Sale| if sign < 0 { sale.refunded_minor } else { sale.price_minor - sale.refunded_minor };
        let weights: Vec<u64> = sales.iter().map(|(_, sale)| room(sale)).collect();
        let shares = shares(refunded_minor.abs_diff(was_minor), &weights);
        for ((key, mut sale), share) in sales.into_iter().zip(shares).filter(|(_, share)| *share > 0) {
            let refund = SaleRefund { amount_minor: sign * share as i64, cause, refunded_ms };
            self.state.insert(Table::SaleRefunds, &keys::sale_refund(&key, sale.refunds), &refund)?;
            sale.refunds += 1;
            sale.refunded_minor = sale.refunded_minor.saturating_add_signed(refund.amount_minor);
            self.state.put(Table::Sales, &key, &sale)?;
        }
        Ok(())
    }
}

/// Divides an amount in proportion to weights whose sum is at least the amount. The shares add up exactly, and none
/// exceeds its weight.
fn shares(amount: u64, weights: &[u64]) -> Vec<u64> {
    let total = u128::from(weights.iter().sum::<u64>().max(1));
    let (mut weighed, mut given) = (0, 0);
    let share = |weight: &u64| {
        weighed += u128::from(*weight);
        let due = (u128::from(amount) * weighed / total) as u64;
        due - std::mem::replace(&mut given, due)
    };
    weights.iter().map(share).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_add_up_and_stay_within_their_weights() {
        assert_eq!(shares(5_000, &[5_000, 5_000]), [2_500, 2_500]);
        let weights = [333, 0, 1, 666];
        for amount in 0..=1_000 {
            let shares = shares(amount, &weights);
            assert_eq!(shares.iter().sum::<u64>(), amount);
            assert!(shares.iter().zip(weights).all(|(share, weight)| *share <= weight), "{amount}: {shares:?}");
        }
    }
}

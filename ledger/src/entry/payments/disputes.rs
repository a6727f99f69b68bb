//! Notifies the sellers of an order of its dispute, because they have the evidence. Since version 10 of the cluster.
//!
//! Story: "every seller hears of a dispute".

use std::collections::BTreeSet;

use crate::entities::Payment;
use crate::entry::Entry;
use crate::event::News;
use crate::id::PaymentId;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Notifies each seller once, if a dispute was opened or decided since the payment was as in `before`.
    pub fn announce_dispute(&mut self, id: PaymentId, before: &Payment) -> Result<(), StoreError> {
        if !self.has(Feature::DisputeNews) {
            return Ok(());
        }
        let payment: Payment = self.state.row_required(Table::Payments, id.as_bytes())?;
        let news = match (before.has_open_dispute(), payment.has_open_dispute()) {
            (false, true) => News::DeliveryDisputed(payment.order),
            (true, false) => News::DeliveryDisputeClosed(payment.order),
            // The first report already has the decision.
            (false, false) if before.dispute.is_none() && payment.dispute.is_some() => {
                News::DeliveryDisputeClosed(payment.order)
            }
            _ => return Ok(()),
        };
        let mut sellers = BTreeSet::new();
        for line in self.order_required(payment.order)?.lines {
            sellers.extend(self.ticket(line.ticket)?.map(|ticket| ticket.seller));
        }
        sellers.into_iter().try_for_each(|seller| self.notify(seller, news))
    }
}

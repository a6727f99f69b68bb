//! Checks bank transfers: their indexes, that no card pays for one, and that only an ended one is owed its money.

use super::Scan;
use crate::entities::{Order, OrderStatus, Payment, PaymentStatus, Ticket};
use crate::entry::orders::bank_transfers::index_rows;
use crate::id::OrderId;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_bank_transfer(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let Some(transfer) = order.bank_transfer() else { return Ok(()) };
        index_rows(id, order).iter().try_for_each(|(table, key)| self.index(*table, key, &()))?;
        for payment in order.attempts() {
            let payment: Payment = self.state.row_required(Table::Payments, payment.as_bytes())?;
            self.holds(matches!(payment.status, PaymentStatus::Declined | PaymentStatus::Voided), || {
                format!("order {id} is paid by bank transfer, and has the payment {payment:?}")
            });
        }
        let fits = match order.status {
            OrderStatus::Created => transfer.due_minor == 0 && transfer.pay_by_ms <= order.deadline_ms,
            OrderStatus::AwaitingPayment => false,
            OrderStatus::Complete => transfer.due_minor == 0 && order.issued.is_some(),
            OrderStatus::Cancelled(_) | OrderStatus::Refunded => true,
        };
        self.holds(fits, || format!("order {id} is {:?}, with {transfer:?}", order.status));
        for line in order.lines.iter().filter(|_| order.awaits_bank_transfer()) {
            let ticket: Ticket = self.state.row_required(Table::Tickets, line.ticket.as_bytes())?;
            let is_counted = ticket.tagged.awaits_transfer.is_some() && ticket.is_sold_by_organiser_of(order.shows[0]);
            self.holds(is_counted, || format!("order {id} awaits a bank transfer for {ticket:?}"));
        }
        Ok(())
    }
}

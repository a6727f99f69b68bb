//! Changes of payments.

use crate::entities::{Payment, PaymentStatus};
use crate::entry::Entry;
use crate::entry::emit::payment_event;
use crate::event::EventType;
use crate::id::{OrderId, PaymentId};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    pub fn payment(&self, id: PaymentId) -> Result<Option<Payment>, StoreError> {
        self.state.row(Table::Payments, id.as_bytes())
    }

    /// Writes a new payment, whose first step waits for the payments service.
    pub fn create_payment(&mut self, id: PaymentId, mut payment: Payment) -> Result<(), StoreError> {
        assert!(payment.next.is_some(), "a payment begins with something to do");
        payment.tagged.key_scope = self.key_scope()?;
        self.state.mark(Table::PaymentsOpen, id.as_bytes())?;
        self.meta().payments_open += 1;
        self.meta().payments[payment.status as usize] += 1;
        let requested = payment_event(EventType::PaymentRequested, id, &payment);
        self.emit_before_row(requested, Some(payment.order), &mut payment.last_changes)?;
        self.state.insert(Table::Payments, id.as_bytes(), &payment)
    }

    /// Changes a payment. The provider's token is erased once no step can need it.
    pub fn update_payment(
        &mut self,
        id: PaymentId,
        payment: &mut Payment,
        event_type: EventType,
        change: impl FnOnce(&mut Payment),
    ) -> Result<(), StoreError> {
        let (was_open, was) = (payment.next.is_some(), payment.status);
        let previous = payment.version;
        payment.version = self.next_version(id.0, previous);
        payment.fault = None;
        change(payment);
        self.keep_changes_dense(id.0, previous, &mut payment.last_changes)?;
        payment.changed_ms = self.now_ms();
        if payment.status != PaymentStatus::Requested {
            payment.token = None;
            payment.action_url = None;
            payment.tagged.return_url = None;
        }
        if payment.next.is_none() && payment.status != PaymentStatus::CaptureFailed {
            payment.tagged.key_scope = None;
        }
        self.meta().payments[was as usize] -= 1;
        self.meta().payments[payment.status as usize] += 1;
        match (was_open, payment.next.is_some()) {
            (true, false) => {
                self.state.unmark(Table::PaymentsOpen, id.as_bytes())?;
                self.meta().payments_open -= 1;
            }
            (false, true) => {
                self.state.mark(Table::PaymentsOpen, id.as_bytes())?;
                self.meta().payments_open += 1;
            }
            _ => {}
        }
        self.list_trouble(id, payment)?;
        if payment.is_captured() {
            self.touch(payment.order);
        }
        let updated = payment_event(event_type, id, payment);
        self.emit_before_row(updated, Some(payment.order), &mut payment.last_changes)?;
        self.state.put(Table::Payments, id.as_bytes(), payment)
    }

    /// Updates the list of payments that an operator has to look at. Version 1 of the cluster has no such list.
    fn list_trouble(&mut self, id: PaymentId, payment: &mut Payment) -> Result<(), StoreError> {
        let (was, is) = (payment.troubled, payment.is_troubled());
        if was == is || !Feature::OrderRefunds.enabled(self.state.meta.version) {
            return Ok(());
        }
        payment.troubled = is;
        let meta = self.meta();
        meta.payments_troubled = meta.payments_troubled + u64::from(is) - u64::from(was);
        match is {
            true => self.state.mark(Table::PaymentsTroubled, id.as_bytes()),
            false => self.state.unmark(Table::PaymentsTroubled, id.as_bytes()),
        }
    }

    /// Lists the payment of a complete order, if its capture failed before the cluster had the list.
    pub fn list_old_trouble(&mut self, order: OrderId) -> Result<(), StoreError> {
        let Some(id) = self.order_required(order)?.payments.last().copied() else { return Ok(()) };
        let mut payment: Payment = self.state.row_required(Table::Payments, id.as_bytes())?;
        let was_listed = payment.troubled;
        self.list_trouble(id, &mut payment)?;
        if payment.troubled == was_listed {
            return Ok(());
        }
        self.state.put(Table::Payments, id.as_bytes(), &payment)
    }
}

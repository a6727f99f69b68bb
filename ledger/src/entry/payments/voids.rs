//! Ends the payments that buy nothing, and lets those with late money follow its refund.

use crate::entities::{ARRIVED_LATE, LateMoney, LostCharge, LostChargeStatus, Payment, PaymentStatus, PaymentStep};
use crate::entry::Entry;
use crate::event::EventType;
use crate::id::{OrderId, PaymentId};
use crate::limits::ORDER_PAYMENTS_MAX;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The failure of a refund of late money that an operator has given up.
const WITHDRAWN: &str = "withdrawn";

impl<S: Write> Entry<'_, S> {
    /// Ends an open payment, with a further `change` in the same event.
    pub fn void_payment(
        &mut self,
        id: PaymentId,
        payment: &mut Payment,
        change: impl FnOnce(&mut Payment),
    ) -> Result<(), StoreError> {
        let was_requested = payment.next == Some(PaymentStep::Void) || payment.tagged.abandoned.is_some();
        self.reclaim_user(payment.user)?;
        self.update_payment(id, payment, EventType::PaymentUpdated, |payment| {
            payment.status = PaymentStatus::Voided;
            payment.next = None;
            change(payment);
        })?;
        self.payment_failed(payment.order, id, was_requested)
    }

    /// Returns the payment of an order that has this charge.
    pub fn payment_with_charge(
        &self,
        order: OrderId,
        intent_id: &str,
    ) -> Result<Option<(PaymentId, Payment)>, StoreError> {
        let Some(order) = self.order(order)? else { return Ok(None) };
        for id in order.all_payments() {
            if let Some(payment) = self.payment(id)?.filter(|it| it.intent_id.as_deref() == Some(intent_id)) {
                return Ok(Some((id, payment)));
            }
        }
        Ok(None)
    }

    /// Treats a new lost charge that goes back as late money of its order, by a payment that is void from the start. The
    /// caller then saves the charge. Does nothing unless the ledger has an order of that amount.
    pub fn add_lost_payment(&mut self, intent_id: &str, charge: &mut LostCharge) -> Result<(), StoreError> {
        if !self.has(Feature::LostPayments) || self.payment_with_charge(charge.order, intent_id)?.is_some() {
            return Ok(());
        }
        let Some(mut order) = self.order(charge.order)? else { return Ok(()) };
        let is_its_total = (charge.amount_minor, charge.currency) == (order.total_minor(), order.currency);
        if !is_its_total || order.lost_payments().len() == ORDER_PAYMENTS_MAX {
            return Ok(());
        }
        charge.tagged.arrived_late = Some(());
        let id = PaymentId(self.mint());
        self.update_order(charge.order, &mut order, EventType::OrderUpdated, |order| {
            order.tagged.lost_payments.get_or_insert_default().push(id);
        })?;
        let requested = Payment::requested(charge.order, &order, self.now_ms());
        self.create_payment(id, Payment { attempt: 0, intent_id: Some(intent_id.to_string()), ..requested })?;
        let mut payment = self.state.row_required(Table::Payments, id.as_bytes())?;
        self.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
            (payment.status, payment.next) = (PaymentStatus::Voided, None);
            payment.tagged.late_money = Some(LateMoney::Refunding);
        })
    }

    /// Shows the result of a lost charge's refund in its payment, if it is late money. The order does not change.
    pub fn follow_late_money(&mut self, intent_id: &str, charge: &LostCharge) -> Result<(), StoreError> {
        let Some((id, mut payment)) = self.payment_with_charge(charge.order, intent_id)? else { return Ok(()) };
        let Some(known) = &payment.tagged.late_money else { return Ok(()) };
        let failure = charge.refunds.iter().find_map(|(_, refund)| refund.failure.clone());
        let late = match (known, failure) {
            _ if charge.account().returned_minor == charge.amount_minor => LateMoney::Refunded,
            _ if charge.status == LostChargeStatus::Refunding => return Ok(()),
            (LateMoney::Refunding | LateMoney::Refunded, Some(failure)) => LateMoney::Kept(failure),
            (LateMoney::Refunding, None) => LateMoney::Kept(WITHDRAWN.into()),
            _ => return Ok(()),
        };
        if late == *known {
            return Ok(());
        }
        self.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
            payment.failure = Some(ARRIVED_LATE.into());
            payment.tagged.late_money = Some(late);
        })
    }
}

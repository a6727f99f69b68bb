//! Refunds: an order follows the refunds of its payment. Since version 2 of the cluster.
//!
//! A partial refund leaves the order complete. A full one ends it, and takes the tickets from the buyer. They stay off
//! sale until their seller puts them on sale again, because the seller may have promised the seat to another buyer.
//!
//! Since version 4, a lost dispute ends the order like a full refund, because the bank has returned the money.
//!
//! Since version 6, an order with refunds of single tickets follows them in `save.rs` instead, and since
//! version 7 every order does.

use crate::entities::{
    CancelReason, Dispute, Holding, Order, OrderLine, OrderStatus, Payment, PaymentStatus, PaymentStep, RefundCause,
};
use crate::entry::Entry;
use crate::event::EventType;
use crate::id::{OrderId, PaymentId};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Updates the order after its payment's refunded amount or dispute has changed.
    pub fn settle_refund(&mut self, payment: &Payment) -> Result<(), StoreError> {
        let version = self.state.meta.version;
        if !Feature::OrderRefunds.enabled(version) {
            return Ok(());
        }
        let is_lost = Feature::LostDisputeEndsOrder.enabled(version) && payment.dispute == Some(Dispute::Lost);
        let refunded_minor = if is_lost { payment.amount_minor } else { payment.refunded_minor };
        let id = payment.order;
        let mut order = self.order_required(id)?;
        let is_back = is_lost || payment.status == PaymentStatus::Refunded;
        let ends = is_back && order.status == OrderStatus::Complete;
        if !ends && order.refunded_minor == refunded_minor {
            return Ok(());
        }
        self.migrate_order(id, &order)?;
        let cause = if is_lost { RefundCause::Chargeback } else { RefundCause::Refund };
        self.record_refund(id, &order, (refunded_minor, cause), self.now_ms())?;
        if ends && is_lost {
            // Nobody has granted the request, and there is no money left to ask for.
            self.drop_refund_request(id, &order)?;
        } else if ends {
            self.grant_refund_request(id, &mut order)?;
        }
        let more = refunded_minor > order.refunded_minor;
        let event_type = if more { EventType::OrderRefunded } else { EventType::OrderUpdated };
        self.update_order(id, &mut order, event_type, |order| {
            order.refunded_minor = refunded_minor;
            if ends {
                order.status = OrderStatus::Refunded;
            }
        })?;
        if ends { self.take_tickets_back(id, &order) } else { Ok(()) }
    }

    /// Requests the refund of a captured payment, which grants the buyer's request if there is one.
    pub fn begin_refund(&mut self, id: PaymentId, payment: &mut Payment, order: &mut Order) -> Result<(), StoreError> {
        self.update_payment(id, payment, EventType::PaymentUpdated, |payment| {
            payment.next = Some(PaymentStep::Refund);
            if payment.refund.take().is_some() {
                payment.tries = payment.tries.saturating_add(1);
            }
        })?;
        self.grant_refund_request(payment.order, order)
    }

    /// Takes back the tickets of a complete order that cost nothing.
    pub fn return_free_order(&mut self, id: OrderId, order: &mut Order) -> Result<(), StoreError> {
        self.update_order(id, order, EventType::OrderRefunded, |order| order.status = OrderStatus::Refunded)?;
        self.take_tickets_back(id, order)
    }

    /// Cancels a complete order whose money was never captured.
    pub fn cancel_unpaid(&mut self, id: OrderId) -> Result<(), StoreError> {
        let mut order = self.order_required(id)?;
        assert!(order.status == OrderStatus::Complete, "only a complete order has lost its authorisation");
        if order.refunds.count > 0 {
            let refunding = self.open_refunds(id, order)?;
            self.save_refunds(refunding)?;
            order = self.order_required(id)?;
        }
        self.migrate_order(id, &order)?;
        self.record_refund(id, &order, (order.total_minor(), RefundCause::NotCaptured), self.now_ms())?;
        self.update_order(id, &mut order, EventType::OrderCancelled, |order| {
            order.status = OrderStatus::Cancelled(CancelReason::PaymentFailed);
        })?;
        self.drop_refund_request(id, &order)?;
        self.take_tickets_back(id, &order)
    }

    fn take_tickets_back(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let mut lines = order.lines.iter().filter(|line| !order.refunds.returned.contains(&line.ticket));
        lines.try_for_each(|line| self.take_ticket_back(id, line, true))
    }

    /// Takes a ticket from its buyer, with its admission. After a refund it stays off sale, except for a standing
    /// ticket, which is no particular seat.
    pub(in crate::entry) fn take_ticket_back(
        &mut self,
        id: OrderId,
        line: &OrderLine,
        is_refund: bool,
    ) -> Result<(), StoreError> {
        self.end_transfer_and_listing(line.ticket)?;
        let mut ticket = self.ticket_required(line.ticket)?;
        assert_eq!(ticket.holding, Holding::Sold { order: id }, "a complete order has its tickets");
        self.change_ticket(line.ticket, &mut ticket, Some(id), |ticket| {
            ticket.holding = Holding::Free;
            let is_kept_back = ticket.is_planned_seat() && std::mem::take(&mut ticket.withdraw_at_release);
            ticket.withdrawn = is_kept_back || (is_refund && !ticket.is_standing());
            ticket.refunded = (ticket.withdrawn && !is_kept_back).then_some(id);
            (ticket.changed_after_sale, ticket.tagged.merged_from) = (false, None);
            ticket.allocate(None, &line.title, line.price_minor);
        })?;
        if self.state.store.get(Table::Admissions, line.ticket.as_bytes())?.is_some() {
            self.state.remove(Table::Admissions, line.ticket.as_bytes())?;
        }
        Ok(())
    }
}

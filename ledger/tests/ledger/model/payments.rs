//! The model of payments: the provider's results, and their effect on the order.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{
    CancelReason, Dispute, Fence, Holding, Listing, OrderStatus, PaymentStatus, PaymentStep, TicketChange,
    TicketDetails,
};
use holdfast_ledger::id::{OrderId, PaymentId, TicketId, UserId};
use holdfast_ledger::outcome::{Refusal, Reply, Settled};
use holdfast_ledger::version::Feature;

use super::{Model, Order, Payment, over};

impl Model {
    pub(super) fn begin_payment(&mut self, by: UserId, id: OrderId) -> Settled {
        let (max, grace_ms, now_ms) = (self.policy.payment_attempts_max, self.policy.payment_grace_ms, self.now_ms);
        let order = self.own_order(by, id)?;
        match order.status {
            OrderStatus::Created => (),
            OrderStatus::AwaitingPayment | OrderStatus::Complete => {
                return Ok(Reply::Payment { payment: *order.payments.last().expect("a payment"), order: id });
            }
            ended => return Err(over(id, ended)),
        }
        if order.payments.len() >= (max as usize + order.excused).min(10) {
            return Err(Refusal::AttemptsUsedUp { max });
        }
        self.show_changes(id)?;
        let Some(Reply::Payment { payment: payment_id, .. }) = self.said else { return Ok(Reply::Done) };
        assert!(!self.payments.contains_key(&payment_id), "a new payment has a new id");
        let order = self.orders.get_mut(&id).expect("an order");
        order.version += 1;
        order.status = OrderStatus::AwaitingPayment;
        if !order.grace_given {
            order.grace_given = true;
            order.deadline_ms = order.deadline_ms.max(now_ms + grace_ms);
        }
        order.payments.push(payment_id);
        let payment = Payment {
            version: 0,
            order: id,
            status: PaymentStatus::Requested,
            next: Some(PaymentStep::Authorize),
            intent_id: None,
            refunded_minor: 0,
            refund: None,
            dispute: None,
        };
        self.payments.insert(payment_id, payment);
        Ok(Reply::Payment { payment: payment_id, order: id })
    }

    /// Rejects a payment once if titles have changed since the buyer saw them.
    fn show_changes(&mut self, id: OrderId) -> Result<(), Refusal> {
        let order = self.orders.get_mut(&id).expect("an order");
        if order.unseen.is_empty() {
            return Ok(());
        }
        order.version += 1;
        let change = |(ticket, before, after): (TicketId, String, String)| {
            let details =
                TicketDetails { sale_ends_ms: self.tickets[&ticket].sale_ends_ms, ..TicketDetails::default() };
            let [before, after] = [before, after].map(|title| Listing { title, details: details.clone(), zone: None });
            TicketChange { ticket, before, after }
        };
        Err(Refusal::TicketChanged { order: id, changes: order.unseen.drain(..).map(change).collect() })
    }

    pub(super) fn bank(&mut self, command: &Command) -> Settled {
        use PaymentStatus::*;
        let id = match command {
            Command::RecordIntent { payment, .. }
            | Command::RecordAuthorized { payment, .. }
            | Command::RecordDeclined { payment, .. }
            | Command::RecordCaptured { payment }
            | Command::RecordCaptureFailed { payment, .. }
            | Command::RecordVoided { payment }
            | Command::RecordRefunded { payment } => *payment,
            Command::RecordRefundPending { payment }
            | Command::RecordRefundFailed { payment, .. }
            | Command::RecordExternalRefund { payment, .. }
            | Command::RecordDispute { payment, .. }
            | Command::RecordAuthorizationCancelled { payment }
            | Command::RetryCapture { payment } => return self.bank_since_version_2(*payment, command),
            other => unreachable!("a walk does not ask {other:?}"),
        };
        let payment = self.payments.get(&id).ok_or(Refusal::PaymentNotFound)?;
        let order = payment.order;
        match (command, payment.status, payment.next) {
            (Command::RecordIntent { intent_id, .. }, ..) => return self.record_intent(id, intent_id),
            (Command::RecordAuthorized { fence, .. }, Requested, _) => return self.record_authorized(id, *fence),
            (Command::RecordDeclined { .. }, Requested, _) => {
                self.moved(id, Declined, None);
                self.attempt_failed(order, id, false);
                return Ok(Reply::Payment { payment: id, order });
            }
            (Command::RecordVoided { .. }, Requested, _)
            | (Command::RecordVoided { .. }, Authorized, Some(PaymentStep::Void)) => {
                let is_excused = payment.status == Authorized && self.version >= Feature::HoldersAdmitted.since();
                self.moved(id, Voided, None);
                self.attempt_failed(order, id, is_excused);
            }
            (Command::RecordCaptured { .. }, Authorized, Some(PaymentStep::Capture))
            | (Command::RecordCaptured { .. }, CaptureFailed, _) => self.moved(id, Captured, None),
            (Command::RecordCaptureFailed { .. }, Authorized, Some(PaymentStep::Capture)) => {
                self.moved(id, CaptureFailed, None)
            }
            (Command::RecordRefunded { .. }, Captured, Some(PaymentStep::Refund)) => self.refunded(id),
            (Command::RecordAuthorized { .. }, Authorized | Captured | CaptureFailed | Voided | Refunded, _)
            | (Command::RecordDeclined { .. }, Declined, _)
            | (Command::RecordCaptured { .. }, Captured | Refunded, _)
            | (Command::RecordCaptureFailed { .. }, CaptureFailed, _)
            | (Command::RecordVoided { .. }, Voided, _)
            | (Command::RecordRefunded { .. }, Refunded, _) => return Ok(Reply::Unchanged),
            _ => return Err(Refusal::PaymentConflict),
        }
        Ok(Reply::Done)
    }

    pub(super) fn moved(&mut self, id: PaymentId, status: PaymentStatus, next: Option<PaymentStep>) {
        let payment = self.payments.get_mut(&id).expect("a payment");
        payment.version += 1;
        payment.status = status;
        payment.next = next;
        payment.refund = None;
    }

    pub(super) fn record_intent(&mut self, id: PaymentId, intent_id: &str) -> Settled {
        let payment = self.payments.get_mut(&id).expect("a payment");
        match &payment.intent_id {
            Some(known) if known == intent_id => Ok(Reply::Unchanged),
            None if payment.status == PaymentStatus::Requested => {
                payment.version += 1;
                payment.intent_id = Some(intent_id.into());
                Ok(Reply::Done)
            }
            _ => Err(Refusal::PaymentConflict),
        }
    }

    /// Decides about an authorised payment. The holder of the lock buys the ticket. A buyer whose lock has expired gets
    /// it back if nothing has changed. Otherwise the money is returned.
    pub(super) fn record_authorized(&mut self, id: PaymentId, fence: Fence) -> Settled {
        let order_id = self.payments[&id].order;
        // The index in an order's id is that of the entry that granted its lock.
        if fence.index != order_id.0.log_index() {
            self.moved(id, PaymentStatus::Authorized, Some(PaymentStep::Void));
            return Err(Refusal::StaleFence);
        }
        let buys = self.buys(&self.orders[&order_id], id);
        self.moved(id, PaymentStatus::Authorized, Some(if buys { PaymentStep::Capture } else { PaymentStep::Void }));
        if buys {
            self.sell(order_id);
        }
        Ok(Reply::Payment { payment: id, order: order_id })
    }

    pub(super) fn buys(&self, order: &Order, payment: PaymentId) -> bool {
        let as_it_was = |(ticket, price_minor): &(TicketId, u64)| {
            let ticket = &self.tickets[ticket];
            ticket.holding == Holding::Free
                && !ticket.withdrawn
                && ticket.price_minor == *price_minor
                && self.users[&ticket.seller].in_good_standing()
        };
        let is_retitled =
            |((ticket, _), locked): (&(TicketId, u64), &u64)| self.tickets[ticket].retitled_version > *locked;
        order.payments.last() == Some(&payment)
            && order.unseen.is_empty()
            && match order.status {
                OrderStatus::AwaitingPayment => true,
                OrderStatus::Cancelled(CancelReason::Expired) => {
                    self.users[&order.user].in_good_standing()
                        && order.lines.iter().all(as_it_was)
                        && !order.lines.iter().zip(&order.locked_versions).any(is_retitled)
                }
                _ => false,
            }
    }

    pub(super) fn sell(&mut self, id: OrderId) {
        let order = self.orders.get_mut(&id).expect("an order");
        order.version += 1;
        order.status = OrderStatus::Complete;
        let buyer = self.users.get_mut(&order.user).expect("a buyer");
        (buyer.expiries_in_row, buyer.unpaid) = (0, (0, 0));
        for (ticket_id, _) in order.lines.clone() {
            let ticket = self.tickets.get_mut(&ticket_id).expect("a ticket");
            ticket.version += 1;
            ticket.holding = Holding::Sold { order: id };
            ticket.price_next_minor = None;
            ticket.withdraw_at_release = false;
            self.close_line(ticket_id);
        }
    }

    /// Handles a declined attempt. If the policy allows another one the order stays open, else it ends. Does nothing if
    /// the order does not wait for this payment.
    pub(super) fn attempt_failed(&mut self, id: OrderId, payment: PaymentId, is_excused: bool) {
        let attempts_max = self.policy.payment_attempts_max as usize;
        let order = self.orders.get_mut(&id).expect("an order");
        if order.status != OrderStatus::AwaitingPayment || order.payments.last() != Some(&payment) {
            return;
        }
        order.excused += usize::from(is_excused);
        if order.payments.len() < (attempts_max + order.excused).min(10) {
            order.version += 1;
            order.status = OrderStatus::Created;
        } else {
            self.release(id, CancelReason::PaymentFailed);
        }
    }

    pub(super) fn request_refund(&mut self, id: OrderId) -> Settled {
        use PaymentStatus::*;
        let order = self.orders.get(&id).ok_or(Refusal::OrderNotFound)?;
        // The order may be refunded already, if the money did not arrive.
        if !matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded) {
            return Err(Refusal::NotRefundable { order: id });
        }
        let payment = *order.payments.last().expect("a complete order was paid");
        if self.version >= Feature::LostDisputeEndsOrder.since()
            && self.payments[&payment].dispute == Some(Dispute::Lost)
        {
            return Ok(Reply::Payment { payment, order: id });
        }
        match (self.payments[&payment].status, self.payments[&payment].next) {
            (Captured, None) => {
                self.moved(payment, Captured, Some(PaymentStep::Refund));
                self.grant_refund(id);
            }
            (Captured, Some(_)) | (Refunded, _) => return Ok(Reply::Unchanged),
            _ => return Err(Refusal::NotRefundable { order: id }),
        }
        Ok(Reply::Payment { payment, order: id })
    }
}

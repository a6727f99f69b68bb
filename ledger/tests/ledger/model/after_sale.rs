//! The model of the time after a sale: money that goes back to the buyer, their requests for it, and admissions.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{
    Admission, CancelReason, Dispute, Holding, OrderStatus, PaymentStatus, PaymentStep, Refund, RefundAnswer,
    RefundRequest,
};
use holdfast_ledger::id::{OrderId, PaymentId, TicketId, UserId};
use holdfast_ledger::outcome::{Field, Refusal, Reply, Settled};
use holdfast_ledger::version::Feature;

use super::{Model, over};

impl Model {
    /// Decides the reports of the payments service that exist since version 2.
    pub(super) fn bank_since_version_2(&mut self, id: PaymentId, command: &Command) -> Settled {
        use PaymentStatus::*;
        let payment = self.payments.get(&id).ok_or(Refusal::PaymentNotFound)?;
        let (order, status, next) = (payment.order, payment.status, payment.next);
        let (refund, refunded_minor) = (payment.refund.clone(), payment.refunded_minor);
        let is_asked = next == Some(PaymentStep::Refund);
        match (command, status) {
            (Command::RecordRefundPending { .. }, Captured) if is_asked && refund.is_none() => {
                self.moved(id, Captured, next);
                self.payments.get_mut(&id).expect("a payment").refund = Some(Refund::Pending);
            }
            (Command::RecordRefundFailed { failure, .. }, Captured | Refunded) if is_asked || refunded_minor > 0 => {
                self.moved(id, Captured, None);
                let payment = self.payments.get_mut(&id).expect("a payment");
                if self.version < Feature::LostDisputeEndsOrder.since() || payment.dispute != Some(Dispute::Lost) {
                    payment.refund = Some(Refund::Failed { reason: failure.clone() });
                }
                self.gave_back(id, 0);
            }
            (Command::RecordExternalRefund { amount_refunded_minor, .. }, Captured) => {
                return self.record_external_refund(id, *amount_refunded_minor);
            }
            (Command::RecordDispute { status, .. }, Captured | Refunded) => {
                let payment = self.payments.get_mut(&id).expect("a payment");
                let is_late = payment.dispute.is_some() && *status == Dispute::Opened;
                if is_late || payment.dispute == Some(*status) {
                    return Ok(Reply::Unchanged);
                }
                let has_moved = payment.dispute == Some(Dispute::Lost) || *status == Dispute::Lost;
                payment.version += 1;
                payment.dispute = Some(*status);
                if has_moved && self.version >= Feature::LostDisputeEndsOrder.since() {
                    self.bank_has_moved_money(id);
                }
            }
            (Command::RecordAuthorizationCancelled { .. }, Authorized | CaptureFailed)
                if next != Some(PaymentStep::Void) =>
            {
                self.moved(id, Voided, None);
                self.refund_requests.remove(&order);
                self.take_back(order, OrderStatus::Cancelled(CancelReason::PaymentFailed));
            }
            (Command::RetryCapture { .. }, CaptureFailed) => self.moved(id, Authorized, Some(PaymentStep::Capture)),
            (Command::RecordRefundPending { .. }, Captured) if is_asked => return Ok(Reply::Unchanged),
            (Command::RecordRefundFailed { .. }, Captured) if refund.is_some() => return Ok(Reply::Unchanged),
            (Command::RetryCapture { .. }, Authorized) if next == Some(PaymentStep::Capture) => {
                return Ok(Reply::Unchanged);
            }
            (Command::RecordRefundPending { .. } | Command::RecordExternalRefund { .. }, Refunded)
            | (Command::RecordAuthorizationCancelled { .. }, Voided) => return Ok(Reply::Unchanged),
            _ => return Err(Refusal::PaymentConflict),
        }
        Ok(Reply::Payment { payment: id, order })
    }

    /// Handles a dispute that was lost, or won after that. The order ends with the loss, and never comes back. So money
    /// that comes back to the seller is a refund that has failed.
    fn bank_has_moved_money(&mut self, id: PaymentId) {
        let payment = self.payments.get_mut(&id).expect("a payment");
        if payment.status == PaymentStatus::Captured && payment.next.is_none() {
            if payment.dispute == Some(Dispute::Lost) {
                payment.refund = None;
            } else if payment.refund.is_none() && self.orders[&payment.order].status == OrderStatus::Refunded {
                payment.refund = Some(Refund::Failed { reason: "dispute_won".into() });
            }
        }
        let refunded_minor = payment.refunded_minor;
        self.gave_back(id, refunded_minor);
    }

    fn record_external_refund(&mut self, id: PaymentId, sum_minor: u64) -> Settled {
        let payment = &self.payments[&id];
        let (order, price_minor) = (payment.order, self.orders[&payment.order].price_minor());
        if sum_minor > price_minor {
            return Err(Refusal::Invalid { field: Field::Price });
        }
        if sum_minor <= payment.refunded_minor {
            return Ok(Reply::Unchanged);
        }
        if sum_minor == price_minor {
            self.refunded(id);
        } else {
            self.payments.get_mut(&id).expect("a payment").version += 1;
            self.gave_back(id, sum_minor);
        }
        Ok(Reply::Payment { payment: id, order })
    }

    /// Records that the buyer has all their money. Since version 2 this ends the order.
    pub(super) fn refunded(&mut self, id: PaymentId) {
        self.moved(id, PaymentStatus::Refunded, None);
        if self.version >= Feature::OrderRefunds.since() {
            self.gave_back(id, self.orders[&self.payments[&id].order].price_minor());
        }
    }

    /// Sets the money that a payment has returned so far. Its order follows. Since version 4, a lost dispute returns
    /// all of it.
    fn gave_back(&mut self, id: PaymentId, refunded_minor: u64) {
        let payment = self.payments.get_mut(&id).expect("a payment");
        payment.refunded_minor = refunded_minor;
        let is_lost = self.version >= Feature::LostDisputeEndsOrder.since() && payment.dispute == Some(Dispute::Lost);
        let (order_id, is_refunded) = (payment.order, is_lost || payment.status == PaymentStatus::Refunded);
        let order = self.orders.get_mut(&order_id).expect("an order");
        let refunded_minor = if is_lost { order.price_minor() } else { refunded_minor };
        let differs = std::mem::replace(&mut order.refunded_minor, refunded_minor) != refunded_minor;
        if is_refunded && order.status == OrderStatus::Complete {
            if is_lost {
                self.refund_requests.remove(&order_id);
            } else {
                self.grant_refund(order_id);
            }
            self.take_back(order_id, OrderStatus::Refunded);
        } else if differs {
            order.version += 1;
        }
    }

    /// Ends a complete order, and takes its tickets from the buyer. They stay off sale.
    fn take_back(&mut self, id: OrderId, status: OrderStatus) {
        let order = self.orders.get_mut(&id).expect("an order");
        order.version += 1;
        order.status = status;
        for (ticket_id, _) in &order.lines {
            let ticket = self.tickets.get_mut(ticket_id).expect("a ticket");
            ticket.version += 1;
            ticket.holding = Holding::Free;
            ticket.withdrawn = true;
            ticket.refunded = Some(id);
            self.admissions.remove(ticket_id);
        }
    }

    /// Grants the buyer's request, if there is one.
    pub(super) fn grant_refund(&mut self, id: OrderId) {
        let granted = Some(RefundAnswer::Granted);
        if let Some(request) = self.refund_requests.get_mut(&id)
            && request.answer != granted
        {
            request.answer = granted;
            self.orders.get_mut(&id).expect("an order").version += 1;
        }
    }

    pub(super) fn ask_refund(&mut self, by: UserId, id: OrderId, reason: &str) -> Settled {
        let order = self.own_order(by, id)?;
        match order.status {
            OrderStatus::Complete => (),
            OrderStatus::Refunded => return Err(Refusal::OrderRefunded { order: id }),
            _ => return Err(Refusal::NotRefundable { order: id }),
        }
        match self.refund_requests.get(&id).map(|request| &request.answer) {
            Some(None) => return Err(Refusal::RefundAsked),
            Some(Some(RefundAnswer::Refused { .. })) => return Err(Refusal::RefundRefused),
            Some(Some(RefundAnswer::Granted)) | None => (),
        }
        let payment = &self.payments[order.payments.last().expect("a complete order was paid")];
        if payment.next == Some(PaymentStep::Refund) || payment.dispute == Some(Dispute::Lost) {
            return Err(Refusal::NotRefundable { order: id });
        }
        let request = RefundRequest::new(reason.into(), self.now_ms);
        self.refund_requests.insert(id, request);
        let order = self.orders.get_mut(&id).expect("an order");
        order.version += 1;
        Ok(Reply::Order { order: id, version: order.version })
    }

    pub(super) fn refuse_refund(&mut self, id: OrderId, reason: &str) -> Settled {
        let order = self.orders.get_mut(&id).ok_or(Refusal::OrderNotFound)?;
        let request = self.refund_requests.get_mut(&id).filter(|request| request.answer.is_none());
        let request = request.ok_or(Refusal::RefundNotAsked)?;
        let reason = if self.users[&order.user].erased { "" } else { reason };
        request.answer = Some(RefundAnswer::Refused { reason: reason.into(), answered_ms: self.now_ms });
        order.version += 1;
        Ok(Reply::Order { order: id, version: order.version })
    }

    /// Erases the words in a user's requests and their decisions.
    pub(super) fn erase_reasons(&mut self, user: UserId) {
        for (order, request) in &mut self.refund_requests {
            if self.orders[order].user == user {
                request.reason.clear();
                if let Some(RefundAnswer::Refused { reason, .. }) = &mut request.answer {
                    reason.clear();
                }
            }
        }
    }

    pub(super) fn admit(&mut self, by: UserId, id: TicketId, order: OrderId, gate: &str) -> Settled {
        let ticket = self.tickets.get(&id).ok_or(Refusal::TicketNotFound { ticket: id })?;
        if ticket.seller != by {
            return Err(Refusal::NotOwner);
        }
        if ticket.holding != (Holding::Sold { order }) {
            return Err(match self.orders.get(&order).ok_or(Refusal::OrderNotFound)?.status {
                OrderStatus::Complete => Refusal::TicketNotFound { ticket: id },
                OrderStatus::Created | OrderStatus::AwaitingPayment => Refusal::PaymentInProgress { order },
                ended => over(order, ended),
            });
        }
        let paid_by = self.orders[&order].payments.last().expect("a complete order was paid");
        if self.payments[paid_by].next == Some(PaymentStep::Refund) {
            return Err(Refusal::OrderRefunded { order });
        }
        if let Some(Admission { admitted_ms, gate, .. }) = self.admissions.get(&id).cloned() {
            return Err(Refusal::AlreadyAdmitted { ticket: id, admitted_ms, gate });
        }
        let admission = Admission { order, gate: gate.into(), admitted_ms: self.now_ms, tagged: Default::default() };
        self.admissions.insert(id, admission);
        Ok(Reply::Done)
    }
}

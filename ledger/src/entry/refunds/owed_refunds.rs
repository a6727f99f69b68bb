//! Refunds of single tickets or of an amount: owes them, and writes their changes. Since version 6 of the cluster.
//!
//! A command opens the order's [`Refunding`], changes its [book](crate::refund_book), and saves it. Everything else
//! follows from the book: the sales, the payment, the order, its tickets, the sums of each show, and the queue.

use crate::entities::{
    Dispute, Order, OrderRefund, OrderRefunds, OrderStatus, Payment, PaymentStatus, PaymentStep, Refund, RefundCause,
    RefundReason, RefundStatus,
};
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{OrderId, PaymentId, RefundId, TicketId};
use crate::outcome::Refusal;
use crate::refund_book::{BookLine, RefundBook};
use crate::state::State;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// A paid order while its refunds are changed.
pub(crate) struct Refunding {
    pub id: OrderId,
    pub order: Order,
    /// `None` for an order that cost nothing.
    pub payment: Option<(PaymentId, Payment)>,
    pub book: RefundBook,
    /// The sum of the refunds that were made at the provider, without the ledger.
    pub outside_minor: u64,
    stored: RefundBook,
}

impl Refunding {
    pub fn is_captured(&self) -> bool {
        let is = |payment: &Payment| matches!(payment.status, PaymentStatus::Captured | PaymentStatus::Refunded);
        self.payment.as_ref().is_some_and(|(_, payment)| is(payment))
    }

    pub fn is_charged_back(&self) -> bool {
        self.payment.as_ref().is_some_and(|(_, payment)| payment.dispute == Some(Dispute::Lost))
    }

    /// Returns whether the whole order is refunded, or being refunded, by the rules of version 5.
    pub fn is_refunded_whole(&self) -> bool {
        self.order.refunds.count == 0 && self.payment.as_ref().is_some_and(|(_, payment)| payment.is_given_back())
    }

    fn is_unpaid(&self) -> bool {
        self.payment.as_ref().is_some_and(|(_, payment)| payment.status == PaymentStatus::Voided)
    }

    /// Brings the book in line with the money that went back outside the ledger.
    pub fn balance(&mut self) {
        let is_gone = self.is_charged_back() || self.is_unpaid();
        self.book.set_outside(if is_gone { u64::MAX } else { self.outside_minor });
    }

    /// Returns the failed refunds that a refund of these tickets retries. Rejects tickets that are only a part of one.
    pub fn failed_within(&self, tickets: &[TicketId]) -> Result<Vec<RefundId>, Refusal> {
        let mut within = Vec::new();
        for (id, refund) in self.book.with_status(RefundStatus::Failed) {
            let named = refund.lines.iter().filter(|line| tickets.contains(&line.ticket)).count();
            if named == refund.lines.len() {
                within.push(id);
            } else if named > 0 && refund.reason.takes_tickets_back() {
                return Err(Refusal::RefundFailed { refund: id });
            }
        }
        Ok(within)
    }
}

impl<S: Read> State<S> {
    /// Returns the part of a ticket's price that an order has neither refunded nor reserved for a refund.
    pub(crate) fn refundable(&self, id: OrderId, ticket: TicketId) -> Result<u64, StoreError> {
        let order: Order = self.row_required(Table::Orders, id.as_bytes())?;
        let mut lines = order.lines.iter().zip(self.refundable_lines(id, &order)?);
        Ok(lines.find(|(line, _)| line.ticket == ticket).map_or(0, |(_, left_minor)| left_minor))
    }

    pub(crate) fn refundable_lines(&self, id: OrderId, order: &Order) -> Result<Vec<u64>, StoreError> {
        if !matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded) || self.is_refunded_whole(order)? {
            return Ok(vec![0; order.lines.len()]);
        }
        let book = self.refund_book(id, order)?;
        Ok(book.lines.iter().map(|line| book.left(line)).collect())
    }

    /// Returns whether a refund in progress will take a ticket of a complete order back.
    pub(crate) fn is_being_refunded(&self, order: &Order, ticket: TicketId) -> Result<bool, StoreError> {
        Ok(order.refunds.refunding.contains(&ticket) || self.is_refunded_whole(order)?)
    }

    fn is_refunded_whole(&self, order: &Order) -> Result<bool, StoreError> {
        match order.payments.last().filter(|_| order.refunds.count == 0) {
            Some(id) => Ok(self.row_required::<Payment>(Table::Payments, id.as_bytes())?.is_given_back()),
            None => Ok(false),
        }
    }
}

impl<S: Write> Entry<'_, S> {
    /// Owes the payer of an order these amounts, each capped at what is left of its ticket's price. Returns `None` if
    /// there is neither money to refund nor a ticket to take back. It changes the order, its payment and its tickets.
    ///
    /// The refund waits for the capture. One without money is done at once. A ticket's resale is refunded only once.
    pub fn owe_refund(
        &mut self,
        order: OrderId,
        amounts: &[(TicketId, u64)],
        reason: RefundReason,
    ) -> Result<Option<RefundId>, StoreError> {
        let row = self.order_required(order)?;
        if !matches!(row.status, OrderStatus::Complete | OrderStatus::Refunded) {
            return Ok(None);
        }
        let mut refunding = self.open_refunds(order, row)?;
        let Some(id) = self.add_refund(&mut refunding, amounts, reason) else { return Ok(None) };
        self.save_refunds(refunding)?;
        Ok(Some(id))
    }

    /// Refunds what is left of these tickets, and retries their failed refunds. Returns the last refund, or `None` if
    /// there is nothing to do.
    pub fn refund_tickets(
        &mut self,
        mut refunding: Refunding,
        tickets: &[TicketId],
        reason: RefundReason,
    ) -> Result<Option<RefundId>, Stop> {
        let failed = refunding.failed_within(tickets)?;
        for (_, refund) in refunding.book.refunds.iter_mut().filter(|(id, _)| failed.contains(id)) {
            refund.retry();
        }
        let amounts: Vec<_> = tickets.iter().map(|ticket| (*ticket, u64::MAX)).collect();
        let last = self.add_refund(&mut refunding, &amounts, reason).or(failed.last().copied());
        if last.is_some() {
            self.save_refunds(refunding)?;
        }
        Ok(last)
    }

    fn add_refund(
        &mut self,
        to: &mut Refunding,
        amounts: &[(TicketId, u64)],
        reason: RefundReason,
    ) -> Option<RefundId> {
        if to.is_refunded_whole() || to.is_charged_back() {
            return None;
        }
        let book = &to.book;
        let is_resold =
            |ticket| book.refunds.iter().any(|(_, it)| it.reason == reason && it.amount_of(ticket).is_some());
        let capped = |(ticket, amount_minor): &(TicketId, u64)| {
            let line = book.lines.iter().find(|line| line.ticket == *ticket)?;
            let amount_minor = book.left(line).min(*amount_minor);
            let takes = reason.takes_tickets_back() && !to.order.has_returned(*ticket) && !book.is_refunding(*ticket);
            let repeats = reason == RefundReason::Resale && is_resold(*ticket);
            ((amount_minor > 0 || takes) && !repeats).then_some((*ticket, amount_minor))
        };
        let amounts: Vec<_> = amounts.iter().filter_map(capped).collect();
        let id = (!amounts.is_empty()).then(|| RefundId(self.mint()))?;
        to.book.add(id, reason, &amounts);
        Some(id)
    }

    /// Reserves money that came back to the seller for the payer, as a failed refund that an operator can retry.
    pub fn reserve_returned(&mut self, refunding: &mut Refunding, amount_minor: u64, failure: &str) {
        refunding.balance();
        let amounts = refunding.book.divide(amount_minor);
        if !amounts.is_empty() {
            refunding.book.add(RefundId(self.mint()), RefundReason::Provider, &amounts).fail(failure);
        }
    }

    /// Reads the refunds of a paid order. It writes nothing.
    pub fn open_refunds(&self, id: OrderId, order: Order) -> Result<Refunding, StoreError> {
        let payment = |id: &PaymentId| Ok((*id, self.state.row_required(Table::Payments, id.as_bytes())?));
        let payment: Option<(PaymentId, Payment)> = order.payments.last().map(payment).transpose()?;
        let book = self.state.refund_book(id, &order)?;
        let outside_minor = payment.as_ref().map_or(0, |(_, it)| it.refunded_minor.saturating_sub(book.done_total()));
        Ok(Refunding { id, order, payment, stored: book.clone(), book, outside_minor })
    }

    /// Reads the refunds of a captured payment's order, or returns `None` if it has none.
    pub fn itemised_refunds(&self, payment: &Payment) -> Result<Option<Refunding>, StoreError> {
        let is_captured = matches!(payment.status, PaymentStatus::Captured | PaymentStatus::Refunded);
        if !is_captured || !Feature::LineRefunds.enabled(self.state.meta.version) {
            return Ok(None);
        }
        let order = self.order_required(payment.order)?;
        (order.refunds.count > 0).then(|| self.open_refunds(payment.order, order)).transpose()
    }

    /// Writes the changes of the book, and all that follows from them.
    pub fn save_refunds(&mut self, mut refunding: Refunding) -> Result<(), StoreError> {
        self.migrate_order(refunding.id, &refunding.order)?;
        refunding.balance();
        refunding.book.complete_empty();
        self.save_refunded_sales(&refunding)?;
        self.save_refunded_payment(&mut refunding)?;
        self.save_refunded_order(&mut refunding)?;
        for (id, refund) in &refunding.book.refunds {
            let stored = refunding.stored.get(*id);
            if stored != Some(refund) {
                self.write_refund((refunding.id, &refunding.order), *id, stored, refund.clone())?;
            }
        }
        self.queue_refunds(refunding.id, &refunding.book, refunding.is_captured())
    }

    fn save_refunded_sales(&mut self, refunding: &Refunding) -> Result<(), StoreError> {
        let Refunding { id, book, stored, .. } = refunding;
        let outside_cause = match (refunding.is_unpaid(), refunding.is_charged_back()) {
            (true, _) => RefundCause::NotCaptured,
            (_, true) => RefundCause::Chargeback,
            _ => RefundCause::Refund,
        };
        for (line, was) in book.lines.iter().zip(&stored.lines) {
            let done = |refund: &OrderRefund| match refund.status {
                RefundStatus::Done => refund.amount_of(line.ticket).unwrap_or(0) as i64,
                _ => 0,
            };
            let change = |(id, refund): &(RefundId, OrderRefund)| {
                let is_resale = refund.reason == RefundReason::Resale;
                let cause = if is_resale { RefundCause::Resale } else { RefundCause::Refund };
                (done(refund) - stored.get(*id).map_or(0, done), cause)
            };
            let mut changes: Vec<_> = book.refunds.iter().map(change).collect();
            changes.push((line.outside_minor as i64 - was.outside_minor as i64, outside_cause));
            // Reversals come first, so that a sale never has more refunds than its price.
            changes.sort_by_key(|(amount_minor, _)| *amount_minor > 0);
            for change in changes.into_iter().filter(|(amount_minor, _)| *amount_minor != 0) {
                self.record_sale_refund(*id, line.ticket, change, self.now_ms())?;
            }
        }
        Ok(())
    }

    /// A payment reports its failed refund before its pending one, because that needs an operator.
    fn save_refunded_payment(&mut self, refunding: &mut Refunding) -> Result<(), StoreError> {
        let is_captured = refunding.is_captured();
        let Refunding { payment: Some((id, payment)), book, stored, outside_minor, .. } = refunding else {
            return Ok(());
        };
        if !is_captured {
            return Ok(());
        }
        let refunded_minor = (book.done_total() + *outside_minor).min(payment.amount_minor);
        let is_all = refunded_minor == payment.amount_minor;
        let failure = book.with_status(RefundStatus::Failed).find_map(|(_, refund)| refund.failure.clone());
        let pending = book.with_status(RefundStatus::Pending).next().map(|_| Refund::Pending);
        // A payments service that knows no refund ids takes its idempotency key from the number of tries.
        let is_retry = book.with_status(RefundStatus::Owed).any(|(id, _)| match stored.get(id) {
            Some(stored) => stored.status == RefundStatus::Failed,
            None => matches!(payment.refund, Some(Refund::Failed { .. })),
        });
        let after = Payment {
            status: if is_all { PaymentStatus::Refunded } else { PaymentStatus::Captured },
            next: book.current().map(|_| PaymentStep::Refund),
            refunded_minor,
            refund: failure.map(|reason| Refund::Failed { reason }).or(pending),
            tries: payment.tries.saturating_add(is_retry.into()),
            ..payment.clone()
        };
        if after == self.state.row_required(Table::Payments, id.as_bytes())? {
            return Ok(());
        }
        self.update_payment(*id, payment, EventType::PaymentUpdated, |payment| {
            *payment = Payment { version: payment.version, fault: None, ..after };
        })
    }

    fn save_refunded_order(&mut self, refunding: &mut Refunding) -> Result<(), StoreError> {
        if refunding.is_unpaid() {
            // `cancel_unpaid` ends the order, and takes its tickets.
            refunding.order.refunds.refunding.clear();
            return self.state.put(Table::Orders, refunding.id.as_bytes(), &refunding.order);
        }
        let is_charged_back = refunding.is_charged_back();
        let Refunding { id, order, book, .. } = refunding;
        let refunded_minor = book.done_total() + book.outside_total();
        // Money that went back outside the ledger names no tickets. With the last money, all of them go back.
        let is_last = refunded_minor == book.price_total() && refunded_minor > order.refunded_minor;
        let ends = is_last && book.outside_total() > 0;
        let lines = book.lines.iter();
        let is_back = |line: &&BookLine| ends || is_charged_back || book.is_refunded(line);
        let taken: Vec<_> = lines.filter(is_back).map(|it| it.ticket).filter(|it| !order.has_returned(*it)).collect();
        let tickets = || book.lines.iter().map(|line| line.ticket);
        let returned: Vec<_> = tickets().filter(|it| order.has_returned(*it) || taken.contains(it)).collect();
        let refunding = tickets().filter(|it| book.is_refunding(*it) && !returned.contains(it)).collect();
        let refunds = OrderRefunds { count: book.refunds.len() as u32, refunding, returned };
        let voided: Vec<_> = refunds.refunding.iter().chain(&taken).copied().collect();
        if is_charged_back && !taken.is_empty() {
            self.drop_refund_request(*id, order)?;
        }
        self.grant_requested_tickets(*id, order, &refunds)?;
        if refunds == order.refunds && refunded_minor == order.refunded_minor {
            return Ok(());
        }
        let more = refunded_minor > order.refunded_minor || !taken.is_empty();
        let event_type = if more { EventType::OrderRefunded } else { EventType::OrderUpdated };
        self.update_order(*id, order, event_type, |order| {
            if refunds.returned.len() == order.lines.len() {
                order.status = OrderStatus::Refunded;
            }
            (order.refunded_minor, order.refunds) = (refunded_minor, refunds);
        })?;
        for line in order.lines.iter().filter(|line| voided.contains(&line.ticket)) {
            match taken.contains(&line.ticket) {
                true => self.take_ticket_back(*id, line)?,
                false => self.end_transfer_and_listing(line.ticket)?,
            }
        }
        Ok(())
    }
}

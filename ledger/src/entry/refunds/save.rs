//! Writes the changes of an order's refunds. Everything else follows from the book: the sales, the payment, the order,
//! its tickets, the sums of each show, and the queue.

use super::owed_refunds::Refunding;
use crate::entities::{
    OrderRefund, OrderRefunds, OrderStatus, Payment, PaymentStatus, PaymentStep, Refund, RefundCause, RefundHold,
    RefundReason, RefundStatus,
};
use crate::entry::Entry;
use crate::entry::bookings::Posting;
use crate::event::{EventType, NamedRefund};
use crate::id::{RefundId, TicketId};
use crate::refund_book::BookLine;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl Refunding {
    /// Returns the refund that this change has completed or raised. Of several, one with money comes first, and then
    /// one that we have requested.
    fn completed(&self) -> Option<NamedRefund> {
        let is_new = |(id, refund): &(RefundId, &OrderRefund)| {
            self.stored
                .get(*id)
                .is_none_or(|it| it.status != RefundStatus::Done || it.amount_minor() < refund.amount_minor())
        };
        let began_outside = |it: &OrderRefund| it.reason == RefundReason::Provider && it.channel.is_providers_own();
        let completed = self.book.with_status(RefundStatus::Done).filter(is_new);
        let (id, refund) = completed.min_by_key(|(_, it)| (it.amount_minor() == 0, began_outside(it)))?;
        Some(NamedRefund { id, reason: refund.reason, channel: refund.channel })
    }

    /// Returns the tickets that go back because the last of the money has, in refunds that name no tickets.
    fn ended_tickets(&self) -> Vec<TicketId> {
        let Refunding { order, book, .. } = self;
        let refunded_minor = book.done_total() + book.outside_total();
        let is_last = refunded_minor == book.price_total() && refunded_minor > order.refunded_minor;
        // A free ticket stays valid if all the others were refunded by name.
        let is_unnamed = |line: &BookLine| line.price_minor > 0 && !book.is_refunded(line);
        let ends = if self.has_records { book.lines.iter().any(is_unnamed) } else { book.outside_total() > 0 };
        book.lines.iter().map(|line| line.ticket).filter(|_| (is_last && ends) || self.is_charged_back()).collect()
    }
}

impl<S: Write> Entry<'_, S> {
    /// Writes the changes of the book, and all that follows from them.
    pub fn save_refunds(&mut self, mut refunding: Refunding) -> Result<(), StoreError> {
        self.migrate_order(refunding.id, &refunding.order)?;
        self.touch(refunding.id);
        refunding.balance(&mut || RefundId(self.mint()));
        refunding.book.complete_empty();
        for (_, claim) in refunding.book.refunds.iter_mut().filter(|(_, it)| it.status != RefundStatus::Owed) {
            claim.tagged.hold.take_if(|hold| *hold == RefundHold::Cover);
        }
        self.route_to_box_office(refunding.id, &refunding.order, &mut refunding.book)?;
        if refunding.has_records {
            let account = refunding.book.account(refunding.order.total_minor());
            assert!(account.is_balanced(), "the refunds of order {} fit its charge: {account:?}", refunding.id);
        }
        match refunding.payment.as_mut().and_then(|(_, payment)| payment.tagged.journal.as_mut()) {
            Some(journal) => {
                journal.follow_request(&refunding.book);
                journal.update_holds(&mut refunding.book);
                self.save_movements(&refunding)?;
            }
            None if refunding.order.is_imported() => {}
            None => self.save_refunded_sales(&refunding)?,
        }
        self.save_refunded_payment(&mut refunding)?;
        self.save_refunded_order(&mut refunding)?;
        self.relist_returned(refunding.id, &mut refunding.order)?;
        for (id, refund) in &refunding.book.refunds {
            let stored = refunding.stored.get(*id);
            if stored != Some(refund) {
                self.write_refund((refunding.id, &refunding.order), *id, stored, refund.clone())?;
            }
            if refunding.has_records {
                let (key, is_owed) = (keys::pair(refunding.id.0, id.0), refund.status != RefundStatus::Done);
                self.state.set_mark(Table::RefundsOwed, &key, is_owed)?;
            }
        }
        self.queue_refunds(refunding.id, &refunding.book, refunding.is_captured())
    }

    fn save_movements(&mut self, Refunding { id, order, moved, .. }: &Refunding) -> Result<(), StoreError> {
        for moved in moved {
            self.book_movement(*id, order, moved)?;
            for (ticket, amount_minor) in moved.amounts.iter().filter(|(_, minor)| *minor != 0) {
                self.record_sale_refund(*id, *ticket, (*amount_minor, moved.cause), self.now_ms())?;
            }
        }
        Ok(())
    }

    /// Books the changes of the claims, for an order without a journal.
    fn save_refunded_sales(&mut self, refunding: &Refunding) -> Result<(), StoreError> {
        let Refunding { id, book, counted, .. } = refunding;
        let outside_cause = match (refunding.is_unpaid(), refunding.is_charged_back()) {
            (true, _) => RefundCause::NotCaptured,
            (_, true) => RefundCause::Chargeback,
            _ => RefundCause::Refund,
        };
        self.book_refunds(*id, &refunding.order, &Posting::between(counted, book, outside_cause), self.now_ms())?;
        for (line, was) in book.lines.iter().zip(&counted.lines) {
            let done = |refund: &OrderRefund| match refund.status {
                RefundStatus::Done => refund.amount_of(line.ticket).unwrap_or(0) as i64,
                _ => 0,
            };
            let change = |(id, refund): &(RefundId, OrderRefund)| {
                (done(refund) - counted.get(*id).map_or(0, done), refund.cause())
            };
            let mut changes: Vec<_> = book.refunds.iter().map(change).collect();
            changes.push((line.outside_minor as i64 - was.outside_minor as i64, outside_cause));
            if refunding.has_records {
                changes = by_cause(changes);
            }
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
        let (is_captured, refunded_minor) = (refunding.is_captured(), refunding.refunded_minor());
        let Refunding { payment: Some((id, payment)), book, stored, failure_without_amount, .. } = refunding else {
            return Ok(());
        };
        if !is_captured {
            return Ok(());
        }
        let refunded_minor = refunded_minor.min(payment.amount_minor);
        let is_all = refunded_minor == payment.amount_minor;
        let failure = book.with_status(RefundStatus::Failed).find_map(|(_, refund)| refund.failure.clone());
        let failure = failure.or_else(|| failure_without_amount.clone().filter(|_| book.left_total() > 0));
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
        self.recount(refunding.id, &refunding.order);
        if refunding.is_unpaid() {
            // `cancel_unpaid` ends the order, and takes its tickets.
            refunding.order.refunds.refunding.clear();
            return self.state.put(Table::Orders, refunding.id.as_bytes(), &refunding.order);
        }
        let (is_charged_back, ended) = (refunding.is_charged_back(), refunding.ended_tickets());
        let completed = refunding.completed().filter(|_| Feature::Journal.enabled(self.state.meta.version));
        let Refunding { id, order, book, retired, .. } = refunding;
        let refunded_minor = book.done_total() + book.outside_total();
        let lines = book.lines.iter();
        let is_back =
            |line: &&BookLine| ended.contains(&line.ticket) || retired.contains(&line.ticket) || book.is_refunded(line);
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
        let more = refunded_minor > order.refunded_minor || taken.iter().any(|it| !retired.contains(it));
        let event_type = if more { EventType::OrderRefunded } else { EventType::OrderUpdated };
        self.update_order_naming(*id, order, event_type, completed.filter(|_| more), |order| {
            if refunds.returned.len() == order.lines.len() {
                order.status = OrderStatus::Refunded;
            }
            (order.refunded_minor, order.refunds) = (refunded_minor, refunds);
        })?;
        for line in order.lines.iter().filter(|line| voided.contains(&line.ticket)) {
            match taken.contains(&line.ticket) {
                true => self.take_ticket_back(*id, line, true)?,
                false => self.end_transfer_and_listing(line.ticket)?,
            }
        }
        Ok(())
    }
}

/// Adds up the changes of each cause, so that money which only moves between two refunds leaves no trace in a sale.
fn by_cause(changes: Vec<(i64, RefundCause)>) -> Vec<(i64, RefundCause)> {
    let mut sums: Vec<(i64, RefundCause)> = Vec::new();
    for (amount_minor, cause) in changes {
        match sums.iter_mut().find(|(_, other)| *other == cause) {
            Some((sum_minor, _)) => *sum_minor += amount_minor,
            None => sums.push((amount_minor, cause)),
        }
    }
    sums
}

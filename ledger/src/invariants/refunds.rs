//! Checks refunds: they stay within each price, and payment, order, queue and sums follow them.
//!
//! For every charge, what was captured equals what is kept, plus what was returned, plus what is still owed. Since
//! version 7, each returned amount is a refund, and each owed one is listed.

use std::collections::BTreeMap;

use super::Scan;
use crate::compat::refund_book::lags_behind;
use crate::entities::{
    BookingMethod, Dispute, Journal, LostCharge, LostChargeStatus, MovementKind, Order, OrderRefund, OrderStatus,
    Payment, PaymentStatus, PaymentStep, RefundChannel, RefundCounts, RefundHold, RefundStatus, RefundSum, RefundSums,
    Takings,
};
use crate::entry::refunds::refund_queue::{amounts_by_show, lane, queue_key};
use crate::id::{OrderId, RefundId};
use crate::limits::REFUNDS_REQUESTED_MAX;
use crate::query;
use crate::refund_book::RefundBook;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::takings::TakingsKey;
use crate::version::Feature;

/// The counters about money, recounted from refunds and sales.
#[derive(Default)]
pub(super) struct MoneyRecount {
    counts: RefundCounts,
    sums: BTreeMap<Vec<u8>, RefundSums>,
    held: BTreeMap<String, RefundSum>,
    pub takings: BTreeMap<TakingsKey, Takings>,
}

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_refunds(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        self.check_account(id, order)?;
        if order.refunds.count == 0 {
            self.holds(order.refunds == Default::default(), || format!("order {id} has no refunds: {order:?}"));
            return Ok(());
        }
        let book = self.state.refund_book(id, order)?;
        self.holds(book.refunds.len() == order.refunds.count as usize, || format!("order {id} lacks refunds"));
        for (refund_id, refund) in &book.refunds {
            self.check_refund(*refund_id, refund, order)?;
            if refund.status != RefundStatus::Done {
                self.index_once_migrated(self.has_records(id), Table::RefundsOwed, &keys::pair(id.0, refund_id.0))?;
            }
        }
        for line in &book.lines {
            let is_returned = order.has_returned(line.ticket);
            let is_void = book.is_refunding(line.ticket) && !is_returned;
            let follows = order.refunds.refunding.contains(&line.ticket) == is_void;
            let is_taken = is_returned || !book.is_refunded(line) || order.status != OrderStatus::Complete;
            self.holds(book.excess(line) == 0 && follows && is_taken, || {
                format!("order {id} with {:?} has refunds that do not fit {line:?}: {book:?}", order.refunds)
            });
        }
        let has_tickets = order.kept_lines().next().is_some();
        self.holds(order.status != OrderStatus::Complete || has_tickets, || format!("order {id} has no tickets left"));
        self.check_refunded_payment(id, order, &book)
    }

    /// Returns whether an order has all its refunds, as version 7 stores them.
    pub(super) fn has_records(&self, id: OrderId) -> bool {
        Feature::RefundRecords.enabled(self.state.meta().version)
            && self.state.fronts.refunds_upto.is_none_or(|upto| id <= upto)
    }

    /// Checks a row of an index that the migration to version 7 fills.
    pub(super) fn index_once_migrated(&mut self, is_due: bool, table: Table, key: &[u8]) -> Result<(), StoreError> {
        if is_due || self.state.store().get(table, key)?.is_some() { self.index(table, key, &()) } else { Ok(()) }
    }

    /// Checks the account of an order's charge against the order, the payment and the refunds.
    fn check_account(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let Some(payment) = order.payments.last() else { return Ok(()) };
        let payment: Payment = self.state.row_required(Table::Payments, payment.as_bytes())?;
        let account = query::charge_account(self.state, &payment, order)?;
        let Some(account) = account.filter(|_| !lags_behind(order, &payment)) else { return Ok(()) };
        let at_provider_minor = account.returned_minor - account.manual_minor;
        // The bank returns all money after a lost dispute, and the payment counts the seller's refunds alone.
        let payment_agrees = match payment.dispute {
            Some(Dispute::Lost) if payment.journal().is_some() => payment.refunded_minor <= at_provider_minor,
            Some(Dispute::Lost) => account.returned_minor == payment.amount_minor,
            _ => payment.refunded_minor == at_provider_minor,
        };
        self.holds(account.is_balanced() && account.returned_minor == order.refunded_minor && payment_agrees, || {
            format!("order {id} gave {} back, and has {account:?} with {payment:?}", order.refunded_minor)
        });
        if let Some(journal) = payment.journal() {
            self.check_journal(journal, &self.state.refund_book(id, order)?);
            let by_card = self.state.bookings_of(id)?.into_iter().filter(|it| it.method == BookingMethod::Card);
            let booked_minor =
                by_card.map(|it| it.kind.sign() * it.gross_minor() as i64).reduce(|sum, minor| sum + minor);
            let moved = journal.movements.iter().filter(|it| it.kind != MovementKind::BankTransfer);
            let moved_minor: i64 = moved.map(|it| it.kind.sign() * it.amount_minor as i64).sum();
            self.holds(booked_minor.is_none_or(|minor| minor == moved_minor), || {
                format!("order {id} has booked {booked_minor:?} by card for {journal:?}")
            });
        }
        if self.has_records(id) {
            let refunds = self.state.refunds_of(id, order)?;
            let recorded_minor: u64 = refunds.iter().map(|(_, refund)| refund.amount_minor()).sum();
            let is_listed = account.failed_minor == 0 || payment.troubled;
            self.holds(recorded_minor == account.returned_minor + account.owed_minor && is_listed, || {
                format!("order {id} has {account:?}, and the refunds {refunds:?} with {payment:?}")
            });
        }
        Ok(())
    }

    /// Checks that the claims which are done add up to the money that the payer has, as far as the price goes.
    fn check_journal(&mut self, journal: &Journal, book: &RefundBook) {
        let kept_minor: i64 = journal.movements.iter().map(|it| it.kind.sign() * it.amount_minor as i64).sum();
        self.holds(book.done_total() + kept_minor.max(0) as u64 == book.price_total(), || {
            format!("{journal:?} does not fit {book:?}")
        });
    }

    pub(super) fn check_lost_charge(&mut self, key: &[u8], charge: &LostCharge) -> Result<(), StoreError> {
        let book = charge.book(&mut RefundId::default);
        charge.journal().into_iter().for_each(|journal| self.check_journal(journal, &book));
        let follows = charge.refunds.is_empty()
            || charge.status == charge.status_with(&book, charge.status == LostChargeStatus::Kept);
        self.holds(charge.account().is_balanced() && follows, || format!("a lost charge does not add up: {charge:?}"));
        if charge.status.is_settled() { Ok(()) } else { self.index(Table::LostChargesUnsettled, key, &()) }
    }

    fn check_refund(&mut self, id: RefundId, refund: &OrderRefund, order: &Order) -> Result<(), StoreError> {
        *self.indexed.entry(Table::Refunds).or_default() += 1;
        self.check_versions(id.0, refund.version, &[])?;
        let are_lines = refund.lines.iter().all(|line| order.lines.iter().any(|other| other.ticket == line.ticket));
        let has_money = refund.amount_minor() > 0 || refund.status == RefundStatus::Done;
        let has_reason = refund.failure.is_some() == (refund.status == RefundStatus::Failed);
        let has_channel = refund.channel == RefundChannel::Ledger
            || refund.status == RefundStatus::Done
            || (refund.status, refund.channel) == (RefundStatus::Owed, RefundChannel::BoxOffice)
            || (refund.status, refund.channel) == (RefundStatus::Pending, RefundChannel::Provider);
        self.holds(are_lines && has_money && has_reason && has_channel, || {
            format!("refund {id} is malformed: {refund:?}")
        });
        *self.money.counts.of(refund.status) += 1;
        for (key, amount_minor) in amounts_by_show(refund) {
            self.money.sums.entry(key).or_default().of(refund.status).count(1, amount_minor);
        }
        if refund.tagged.hold == Some(RefundHold::Balance) {
            self.money.held.entry(refund.currency.to_string()).or_default().count(1, refund.amount_minor());
        }
        Ok(())
    }

    /// Checks that a payment has one request at a time, and none before its capture.
    fn check_refunded_payment(&mut self, id: OrderId, order: &Order, book: &RefundBook) -> Result<(), StoreError> {
        let Some(payment) = order.payments.last() else { return Ok(()) };
        let payment: Payment = self.state.row_required(Table::Payments, payment.as_bytes())?;
        let is_captured = matches!(payment.status, PaymentStatus::Captured | PaymentStatus::Refunded);
        let at_provider = book.refunds.iter().filter(|(_, refund)| refund.is_current()).count();
        let is_next = payment.next == Some(PaymentStep::Refund);
        // A journal can learn of further pending refunds after a restore.
        let is_one = payment.journal().map_or(at_provider <= 1, |journal| {
            book.with_status(RefundStatus::Requested).map(|(id, _)| id).eq(journal.request.iter().map(|it| it.claim))
        });
        let fits = is_one && (at_provider > 0) == is_next && (is_captured || (!is_next && book.done_total() == 0));
        self.holds(fits && book.done_by(RefundChannel::Ledger) <= payment.refunded_minor, || {
            format!("order {id} has refunds that do not fit its payment: {book:?}, {payment:?}")
        });
        let Some(lane) = lane(book, is_captured) else { return Ok(()) };
        self.money.counts.orders_queued += 1;
        self.index(Table::RefundQueue, &queue_key(lane, id), &())
    }

    /// Compares the counters with their recount, after all orders were checked.
    pub(super) fn check_money_counters(&mut self) -> Result<(), StoreError> {
        let (MoneyRecount { counts, sums, held, takings }, stored) =
            (std::mem::take(&mut self.money), self.state.meta().shows.refunds);
        let is_paced = counts.requested <= REFUNDS_REQUESTED_MAX;
        let is_moving = counts.requested == REFUNDS_REQUESTED_MAX || counts.orders_queued == 0;
        self.holds(counts == stored && is_paced && is_moving, || {
            format!("refunds: the meta row has {stored:?}, a scan {counts:?}")
        });
        sums.iter().try_for_each(|(key, sums)| self.index(Table::RefundSums, key, sums))?;
        held.iter().try_for_each(|(currency, sum)| self.index(Table::RefundsHeld, currency.as_bytes(), sum))?;
        takings.iter().try_for_each(|(key, takings)| self.index(Table::Takings, key, takings))
    }
}

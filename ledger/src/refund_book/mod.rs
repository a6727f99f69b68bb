//! The arithmetic of the claims on one charge.
//!
//! The price of each line is divided into three parts: refunds that are done, refunds that are reserved (in progress or
//! failed), and what is left. Every change keeps the first two within the price, so the refunds of a payment never
//! exceed its charge.
//!
//! Since version 7 of the cluster, all money that goes back is a refund. Before, money that went back outside the
//! ledger was a fourth part, a sum without a record.

mod lost;
pub(crate) mod outside;
pub(crate) mod sources;

use crate::card_amounts;
use crate::entities::{
    ChargeAccount, Order, OrderRefund, RefundChannel, RefundLine, RefundReason, RefundStatus, Sale, Ticket,
};
use crate::id::{ID_BYTES, OrderId, RefundId, ShowId, TicketId};
use crate::money::Currency;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the id of a new refund.
pub(crate) type Mint<'a> = &'a mut dyn FnMut() -> RefundId;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct BookLine {
    pub ticket: TicketId,
    pub show: Option<ShowId>,
    pub price_minor: u64,
    /// The line's share of a payment that was never captured. Before version 7 also that of refunds made at the
    /// provider, and of a lost dispute.
    pub outside_minor: u64,
}

impl BookLine {
    fn refunded(&self, amount_minor: u64) -> RefundLine {
        RefundLine { ticket: self.ticket, show: self.show, amount_minor }
    }
}

/// The lines and refunds of an order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RefundBook {
    pub currency: Currency,
    /// A card is refunded in multiples of this many minor units.
    pub step: u64,
    pub lines: Vec<BookLine>,
    /// The stored ones, oldest first, and then the added ones.
    pub refunds: Vec<(RefundId, OrderRefund)>,
}

impl<S: Read> State<S> {
    /// Returns the refunds of an order, oldest first.
    pub(crate) fn refunds_of(&self, id: OrderId, order: &Order) -> Result<Vec<(RefundId, OrderRefund)>, StoreError> {
        if order.refunds.count == 0 {
            return Ok(Vec::new());
        }
        let row = |key: &[u8]| {
            let refund = keys::id_at(key, ID_BYTES).ok_or_else(|| corrupt(Table::Refunds, key, "short key"))?;
            Ok((RefundId(refund), self.row_required(Table::Refunds, key)?))
        };
        self.keys(Table::Refunds, id.as_bytes(), order.refunds.count as usize)?.iter().map(|key| row(key)).collect()
    }

    /// Returns the book of a paid order.
    pub(crate) fn refund_book(&self, id: OrderId, order: &Order) -> Result<RefundBook, StoreError> {
        let (currency, refunds) = (order.currency, self.refunds_of(id, order)?);
        let is_exact = Feature::RefundRecords.enabled(self.meta.version);
        let step = if is_exact { card_amounts::step(currency) } else { unit(currency) };
        let mut book = RefundBook { currency, step, lines: Vec::new(), refunds };
        let prices: Vec<u64> = order.lines.iter().map(|line| line.price_minor).collect();
        // The migration will record these shares, if it has not reached the order yet.
        for (line, share) in order.lines.iter().zip(shares(order.refunded_minor, &prices, unit(currency))) {
            let ticket: Ticket = self.row_required(Table::Tickets, line.ticket.as_bytes())?;
            let sale: Option<Sale> = self.row(Table::Sales, &keys::sale(ticket.seller, id, line.ticket))?;
            // An imported order has no sales, and all its money is in its refunds.
            let share = if order.is_imported() { 0 } else { share };
            let outside_minor = sale.map_or(share, |sale| sale.refunded_minor).saturating_sub(book.done(line.ticket));
            let (ticket, show, price_minor) = (line.ticket, ticket.show, line.price_minor);
            book.lines.push(BookLine { ticket, show, price_minor, outside_minor });
        }
        Ok(book)
    }
}

impl RefundBook {
    fn sum(&self, ticket: TicketId, counts: impl Fn(&OrderRefund) -> bool) -> u64 {
        self.refunds.iter().filter(|(_, refund)| counts(refund)).filter_map(|(_, it)| it.amount_of(ticket)).sum()
    }

    /// Returns the amount of a ticket's refunds that are done.
    pub fn done(&self, ticket: TicketId) -> u64 {
        self.sum(ticket, |refund| refund.status == RefundStatus::Done)
    }

    pub fn done_total(&self) -> u64 {
        self.lines.iter().map(|line| self.done(line.ticket)).sum()
    }

    /// Returns the amount of the refunds for which `counts` is true.
    pub fn total(&self, counts: impl Fn(&OrderRefund) -> bool) -> u64 {
        self.refunds.iter().filter(|(_, refund)| counts(refund)).map(|(_, refund)| refund.amount_minor()).sum()
    }

    /// Returns the amount that has reached the payer through one channel.
    pub fn done_by(&self, channel: RefundChannel) -> u64 {
        self.total(|refund| refund.status == RefundStatus::Done && refund.channel == channel)
    }

    /// Returns where the money of a charge with this book is.
    pub fn account(&self, captured_minor: u64) -> ChargeAccount {
        ChargeAccount {
            captured_minor,
            kept_minor: self.left_total(),
            returned_minor: self.done_total() + self.outside_total(),
            owed_minor: self.total(|refund| refund.status != RefundStatus::Done),
            failed_minor: self.total(|refund| refund.status == RefundStatus::Failed),
            manual_minor: self.done_by(RefundChannel::Manual),
            overpaid_minor: 0,
        }
    }

    pub fn outside_total(&self) -> u64 {
        self.lines.iter().map(|line| line.outside_minor).sum()
    }

    pub fn price_total(&self) -> u64 {
        self.lines.iter().map(|line| line.price_minor).sum()
    }

    /// Returns the part of a line's price that has neither gone back nor is reserved.
    pub fn left(&self, line: &BookLine) -> u64 {
        line.price_minor.saturating_sub(line.outside_minor + self.sum(line.ticket, |_| true))
    }

    pub fn left_total(&self) -> u64 {
        self.lines.iter().map(|line| self.left(line)).sum()
    }

    /// Returns the amount by which a line's refunds and outside money exceed its price.
    pub fn excess(&self, line: &BookLine) -> u64 {
        (line.outside_minor + self.sum(line.ticket, |_| true)).saturating_sub(line.price_minor)
    }

    pub fn get(&self, id: RefundId) -> Option<&OrderRefund> {
        self.refunds.iter().find(|(other, _)| *other == id).map(|(_, refund)| refund)
    }

    pub fn get_mut(&mut self, id: RefundId) -> Option<&mut OrderRefund> {
        self.refunds.iter_mut().find(|(other, _)| *other == id).map(|(_, refund)| refund)
    }

    /// Returns the one refund of ours that the provider has, or that waits for the payments service.
    pub fn current(&self) -> Option<(RefundId, &OrderRefund)> {
        self.refunds.iter().find(|(_, refund)| refund.is_current()).map(|(id, refund)| (*id, refund))
    }

    /// Returns the current refund, if it is for all that the provider still holds of the charge.
    pub fn current_if_whole(&self) -> Option<RefundId> {
        let held_minor = self.price_total() - self.done_total() - self.outside_total();
        let held_minor = held_minor + self.done_by(RefundChannel::Manual);
        self.current().filter(|(_, refund)| refund.amount_minor() == held_minor).map(|(id, _)| id)
    }

    pub fn with_status(&self, status: RefundStatus) -> impl Iterator<Item = (RefundId, &OrderRefund)> {
        self.refunds.iter().filter(move |(_, refund)| refund.status == status).map(|(id, refund)| (*id, refund))
    }

    /// Returns whether a refund in progress will take the ticket back.
    pub fn is_refunding(&self, ticket: TicketId) -> bool {
        let takes = |refund: &OrderRefund| refund.status.is_in_progress() && refund.reason.takes_tickets_back();
        self.refunds.iter().any(|(_, refund)| takes(refund) && refund.amount_of(ticket).is_some())
    }

    /// Returns whether a refund that is done takes the ticket back. That of a resale does if nothing of the price
    /// remains with the seller, because a cancellation of the show still owes the difference.
    pub fn is_refunded(&self, line: &BookLine) -> bool {
        let is_all = self.done(line.ticket) + line.outside_minor == line.price_minor;
        let takes = |reason: RefundReason| reason.takes_tickets_back() || (reason == RefundReason::Resale && is_all);
        let mut done = self.with_status(RefundStatus::Done).filter(|(_, it)| it.tagged.withdrawal.is_none());
        done.any(|(_, it)| takes(it.reason) && it.amount_of(line.ticket).is_some())
    }

    /// Divides an amount among the lines, in proportion to what is left of each.
    pub fn divide(&self, amount_minor: u64) -> Vec<(TicketId, u64)> {
        let left: Vec<u64> = self.lines.iter().map(|line| self.left(line)).collect();
        let shares = shares(amount_minor.min(self.left_total()), &left, self.step);
        self.lines.iter().map(|line| line.ticket).zip(shares).filter(|(_, share)| *share > 0).collect()
    }

    /// Adds an owed refund, and returns it. The caller has capped the amounts, or calls [`RefundBook::add_recovered`].
    pub fn add(&mut self, id: RefundId, reason: RefundReason, amounts: &[(TicketId, u64)]) -> &mut OrderRefund {
        let line = |line: &BookLine| {
            let (_, amount_minor) = *amounts.iter().find(|(ticket, _)| *ticket == line.ticket)?;
            Some(line.refunded(amount_minor))
        };
        self.push(id, reason, self.lines.iter().filter_map(line).collect())
    }

    /// Adds an owed refund of all that is left, with all tickets.
    pub fn add_whole(&mut self, mint: Mint) -> &mut OrderRefund {
        let lines = self.lines.iter().map(|line| line.refunded(self.left(line))).collect();
        self.push(mint(), RefundReason::Operator, lines)
    }

    pub fn push(&mut self, id: RefundId, reason: RefundReason, lines: Vec<RefundLine>) -> &mut OrderRefund {
        let refund = OrderRefund {
            version: 0,
            reason,
            status: RefundStatus::Owed,
            lines,
            currency: self.currency,
            attempt: 0,
            failure: None,
            recovered: false,
            untagged: false,
            order_version: None,
            created_ms: 0,
            changed_ms: 0,
            channel: RefundChannel::Ledger,
            reference: None,
            tagged: Default::default(),
        };
        assert!(!refund.lines.is_empty(), "a refund has a line");
        self.refunds.push((id, refund));
        &mut self.refunds.last_mut().expect("a refund was added").1
    }

    /// Adds a refund that the provider has and a restore lost. It replaces one for the same reason and amounts that
    /// was owed again since the restore, and has priority over all others.
    ///
    /// `has_records`: the cluster is at version 7.
    pub fn add_recovered(
        &mut self,
        id: RefundId,
        reason: RefundReason,
        amounts: &[(TicketId, u64)],
        has_records: bool,
    ) {
        self.clear_repeated(id, reason, amounts);
        self.add(id, reason, amounts).recovered = true;
        if has_records {
            return self.make_room();
        }
        let outside_minor = self.outside_total();
        for at in 0..self.lines.len() {
            let line = &self.lines[at];
            self.lines[at].outside_minor = line.outside_minor.saturating_sub(self.excess(line));
        }
        self.trim();
        self.set_outside(outside_minor);
    }

    /// Ends the unsent refund that repeats one which a restore has lost.
    pub fn clear_repeated(&mut self, id: RefundId, reason: RefundReason, amounts: &[(TicketId, u64)]) {
        let repeats = |(other, refund): &&mut (RefundId, OrderRefund)| {
            let is_unsent = matches!(refund.status, RefundStatus::Owed | RefundStatus::Requested) && !refund.recovered;
            let lines = refund.lines.iter().map(|line| (line.ticket, line.amount_minor));
            other.0.lineage() > id.0.lineage() && is_unsent && refund.reason == reason && lines.eq(amounts.to_vec())
        };
        if let Some((_, repeated)) = self.refunds.iter_mut().find(repeats) {
            repeated.clear();
        }
    }

    /// Sets the amount that went back outside the ledger. An increase takes what is left first, and then what is
    /// reserved: the payer has that money already.
    pub fn set_outside(&mut self, outside_minor: u64) {
        let target_minor = outside_minor.min(self.price_total() - self.done_total());
        let surplus_minor = self.outside_total().saturating_sub(target_minor);
        let weights: Vec<u64> = self.lines.iter().map(|line| line.outside_minor).collect();
        for (line, share) in self.lines.iter_mut().zip(shares(surplus_minor, &weights, self.step)) {
            line.outside_minor -= share;
        }
        self.raise_outside(target_minor, RefundBook::left);
        self.raise_outside(target_minor, |book, line| line.price_minor - book.done(line.ticket) - line.outside_minor);
        self.trim();
    }

    /// Raises the outside amounts towards `target_minor`, in proportion to each line's `room`.
    fn raise_outside(&mut self, target_minor: u64, room: fn(&RefundBook, &BookLine) -> u64) {
        let weights: Vec<u64> = self.lines.iter().map(|line| room(self, line)).collect();
        let amount_minor = (target_minor - self.outside_total()).min(weights.iter().sum());
        for (line, share) in self.lines.iter_mut().zip(shares(amount_minor, &weights, self.step)) {
            line.outside_minor += share;
        }
    }

    /// Reduces reserved amounts until each line is within its price. Those furthest from the provider yield first.
    fn trim(&mut self) {
        let rank = |refund: &OrderRefund| match refund.status {
            RefundStatus::Failed => 0,
            RefundStatus::Owed if !refund.recovered => 1,
            RefundStatus::Requested if !refund.recovered => 2,
            _ => 3,
        };
        for at in 0..self.lines.len() {
            let (ticket, mut excess_minor) = (self.lines[at].ticket, self.excess(&self.lines[at]));
            let refunds = self.refunds.iter_mut().rev().map(|(_, refund)| refund);
            let mut reserved: Vec<_> = refunds.filter(|refund| refund.status != RefundStatus::Done).collect();
            reserved.sort_by_key(|refund| rank(refund));
            for line in reserved.into_iter().flat_map(|refund| &mut refund.lines).filter(|line| line.ticket == ticket) {
                let cut_minor = excess_minor.min(line.amount_minor);
                line.amount_minor -= cut_minor;
                excess_minor -= cut_minor;
            }
        }
    }

    /// Completes the refunds that have no money to move.
    pub fn complete_empty(&mut self) {
        for (_, refund) in self.refunds.iter_mut().filter(|(_, refund)| refund.amount_minor() == 0) {
            (refund.status, refund.failure) = (RefundStatus::Done, None);
        }
    }
}

impl OrderRefund {
    /// Gives up the claim's money, which is then left of the prices again.
    pub(crate) fn clear(&mut self) {
        self.lines.iter_mut().for_each(|line| line.amount_minor = 0);
    }

    pub(crate) fn fail(&mut self, failure: &str) {
        (self.status, self.failure) = (RefundStatus::Failed, Some(failure.to_string()));
        (self.recovered, self.untagged, self.channel) = (false, false, RefundChannel::Ledger);
    }

    /// Records that the money travels without a request of the ledger.
    pub(crate) fn go_by(&mut self, channel: RefundChannel, status: RefundStatus) {
        (self.channel, self.status, self.failure) = (channel, status, None);
        (self.recovered, self.untagged) = (false, false);
    }

    /// Owes a failed refund again, under a new idempotency key.
    pub(crate) fn retry(&mut self) {
        (self.status, self.failure) = (RefundStatus::Owed, None);
        self.attempt = self.attempt.saturating_add(1);
    }
}

/// Returns the smallest amount that Stripe's units can express, in minor units. Versions below 7 divide by it.
pub(crate) fn unit(currency: Currency) -> u64 {
    [1, 10, 100].into_iter().find(|step| card_amounts::to_stripe(currency, *step).is_some()).unwrap_or(1)
}

/// Divides an amount in proportion to weights whose sum is at least the amount. The shares add up exactly, and none
/// exceeds its weight. If the amount and each weight are multiples of `step`, each share is one too.
pub(crate) fn shares(amount: u64, weights: &[u64], step: u64) -> Vec<u64> {
    let divides = |step: &u64| weights.iter().chain([&amount]).all(|minor| minor.is_multiple_of(*step));
    let step = Some(step).filter(divides).unwrap_or(1);
    let total = u128::from(weights.iter().sum::<u64>().max(1));
    let (mut weighed, mut given) = (0, 0);
    let share = |weight: &u64| {
        weighed += u128::from(*weight);
        let due = (u128::from(amount / step) * weighed / total) as u64 * step;
        due - std::mem::replace(&mut given, due)
    };
    weights.iter().map(share).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_add_up_and_stay_within_their_weights() {
        assert_eq!(shares(5_000, &[5_000, 5_000], 1), [2_500, 2_500]);
        assert_eq!(shares(1_010, &[5_000, 5_000], 10), [500, 510]);
        let weights = [333, 0, 1, 666];
        for amount in 0..=1_000 {
            let shares = shares(amount, &weights, 1);
            assert_eq!(shares.iter().sum::<u64>(), amount);
            assert!(shares.iter().zip(weights).all(|(share, weight)| *share <= weight), "{amount}: {shares:?}");
        }
    }
}

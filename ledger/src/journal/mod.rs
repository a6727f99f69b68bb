//! Keeps the [`Journal`] of a charge. Since version 8 of the cluster.
//!
//! The provider says what has moved, and the claims follow. Money is never cut to fit a claim: what no claim covers
//! brings its own, and what exceeds the price is overpaid. So the claims that are done always add up to the money that
//! the payer has, or to the price if that is less.
//!
//! `report.rs` turns the provider's report into movements, `claims.rs` divides each among the claims, and `opening.rs`
//! takes over what was booked before the charge had a journal.

mod claims;
mod opening;
mod report;

use crate::entities::{
    Journal, Movement, MovementKind, ProviderRequest, RefundCause, RefundChannel, RefundHold, RefundReason,
    RefundStatus, Repayment, RepaymentState, RequestedTicket,
};
use crate::id::{RefundId, TicketId};
use crate::planted::{Bug, at_work};
use crate::refund_book::{Mint, RefundBook};

pub(crate) use report::{check_report, dispute_status};

/// A new movement, divided among the tickets for the sellers' books.
#[derive(Debug, Clone)]
pub(crate) struct DividedMovement {
    pub movement: Movement,
    pub cause: RefundCause,
    pub claim: Option<RefundId>,
    /// What the payer has got for each ticket. A negative amount is with the seller again.
    pub amounts: Vec<(TicketId, i64)>,
    /// The rest of the movement, which is beyond the price, with the same sign.
    pub overpaid_minor: i64,
}

/// Changes a journal and its claims together.
pub(crate) struct Bookkeeper<'a> {
    journal: &'a mut Journal,
    book: &'a mut RefundBook,
    mint: Mint<'a>,
    /// Whether lost disputes count as being about the whole charge.
    pub is_charged_back: bool,
    /// The tickets of the payer's request for a refund. Empty below version 9 of the cluster.
    pub requested: Vec<RequestedTicket>,
    /// Whether a refund that is rejected for lack of balance waits. Below version 9 of the cluster it fails.
    pub waits_for_balance: bool,
    /// Whether a refund that pays a claim a second time is listed. Since version 10 of the cluster.
    pub lists_repeats: bool,
    pub moved: Vec<DividedMovement>,
}

impl Repayment {
    fn new(channel: RefundChannel, reference: Option<&str>, amount_minor: u64) -> Repayment {
        Repayment {
            channel,
            reference: reference.map(String::from),
            amount_minor,
            state: RepaymentState::Pending,
            awaits_balance: false,
            request: None,
            claims: Vec::new(),
            promised_minor: 0,
        }
    }

    /// Returns the movement by which the repayment reaches the payer, or with `comes_back` the seller again.
    fn movement(&self, comes_back: bool) -> Movement {
        let kind = match (self.channel, comes_back) {
            (RefundChannel::Manual | RefundChannel::BoxOffice, _) => MovementKind::BankTransfer,
            (RefundChannel::Dispute, false) => MovementKind::Chargeback,
            (RefundChannel::Dispute, true) => MovementKind::ChargebackReversed,
            (RefundChannel::Ledger | RefundChannel::Provider, false) => MovementKind::Refund,
            (RefundChannel::Ledger | RefundChannel::Provider, true) => MovementKind::RefundReturned,
        };
        Movement { kind, reference: self.reference.clone(), amount_minor: self.amount_minor }
    }
}

impl<'a> Bookkeeper<'a> {
    pub fn new(journal: &'a mut Journal, book: &'a mut RefundBook, mint: Mint<'a>) -> Bookkeeper<'a> {
        Bookkeeper {
            journal,
            book,
            mint,
            is_charged_back: false,
            requested: Vec::new(),
            waits_for_balance: false,
            lists_repeats: false,
            moved: Vec::new(),
        }
    }

    /// Records that an operator has paid an amount in another way, for one claim or for any.
    pub fn pay_by_transfer(&mut self, claim: Option<RefundId>, amount_minor: u64) {
        let transfer = Repayment::new(RefundChannel::Manual, None, amount_minor);
        let at = self.add(Repayment { claims: Vec::from_iter(claim), ..transfer });
        self.arrive(at);
    }

    /// Adds a repayment, and returns its position.
    fn add(&mut self, repayment: Repayment) -> usize {
        self.journal.repayments.push(repayment);
        self.journal.repayments.len() - 1
    }

    /// Returns the position of the newest repayment with an id of the provider.
    fn position(&self, id: &str) -> Option<usize> {
        self.journal.repayments.iter().rposition(|it| it.reference.as_deref() == Some(id))
    }

    /// Records that a pending repayment has reached the payer.
    fn arrive(&mut self, at: usize) {
        let (before, repayment) = (self.done_by_line(), &mut self.journal.repayments[at]);
        (repayment.state, repayment.awaits_balance) = (RepaymentState::Done, false);
        self.cover_all();
        self.record_movement(at, self.journal.repayments[at].claims.first().copied(), &before);
    }

    /// Records that a repayment has not reached the payer, or has come back. Returns its claims, which have failed as
    /// far as no overpayment covers them.
    fn fail(&mut self, at: usize, failure: &str) -> Vec<RefundId> {
        let (before, repayment) = (self.done_by_line(), &mut self.journal.repayments[at]);
        let (had_arrived, claims) = (repayment.state == RepaymentState::Done, std::mem::take(&mut repayment.claims));
        (repayment.state, repayment.awaits_balance) = (RepaymentState::Failed, false);
        for (_, claim) in self.book.refunds.iter_mut().filter(|(id, it)| claims.contains(id) && it.amount_minor() > 0) {
            claim.fail(failure);
        }
        self.cover_all();
        if had_arrived {
            self.record_movement(at, claims.first().copied(), &before);
        }
        claims
    }

    fn done_by_line(&self) -> Vec<u64> {
        self.book.lines.iter().map(|line| self.book.done(line.ticket)).collect()
    }

    /// Appends the movement that has brought a repayment into its state. `before` is what was done of each line.
    fn record_movement(&mut self, at: usize, claim: Option<RefundId>, before: &[u64]) {
        let repayment = &self.journal.repayments[at];
        let movement = repayment.movement(repayment.state == RepaymentState::Failed);
        let cause = match (repayment.channel, claim.and_then(|id| self.book.get(id)).map(|claim| claim.reason)) {
            (RefundChannel::Dispute, _) => RefundCause::Chargeback,
            (_, Some(RefundReason::Resale)) => RefundCause::Resale,
            _ => RefundCause::Refund,
        };
        let lines = self.book.lines.iter().zip(before);
        let amounts: Vec<_> =
            lines.map(|(it, was)| (it.ticket, self.book.done(it.ticket) as i64 - *was as i64)).collect();
        let (sign, parts) = (-movement.kind.sign(), amounts.iter().map(|(_, minor)| *minor));
        let overpaid_minor = sign * movement.amount_minor as i64 - parts.clone().sum::<i64>();
        assert!(parts.chain([overpaid_minor]).all(|minor| minor * sign >= 0), "{movement:?} contains {amounts:?}");

        self.journal.movements.push(movement.clone());
        self.journal.overpaid_settled_minor = self.journal.overpaid_settled_minor.min(self.journal.overpaid_minor());
        if at_work(Bug::OverpaidNotListed) {
            self.journal.overpaid_settled_minor = self.journal.overpaid_minor();
        }
        self.moved.push(DividedMovement { movement, cause, claim, amounts, overpaid_minor });
    }
}

impl Journal {
    /// Opens the request of the claim that waits for the payments service, and closes any other.
    pub(crate) fn follow_request(&mut self, book: &RefundBook) {
        let open = self.request.take().filter(|_| !at_work(Bug::RequestFollowsClaim));
        self.request = book.with_status(RefundStatus::Requested).next().map(|(id, claim)| {
            open.filter(|open| (open.claim, open.attempt) == (id, claim.attempt)).unwrap_or_else(|| {
                let amounts = book.lines.iter().map(|line| claim.amount_of(line.ticket)).collect();
                ProviderRequest { claim: id, attempt: claim.attempt, amounts }
            })
        });
    }

    /// Notes in each claim what it still waits for.
    pub(crate) fn update_holds(&mut self, book: &mut RefundBook) {
        self.tagged.unfunded = self.tagged.unfunded.and_then(|(id, _)| {
            let claim = book.get(id).filter(|it| matches!(it.status, RefundStatus::Owed | RefundStatus::Requested))?;
            (claim.tagged.hold != Some(RefundHold::Dispute)).then(|| (id, claim.amount_minor()))
        });
        for (id, claim) in &mut book.refunds {
            let is_unfunded = self.tagged.unfunded.is_some_and(|(unfunded, _)| unfunded == *id);
            let awaits_balance = || self.repayments.iter().any(|it| it.awaits_balance && it.claims.contains(id));
            claim.tagged.hold = match (claim.status, claim.tagged.hold) {
                (RefundStatus::Pending, _) if awaits_balance() => Some(RefundHold::Balance),
                (RefundStatus::Requested, _) | (_, Some(RefundHold::Balance)) if is_unfunded => {
                    Some(RefundHold::Balance)
                }
                (RefundStatus::Owed, hold @ Some(RefundHold::Dispute)) if self.disputed_minor > 0 => hold,
                (RefundStatus::Owed, hold @ Some(RefundHold::Cover)) => hold,
                _ => None,
            };
        }
    }
}

//! Divides repayments among the claims.
//!
//! A refund that we have requested pays its own tickets. Other money names none. It settles failed claims first,
//! because that is how an operator repays them. Then it brings a claim on what is left of the prices. Last it takes
//! over the claims in progress, beginning with those that the provider cannot have yet.
//!
//! Since version 9, it goes to the tickets that the payer has complained about first, because they may have another
//! seller than the rest. Story: "a chargeback goes to the ticket of the complaint".

use super::Bookkeeper;
use crate::entities::RefundStatus::{Done, Failed, Owed, Pending, Requested};
use crate::entities::{
    OrderRefund, ProviderRequest, RefundChannel, RefundLine, RefundReason, RepaymentState, TicketAnswer,
    awaits_decision,
};
use crate::id::{RefundId, TicketId};
use crate::refund_book::RefundBook;
use crate::refund_book::sources::{FAILED, Source};

const OWED: Source = Source::Refunds(|it| it.status == Owed);
const REQUESTED: Source = Source::Refunds(|it| it.status == Requested);
const PENDING: Source = Source::Refunds(|it| it.status == Pending);
/// Claims that were split off another. A refund that a restore has lost may have paid them under another id.
const SPLIT_OFF: Source =
    Source::Refunds(|it| matches!(it.status, Owed | Requested) && it.reason == RefundReason::Provider);
/// The repayments of these claims name no tickets, so they can move to other lines.
const MOVABLE_PENDING: Source = Source::Refunds(|it| it.status == Pending && it.reason == RefundReason::Provider);
/// A bank transfer stays with the claim that it was made for.
const MOVABLE_DONE: Source = Source::Refunds(|it| {
    it.status == Done && it.reason == RefundReason::Provider && it.channel != RefundChannel::Manual
});

impl Bookkeeper<'_> {
    /// Gives each repayment the claims that it lacks, as far as the price allows. Money that has arrived comes first.
    pub(super) fn cover_all(&mut self) {
        for state in [RepaymentState::Done, RepaymentState::Pending] {
            let repayments = &self.journal.repayments;
            let all: Vec<usize> = (0..repayments.len()).filter(|at| repayments[*at].state == state).collect();
            for step in [Self::mark_claims, Self::cover_own_tickets, Self::cover_any_tickets] {
                all.iter().for_each(|at| step(self, *at));
            }
        }
    }

    /// Gives the claims of a repayment its state, channel and id.
    pub(super) fn mark_claims(&mut self, at: usize) {
        let repayment = &self.journal.repayments[at];
        for id in &repayment.claims {
            let Some(claim) = self.book.get_mut(*id) else { continue };
            claim.status = if repayment.state == RepaymentState::Done { Done } else { Pending };
            (claim.failure, claim.tagged.withdrawal) = (None, None);
            let is_beyond_request = repayment.request.as_ref().is_some_and(|request| request.claim != *id);
            claim.channel = if is_beyond_request { RefundChannel::Provider } else { repayment.channel };
            if claim.channel == RefundChannel::Provider && claim.reference.is_none() {
                claim.reference.clone_from(&repayment.reference);
            }
        }
    }

    pub(super) fn amount_of(&self, claims: &[RefundId]) -> u64 {
        claims.iter().filter_map(|id| self.book.get(*id)).map(OrderRefund::amount_minor).sum()
    }

    fn uncovered_minor(&self, at: usize) -> u64 {
        let repayment = &self.journal.repayments[at];
        repayment.amount_minor - self.amount_of(&repayment.claims)
    }

    /// Returns the request of a repayment, if it was made for certain tickets.
    fn request_for_tickets(&self, at: usize) -> Option<&ProviderRequest> {
        let request = self.journal.repayments[at].request.as_ref()?;
        (self.book.get(request.claim)?.reason != RefundReason::Provider).then_some(request)
    }

    fn cover_own_tickets(&mut self, at: usize) {
        let Some(request) = self.request_for_tickets(at).filter(|_| self.uncovered_minor(at) > 0).cloned() else {
            return;
        };
        let sources: &[Source] = match self.journal.repayments[at].state {
            RepaymentState::Done => &[Source::Left, FAILED, OWED, REQUESTED, PENDING, MOVABLE_DONE],
            RepaymentState::Pending | RepaymentState::Failed => {
                &[Source::Left, FAILED, OWED, REQUESTED, MOVABLE_PENDING]
            }
        };
        for (line, wanted_minor) in request.amounts.iter().enumerate() {
            let ticket = self.book.lines[line].ticket;
            let Some(has_minor) = self.book.claim(request.claim).amount_of(ticket) else { continue };
            let lacks_minor = wanted_minor.unwrap_or(0).saturating_sub(has_minor).min(self.uncovered_minor(at));
            let taken = self.book.take_of_line(line, lacks_minor, sources);
            *self.book.claim(request.claim).amount_mut(ticket) += taken[0].amount_minor;
        }
    }

    fn cover_any_tickets(&mut self, at: usize) {
        let repayment = &self.journal.repayments[at];
        let is_pending = repayment.state == RepaymentState::Pending;
        if self.uncovered_minor(at) == 0 || (is_pending && self.request_for_tickets(at).is_some()) {
            return;
        }
        let sources: &[Source] = match repayment.channel {
            RefundChannel::Ledger if is_pending => &[FAILED, SPLIT_OFF, Source::Left, OWED, REQUESTED],
            _ if is_pending => &[FAILED, Source::Left, OWED, REQUESTED],
            // It takes all tickets, so what it leaves of a failed refund is still owed.
            RefundChannel::Dispute if self.is_charged_back => &[Source::Left, FAILED, OWED, REQUESTED, PENDING],
            _ => &[FAILED, Source::Left, OWED, REQUESTED, PENDING],
        };
        let all = self.book.lines.iter().map(|line| line.ticket).collect();
        for tickets in self.meant_tickets(at).into_iter().chain([all]) {
            let (lacks_minor, promised_minor) = (self.uncovered_minor(at), self.book.promised_minor());
            let lines = self.book.take_among(&tickets, lacks_minor, sources);
            self.journal.repayments[at].promised_minor += promised_minor - self.book.promised_minor();
            self.add_lines(at, lines);
        }
    }

    /// Returns the groups of tickets that a repayment is most likely for: those of the open request, and for a
    /// chargeback also the decided ones. A failed claim comes before both.
    fn meant_tickets(&self, at: usize) -> Vec<Vec<TicketId>> {
        if self.is_charged_back || self.book.total(|it| it.status == Failed) > 0 {
            return Vec::new();
        }
        let is_dispute = self.journal.repayments[at].channel == RefundChannel::Dispute;
        let open = self.requested.iter().filter(|it| it.answer == TicketAnswer::Open).map(|it| it.ticket);
        vec![open.collect(), self.requested.iter().filter(|_| is_dispute).map(|it| it.ticket).collect()]
    }

    /// Adds parts of the price to the claim that a repayment has brought.
    pub(super) fn add_lines(&mut self, at: usize, lines: Vec<RefundLine>) {
        if lines.iter().all(|line| line.amount_minor == 0) {
            return;
        }
        let claims = &mut self.journal.repayments[at].claims;
        match claims.iter().find(|id| self.book.get(**id).is_some_and(|it| it.reason == RefundReason::Provider)) {
            Some(id) => self.book.extend_claim(*id, lines),
            None => {
                let id = (self.mint)();
                self.book.push(id, RefundReason::Provider, lines);
                claims.push(id);
            }
        }
        self.mark_claims(at);
    }

    /// Moves these amounts, one for each line, from a claim to a new one. That is owed, or with `failure` has failed.
    pub(super) fn split_off(&mut self, id: RefundId, amounts: &[u64], failure: Option<&str>) {
        if amounts.iter().all(|minor| *minor == 0) {
            return;
        }
        let lines = self.book.lines_of(amounts);
        lines.iter().for_each(|line| *self.book.claim(id).amount_mut(line.ticket) -= line.amount_minor);
        let rest = self.book.push((self.mint)(), RefundReason::Provider, lines);
        failure.into_iter().for_each(|failure| rest.fail(failure));
    }
}

impl RefundBook {
    pub(super) fn claim(&mut self, id: RefundId) -> &mut OrderRefund {
        self.get_mut(id).expect("the caller has found the claim")
    }

    /// Adds parts of the price to a claim.
    pub(super) fn extend_claim(&mut self, id: RefundId, lines: Vec<RefundLine>) {
        let all = [self.claim(id).lines.clone(), lines].concat();
        let sum = |ticket| all.iter().filter(|it| it.ticket == ticket).map(|it| it.amount_minor).sum();
        let amounts: Vec<u64> = self.lines.iter().map(|line| sum(line.ticket)).collect();
        self.claim(id).lines = self.lines_of(&amounts);
    }

    /// Returns a claim's amount for each line.
    pub(super) fn amounts_of(&self, id: RefundId) -> Vec<u64> {
        self.lines.iter().map(|line| self.get(id).and_then(|it| it.amount_of(line.ticket)).unwrap_or(0)).collect()
    }

    /// Returns the money that the payer has been told to expect.
    fn promised_minor(&self) -> u64 {
        self.total(|it| it.status != Done && !it.failure.as_deref().is_some_and(awaits_decision))
    }

    /// Like [`RefundBook::take`]. But exactly one ticket's price is taken from the first ticket that still has it,
    /// unless a failed claim waits for the money.
    pub(super) fn take_unnamed(&mut self, amount_minor: u64, sources: &[Source]) -> Vec<RefundLine> {
        let line = self.lines.iter().position(|it| it.price_minor == amount_minor && self.left(it) == amount_minor);
        match line.filter(|_| self.total(|it| it.status == Failed) == 0) {
            Some(line) => self.take_of_line(line, amount_minor, sources),
            None => self.take(amount_minor, sources),
        }
    }

    /// Like [`RefundBook::take_unnamed`], as if the order had only these tickets.
    fn take_among(&mut self, tickets: &[TicketId], amount_minor: u64, sources: &[Source]) -> Vec<RefundLine> {
        let only: Vec<_> = self.lines.iter().filter(|line| tickets.contains(&line.ticket)).cloned().collect();
        if only.is_empty() {
            return Vec::new();
        }
        let all = std::mem::replace(&mut self.lines, only);
        let taken = self.take_unnamed(amount_minor, sources);
        self.lines = all;
        taken
    }

    /// Like [`RefundBook::take`], as if the order had only this line.
    fn take_of_line(&mut self, line: usize, amount_minor: u64, sources: &[Source]) -> Vec<RefundLine> {
        let only = vec![self.lines[line].clone()];
        let all = std::mem::replace(&mut self.lines, only);
        let taken = self.take(amount_minor, sources);
        self.lines = all;
        taken
    }
}

impl OrderRefund {
    fn amount_mut(&mut self, ticket: TicketId) -> &mut u64 {
        &mut self.lines.iter_mut().find(|line| line.ticket == ticket).expect("the claim has the ticket").amount_minor
    }
}

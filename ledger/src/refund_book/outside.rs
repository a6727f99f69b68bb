//! Records the money that goes back without a request of the ledger. These are the frozen rules of version 7 of the
//! cluster. They apply until a charge has a [journal](crate::journal).
//!
//! Such money names no tickets. It settles failed refunds first, because that is how an operator repays them. Then it
//! takes what is left of the prices, and last the refunds that the provider does not have yet.
//!
//! A refund is *unnamed* while the ledger lacks the provider's id for it: it is older than version 7, or a payments
//! service reported only a sum. The provider's refunds name these first, so that nothing counts twice.

use super::sources::{FAILED, Source};
use super::{Mint, RefundBook};
use crate::command::{ReportedRefund, ReportedState};
use crate::entities::RefundStatus::{Done, Failed, Owed, Pending, Requested};
use crate::entities::{OrderRefund, RefundChannel, RefundReason};

pub(super) const UNSENT: Source = Source::Refunds(|it| matches!(it.status, Owed | Requested) && !it.recovered);
const IN_PROGRESS: Source = Source::Refunds(|it| it.status.is_in_progress());
pub(crate) const UNNAMED: Source = Source::Refunds(is_unnamed_and_done);
const DISPUTED: Source = Source::Refunds(|it| it.channel == RefundChannel::Dispute);
const OUTSIDE: Source = Source::Refunds(|it| it.status == Done && it.channel.is_providers_own());

fn is_unnamed(refund: &OrderRefund) -> bool {
    refund.reference.is_none() && (refund.channel == RefundChannel::Provider || refund.untagged)
}

pub(crate) fn is_unnamed_and_done(refund: &OrderRefund) -> bool {
    is_unnamed(refund) && refund.status == Done
}

/// Returns whether the refund repays one of the provider's that failed, without knowing which.
pub(crate) fn repays_an_unnamed(refund: &OrderRefund) -> bool {
    let is_ours = matches!(refund.channel, RefundChannel::Ledger | RefundChannel::Manual);
    refund.reason == RefundReason::Provider && is_ours && refund.reference.is_none()
}

impl OrderRefund {
    /// Lets the provider's refund stand for this one.
    fn follow(&mut self, reported: &ReportedRefund) {
        self.reference = Some(reported.id.clone());
        match &reported.state {
            ReportedState::Pending => self.go_by(RefundChannel::Provider, Pending),
            ReportedState::Done => self.go_by(RefundChannel::Provider, Done),
            ReportedState::Failed(failure) => self.fail(failure),
        }
    }
}

impl RefundBook {
    /// Records the refunds that were made at the provider, oldest first. A repeated or older report changes nothing.
    pub fn record_reported(&mut self, mint: Mint, reported: &[ReportedRefund]) {
        let has_repaid = self.find(repays_an_unnamed).is_some();
        reported.iter().for_each(|refund| self.advance(refund));
        for step in [RefundBook::name_exactly, RefundBook::name_a_part] {
            for refund in reported.iter().filter(|it| !matches!(it.state, ReportedState::Failed(_))) {
                if !self.knows(refund) {
                    step(self, mint, refund);
                }
            }
        }
        for refund in reported {
            match refund.state {
                _ if self.knows(refund) => {}
                ReportedState::Failed(_) => self.add_failed(mint, refund, has_repaid),
                ReportedState::Pending | ReportedState::Done => self.add_live(mint, refund),
            }
        }
    }

    fn find(&mut self, is: impl Fn(&OrderRefund) -> bool) -> Option<&mut OrderRefund> {
        self.refunds.iter_mut().map(|(_, refund)| refund).find(|refund| is(refund))
    }

    fn knows(&self, reported: &ReportedRefund) -> bool {
        self.refunds.iter().any(|(_, it)| it.reference.as_ref() == Some(&reported.id))
    }

    /// A refund of the provider goes from pending to done, and from both to failed.
    fn advance(&mut self, reported: &ReportedRefund) {
        let is_it = |it: &OrderRefund| {
            it.reference.as_ref() == Some(&reported.id)
                && it.channel == RefundChannel::Provider
                && it.amount_minor() > 0
        };
        if let Some(refund) = self.find(is_it).filter(|_| reported.state != ReportedState::Pending) {
            refund.follow(reported);
        }
    }

    fn name_exactly(&mut self, _: Mint, reported: &ReportedRefund) {
        let fits = |it: &OrderRefund| it.status != Done || reported.state == ReportedState::Done;
        if let Some(refund) = self.find(|it| is_unnamed(it) && it.amount_minor() == reported.amount_minor && fits(it)) {
            refund.follow(reported);
        }
    }

    fn name_a_part(&mut self, mint: Mint, reported: &ReportedRefund) {
        if reported.state == ReportedState::Done && self.total(is_unnamed_and_done) >= reported.amount_minor {
            self.add_from(mint, reported.amount_minor, &[UNNAMED]).follow(reported);
        }
    }

    fn add_live(&mut self, mint: Mint, reported: &ReportedRefund) {
        let amount_minor = reported.amount_minor;
        let is_repaid = |it: &OrderRefund| it.status == Failed && it.reference.is_none();
        if let Some(refund) = self.find(|it| is_repaid(it) && it.amount_minor() == amount_minor) {
            return refund.follow(reported);
        }
        let sources = [UNNAMED, FAILED, Source::Left, UNSENT, DISPUTED];
        let is_pending = reported.state == ReportedState::Pending;
        self.add_from(mint, amount_minor, &sources[usize::from(is_pending)..]).follow(reported);
    }

    /// Records a refund that had failed before the ledger heard of it. With `has_repaid`, the ledger has reserved or
    /// repaid such money without its id, so nothing more is owed.
    fn add_failed(&mut self, mint: Mint, reported: &ReportedRefund, has_repaid: bool) {
        let amount_minor = reported.amount_minor;
        let was_live = |it: &OrderRefund| is_unnamed(it) && matches!(it.status, Pending | Done);
        if let Some(refund) = self.find(|it| was_live(it) && it.amount_minor() == amount_minor) {
            return refund.follow(reported);
        }
        let counted_minor = self.total(is_unnamed_and_done).min(amount_minor);
        if counted_minor == 0
            && let Some(refund) = self.find(repays_an_unnamed)
        {
            refund.reference = Some(reported.id.clone());
            return;
        }
        // As far as it was to settle a failed refund, that one simply stays.
        let new_minor = amount_minor.saturating_sub(self.total(|it| it.status == Failed));
        let owed_minor = if has_repaid { counted_minor } else { counted_minor.max(new_minor) };
        self.add_from(mint, owed_minor, &[UNNAMED, Source::Left]).follow(reported);
    }

    /// Sets the money that lost disputes about a part of the charge have cost. See [`RefundBook::come_back`].
    pub fn set_disputed(&mut self, mint: Mint, disputed_minor: u64, failure: Option<&str>) {
        let was_minor = self.done_by(RefundChannel::Dispute);
        let sources = [UNNAMED, FAILED, Source::Left, UNSENT];
        self.add_done(mint, disputed_minor.saturating_sub(was_minor), RefundChannel::Dispute, &sources);
        self.come_back(mint, was_minor.saturating_sub(disputed_minor), DISPUTED, failure);
    }

    /// Records that a lost dispute has returned all that had not gone back.
    pub fn charge_back(&mut self, mint: Mint) {
        self.add_done(mint, u64::MAX, RefundChannel::Dispute, &[FAILED, Source::Left, IN_PROGRESS]);
    }

    /// Owes the money of lost disputes again, because the seller has won it back.
    pub fn reverse_chargeback(&mut self, failure: &str) {
        let refunds = self.refunds.iter_mut().map(|(_, refund)| refund);
        refunds
            .filter(|it| it.channel == RefundChannel::Dispute && it.amount_minor() > 0)
            .for_each(|it| it.fail(failure));
    }

    /// Records that the sum of the provider's own refunds has gone from `was_minor` to `sum_minor`.
    pub fn change_sum(&mut self, mint: Mint, (was_minor, sum_minor): (u64, u64), failure: Option<&str>) {
        let more_minor = sum_minor.saturating_sub(was_minor);
        let has_arrived = |it: &OrderRefund| it.channel == RefundChannel::Provider && it.status == Pending;
        match self.find(|it| has_arrived(it) && it.amount_minor() == more_minor) {
            Some(refund) => refund.status = Done,
            None => self.add_done(mint, more_minor, RefundChannel::Provider, &[FAILED, Source::Left, UNSENT, DISPUTED]),
        }
        self.come_back(mint, was_minor.saturating_sub(sum_minor), OUTSIDE, failure);
    }

    /// Takes back money that had gone to the payer. With a `failure`, it stays owed to them.
    fn come_back(&mut self, mint: Mint, amount_minor: u64, source: Source, failure: Option<&str>) {
        match failure.filter(|_| amount_minor > 0) {
            Some(failure) => self.add_from(mint, amount_minor, &[source]).fail(failure),
            None => drop(self.take(amount_minor, &[source])),
        }
    }

    /// Adds a refund that is done, unless the sources have nothing for it.
    pub(crate) fn add_done(&mut self, mint: Mint, amount_minor: u64, channel: RefundChannel, sources: &[Source]) {
        let lines = self.take(amount_minor, sources);
        if lines.iter().any(|line| line.amount_minor > 0) {
            self.push(mint(), RefundReason::Provider, lines).go_by(channel, Done);
        }
    }

    /// Moves the refunds that name no tickets to other lines, if a recovered refund needs their room.
    pub(super) fn make_room(&mut self) {
        if self.lines.iter().all(|line| self.excess(line) == 0) {
            return;
        }
        let mut moved = Vec::new();
        for (at, (_, refund)) in self.refunds.iter_mut().enumerate() {
            if refund.reason == RefundReason::Provider && !refund.recovered && refund.amount_minor() > 0 {
                moved.push((refund.channel == RefundChannel::Ledger, at, refund.amount_minor()));
                refund.lines.iter_mut().for_each(|line| line.amount_minor = 0);
            }
        }
        self.trim();
        moved.sort_unstable();
        for (_, at, amount_minor) in moved {
            let has_gone = matches!(self.refunds[at].1.status, Pending | Done);
            let sources: &[Source] = if has_gone { &[Source::Left, FAILED, UNSENT] } else { &[Source::Left] };
            self.refunds[at].1.lines = self.take(amount_minor, sources);
        }
    }
}

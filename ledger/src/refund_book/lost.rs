//! The refunds of a lost charge. Since version 7 of the cluster.
//!
//! The ledger has no tickets for such a charge, so its book has one line that stands for all of them.

use super::outside::UNSENT;
use super::sources::{FAILED, Source};
use super::{BookLine, Mint, RefundBook};
use crate::entities::Journal;
use crate::entities::{ChargeAccount, LostCharge, LostChargeStatus, RefundChannel, RefundReason, RefundStatus};
use crate::id::{RefundId, TicketId};

impl LostCharge {
    /// Returns the charge's book. For a charge from before version 7, it follows from the status.
    pub(crate) fn book(&self, mint: Mint) -> RefundBook {
        let line =
            BookLine { ticket: TicketId::default(), show: None, price_minor: self.amount_minor, outside_minor: 0 };
        let mut book =
            RefundBook { currency: self.currency, step: 1, lines: vec![line], refunds: self.refunds.clone() };
        match self.status {
            _ if !self.refunds.is_empty() => {}
            LostChargeStatus::Refunding => book.request_rest(mint),
            LostChargeStatus::Refunded => book.return_rest(mint, RefundChannel::Provider),
            LostChargeStatus::Open | LostChargeStatus::Kept => {}
        }
        book
    }

    /// Returns where the charge's money is. What nobody has decided about counts as kept.
    pub fn account(&self) -> ChargeAccount {
        if self.is_in_transit() {
            return ChargeAccount::default();
        }
        let overpaid_minor = self.journal().map_or(0, Journal::overpaid_minor);
        ChargeAccount { overpaid_minor, ..self.book(&mut RefundId::default).account(self.amount_minor) }
    }

    /// Returns the status that follows from `book`. `is_kept`: an operator has decided to keep what is left.
    pub(crate) fn status_with(&self, book: &RefundBook, is_kept: bool) -> LostChargeStatus {
        let is_overpaid = self.journal().is_some_and(|journal| journal.overpaid_open_minor() > 0);
        if is_overpaid { LostChargeStatus::Open } else { book.lost_status(is_kept) }
    }

    /// Returns the refund that waits for the payments service.
    pub fn requested_refund(&self) -> Option<RefundId> {
        self.refunds.iter().find(|(_, refund)| refund.status == RefundStatus::Requested).map(|(id, _)| *id)
    }
}

impl RefundBook {
    /// Requests all that the provider still holds. A refund of the rest of a charge needs no id at the provider,
    /// because it cannot be paid twice.
    pub fn request_rest(&mut self, mint: Mint) {
        let lines = self.take(u64::MAX, &[FAILED, Source::Left]);
        if lines[0].amount_minor > 0 {
            let refund = self.push(mint(), RefundReason::Operator, lines);
            (refund.status, refund.untagged) = (RefundStatus::Requested, true);
        }
    }

    /// Records that the payer has got all that was not on its way to them.
    pub fn return_rest(&mut self, mint: Mint, channel: RefundChannel) {
        self.add_done(mint, u64::MAX, channel, &[FAILED, Source::Left, UNSENT]);
    }

    /// Gives up the refunds that the provider does not have.
    pub fn keep_rest(&mut self) {
        self.take(u64::MAX, &[FAILED, UNSENT]);
    }

    fn lost_status(&self, is_kept: bool) -> LostChargeStatus {
        let has = |status| self.with_status(status).next().is_some();
        if self.done_total() == self.price_total() {
            LostChargeStatus::Refunded
        } else if has(RefundStatus::Requested) {
            LostChargeStatus::Refunding
        } else if has(RefundStatus::Failed) {
            LostChargeStatus::Open
        } else if self.left_total() == 0 {
            LostChargeStatus::Refunding
        } else if is_kept {
            LostChargeStatus::Kept
        } else {
            LostChargeStatus::Open
        }
    }
}

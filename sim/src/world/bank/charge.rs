//! The provider's record of one charge, with its refunds.

use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_services::payments::provider::{
    self, Charge, Dispute, Intent, MoneyBack, ProviderRefund, Refund, RefundTag,
};

use crate::world::clocks::{EPOCH_MS, skipped_ms};

/// The page at which a buyer confirms a charge.
pub(super) const BANK_PAGE: &str = "https://bank.example/confirm";

/// The status of a charge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChargeStatus {
    Created,
    /// The buyer has to pass a challenge, or to confirm it at their bank.
    Waiting,
    /// The buyer's bank has yet to decide, and it cannot be cancelled.
    Processing,
    Authorized,
    Declined,
    Captured,
    Voided,
    /// All of it was refunded.
    Refunded,
}

/// One charge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub order: String,
    /// The name of the ledger that created it, which changes with the payments service's key.
    pub ledger: String,
    pub guest_email: Option<String>,
    pub payment: PaymentId,
    pub amount_minor: u64,
    pub currency: String,
    pub standing: ChargeStatus,
    /// Whether it is paid by a method that cannot hold money.
    pub takes_at_once: bool,
    /// Whether it [waits for its buyer](super::buyers) once it is confirmed.
    pub is_redirected: bool,
    /// Whether its authorisation has ended before the capture.
    pub has_expired: bool,
    /// The number of captures. More than one is an error of the caller.
    pub captures: u32,
    /// The times of the requests for its first and its last step, since the run began.
    pub created_ns: u64,
    pub asked_ns: u64,
    /// The time at which the money was taken.
    pub captured_ns: Option<u64>,
    /// The oldest first.
    pub refunds: Vec<SimRefund>,
    /// The number of refunds that were rejected because less was left. Each is an error of the caller.
    pub excess_refunds: u32,
    /// The dispute about its whole amount.
    pub dispute: Option<DisputeStatus>,
    /// The time of its last [mishap](super::mishaps).
    pub mishap_ns: Option<u64>,
}

/// One refund.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SimRefund {
    /// The caller's metadata. A refund of a whole charge has none.
    pub tag: Option<RefundTag>,
    pub amount_minor: u64,
    /// The time at which it was paid, since the run began.
    pub at_ns: u64,
    pub state: Refund,
}

impl SimRefund {
    pub fn has_failed(&self) -> bool {
        matches!(self.state, Refund::Failed(_))
    }

    /// Returns the ledger's id for it.
    pub fn id(&self) -> Option<String> {
        self.tag.as_ref().map(|tag| tag.id.to_string())
    }
}

impl Line {
    pub const DISPUTE_ID: &str = "du_0";

    pub(super) fn new(charge: &Charge, asked_ns: u64) -> Line {
        Line {
            order: charge.order.to_string(),
            ledger: charge.ledger.clone(),
            guest_email: charge.guest_email.clone(),
            payment: charge.payment,
            amount_minor: charge.amount_minor,
            currency: charge.currency.to_string(),
            standing: ChargeStatus::Created,
            takes_at_once: false,
            is_redirected: false,
            has_expired: false,
            captures: 0,
            created_ns: asked_ns,
            asked_ns,
            captured_ns: None,
            refunds: Vec::new(),
            excess_refunds: 0,
            dispute: None,
            mishap_ns: None,
        }
    }

    /// Returns the amount of the refunds that have arrived or are pending.
    pub fn refunded_minor(&self) -> u64 {
        self.refunds.iter().filter(|refund| !refund.has_failed()).map(|refund| refund.amount_minor).sum()
    }

    pub fn arrived_minor(&self) -> u64 {
        self.refunds.iter().filter(|refund| refund.state == Refund::Arrived).map(|refund| refund.amount_minor).sum()
    }

    pub(super) fn advance(&mut self, to: ChargeStatus) {
        self.standing = to;
        self.captures += u32::from(to == ChargeStatus::Captured);
        self.captured_ns = self.captured_ns.or_else(|| (to == ChargeStatus::Captured).then(super::now_ns));
    }

    pub(super) fn find_refund(&self, state: &Refund) -> Option<usize> {
        self.refunds.iter().position(|refund| refund.state == *state)
    }

    /// Lets a refund arrive, or come back (<https://docs.stripe.com/refunds#failed-refunds>).
    pub(super) fn settle(&mut self, at: usize, state: Refund) {
        self.refunds[at].state = state;
        self.mishap_ns = Some(super::now_ns());
        if self.refunded_minor() < self.amount_minor {
            self.standing = ChargeStatus::Captured;
        }
    }

    pub(super) fn money_back(&self) -> MoneyBack {
        let dispute = self.dispute.map(|status| Dispute { status, amount_minor: self.amount_minor });
        MoneyBack::of(
            self.amount_minor,
            self.listed_refunds(),
            dispute.map(|dispute| (Line::DISPUTE_ID.into(), dispute)),
        )
    }

    /// Makes a refund and returns its position, or the code of its rejection. As at Stripe, a charge takes any number of refunds until
    /// nothing is left (<https://docs.stripe.com/api/refunds/create>).
    pub(super) fn refund(&mut self, refund: SimRefund, asked_ns: u64) -> Result<usize, &'static str> {
        if !matches!(self.standing, ChargeStatus::Captured | ChargeStatus::Refunded) {
            return Err("payment_intent_unexpected_state");
        }
        if self.dispute.is_some_and(|status| status != DisputeStatus::Won) {
            return Err("charge_disputed");
        }
        if self.refunded_minor() + refund.amount_minor > self.amount_minor {
            self.excess_refunds += 1;
            return Err("amount_too_large");
        }
        self.refunds.push(refund);
        if self.refunded_minor() == self.amount_minor {
            (self.standing, self.asked_ns) = (ChargeStatus::Refunded, asked_ns);
        }
        Ok(self.refunds.len() - 1)
    }

    /// Returns the refunds as the payments service reads them, the newest first.
    pub fn listed_refunds(&self) -> Vec<ProviderRefund> {
        let listed = |(at, SimRefund { tag, amount_minor, state, .. }): (usize, &SimRefund)| {
            ProviderRefund::new(format!("re_{at}"), tag.clone(), *amount_minor, state.clone())
        };
        self.refunds.iter().enumerate().rev().map(listed).collect()
    }

    pub(super) fn intent(&self, id: &str) -> Intent {
        let standing = match self.standing {
            ChargeStatus::Created => provider::ChargeStatus::Created,
            ChargeStatus::Waiting => provider::ChargeStatus::Waits,
            ChargeStatus::Processing => provider::ChargeStatus::Processing,
            ChargeStatus::Authorized => provider::ChargeStatus::Held,
            ChargeStatus::Declined => provider::ChargeStatus::Declined,
            ChargeStatus::Captured => provider::ChargeStatus::Captured,
            ChargeStatus::Voided => provider::ChargeStatus::Voided,
            ChargeStatus::Refunded => provider::ChargeStatus::Refunded,
        };
        Intent {
            id: id.to_string(),
            payment: Some(self.payment),
            order: self.order.parse::<OrderId>().ok(),
            ledger: Some(self.ledger.clone()),
            guest_email: self.guest_email.clone(),
            created_s: Some(epoch_s(self.created_ns)),
            refunded_minor: self.refunded_minor(),
            disputed: self.dispute.is_some(),
            amount_minor: self.amount_minor,
            currency: self.currency.clone(),
            standing,
            failure: (self.standing == ChargeStatus::Declined).then(|| super::DECLINED.into()),
            needs_script: false,
            action_url: (self.standing == ChargeStatus::Waiting).then(|| BANK_PAGE.into()),
        }
    }
}

/// Converts a time of the run to seconds since the Unix epoch.
pub(super) fn epoch_s(at_ns: u64) -> u64 {
    (EPOCH_MS + skipped_ms(at_ns) + at_ns / 1_000_000) / 1_000
}

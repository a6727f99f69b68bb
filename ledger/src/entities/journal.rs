//! The journal of a charge. Since version 8 of the cluster.
//!
//! Three records are kept apart. A *claim* is an [`OrderRefund`](super::OrderRefund): what the payer is to get back,
//! and why. A [request](ProviderRequest) instructs the provider to pay one. A [`Movement`] is money that has moved.

use serde::{Deserialize, Serialize};

use super::refund::RefundChannel;
use crate::id::RefundId;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// The failure of a claim whose chargeback was reversed.
pub const WON_AFTER_ALL: &str = "dispute_won";
/// The failure of a claim that a version below 8 has booked, and that the provider has not paid.
pub const NEVER_PAID: &str = "never_paid";
/// The failure of a claim that stands for refunds which a restore has lost, and of which the provider has no trace.
pub const LOST_IN_RESTORE: &str = "lost_in_restore";
/// The provider's code for a refund that its balance does not cover. Only a card's refund waits there instead
/// (<https://docs.stripe.com/refunds>).
pub const BALANCE_INSUFFICIENT: &str = "balance_insufficient";

/// Returns whether a claim with this failure awaits an operator's decision. No refund was attempted, and none is
/// promised to the payer.
pub fn awaits_decision(failure: &str) -> bool {
    [WON_AFTER_ALL, NEVER_PAID, LOST_IN_RESTORE].contains(&failure)
}

tagged_fields! {
    /// The tagged fields of a payment and of a lost charge.
    pub struct ChargeFields {
        /// Opened by the provider's first report of a refund or a dispute.
        1 => journal: Box<Journal>, since Feature::Journal.since();
        /// The page to which the buyer returns after a 3-D Secure challenge. Erased with the payment's token.
        2 => return_url: String, since Feature::ReturnUrls.since();
        /// Its payer has given it up, to pay in another way.
        3 => abandoned: (), since Feature::PaymentMethods.since();
        /// Present if the provider has taken the money of a voided payment.
        4 => late_money: LateMoney, since Feature::PaymentMethods.since();
        /// Part of the provider's idempotency keys: see `entry/key_scope.rs`. Erased when no step of the charge is left.
        5 => key_scope: String, since Feature::KeyScopes.since();
        /// The lost charge is the money of a voided payment.
        6 => arrived_late: (), since Feature::LateRefunds.since();
        /// The buyer's bank is still processing the lost charge, so it has no money yet.
        7 => in_transit: (), since Feature::ChargesInTransit.since();
    }
}

/// What has become of money that arrived when its order could no longer be completed. It is in no order's
/// journal and in no balance, because nothing was sold for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LateMoney {
    Refunded,
    /// Its refund has failed with this code. It is listed as a lost charge.
    Kept(String),
    /// It is a lost charge, whose first refund has no result yet. Since version 10 of the cluster.
    Refunding,
}

tagged_fields! {
    pub struct JournalFields {
        /// The claim that the provider has rejected for lack of balance, with its amount, until the provider accepts it.
        1 => unfunded: (RefundId, u64), since Feature::PaymentMethods.since();
        /// The provider's ids of the refunds that have paid a claim a second time, until an operator has dealt with them.
        2 => repeated: Vec<String>, since Feature::RepeatedRefunds.since();
    }
}

/// The money of one charge.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Journal {
    /// Oldest first, beginning with the capture. None is ever changed or removed.
    pub movements: Vec<Movement>,
    /// The open request.
    pub request: Option<ProviderRequest>,
    pub repayments: Vec<Repayment>,
    /// The amount of the open disputes.
    pub disputed_minor: u64,
    /// The part of the overpayment that an operator has dealt with.
    pub overpaid_settled_minor: u64,
    pub tagged: JournalFields,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MovementKind {
    Capture,
    Refund,
    /// A refund has failed after it was paid.
    RefundReturned,
    Chargeback,
    ChargebackReversed,
    /// An operator has paid a claim in another way. The provider still holds that money.
    BankTransfer,
}

impl MovementKind {
    /// Returns 1 if the payer gives the money, and -1 if they get it.
    pub fn sign(self) -> i64 {
        match self {
            MovementKind::Capture | MovementKind::RefundReturned | MovementKind::ChargebackReversed => 1,
            MovementKind::Refund | MovementKind::Chargeback | MovementKind::BankTransfer => -1,
        }
    }
}

/// Money that has moved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Movement {
    pub kind: MovementKind,
    /// The provider's id. `None` for a bank transfer, and for a booking from before the journal that matches nothing at
    /// the provider.
    pub reference: Option<String>,
    pub amount_minor: u64,
}

/// An instruction to the provider. It may have been sent, so its amounts never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderRequest {
    pub claim: RefundId,
    pub attempt: u32,
    /// One for each line of the order; `None` for a line that it does not concern.
    pub amounts: Vec<Option<u64>>,
}

impl ProviderRequest {
    pub fn amount_minor(&self) -> u64 {
        self.amounts.iter().flatten().sum()
    }
}

/// The state of money on its way to the payer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RepaymentState {
    Pending,
    Done,
    /// The refund has failed, or the chargeback was reversed.
    Failed,
}

/// A refund at the provider, a chargeback or a bank transfer, with the claims that it pays.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repayment {
    pub channel: RefundChannel,
    /// As in its movements.
    pub reference: Option<String>,
    pub amount_minor: u64,
    pub state: RepaymentState,
    /// Whether it is pending until the shop adds money to its balance at the provider.
    pub awaits_balance: bool,
    /// The request that it fulfils.
    pub request: Option<ProviderRequest>,
    /// Their amounts add up to less than `amount_minor` if the price is used up.
    pub claims: Vec<RefundId>,
    /// The part of `claims` that was promised to the payer before this repayment took it over.
    pub promised_minor: u64,
}

impl Journal {
    /// Returns the money that the payer has got beyond the price.
    pub fn overpaid_minor(&self) -> u64 {
        let kept_minor: i64 = self.movements.iter().map(|it| it.kind.sign() * it.amount_minor as i64).sum();
        kept_minor.min(0).unsigned_abs()
    }

    /// Returns the overpayment that waits for an operator.
    pub fn overpaid_open_minor(&self) -> u64 {
        self.overpaid_minor().saturating_sub(self.overpaid_settled_minor)
    }

    /// Returns the amount of the refunds that have paid a claim a second time, and wait for an operator.
    pub fn repeated_minor(&self) -> u64 {
        let is_repeated =
            |it: &&Repayment| self.tagged.repeated.iter().flatten().any(|id| it.reference.as_ref() == Some(id));
        let repeated = self.repayments.iter().filter(is_repeated);
        repeated.filter(|it| it.state != RepaymentState::Failed).map(|it| it.amount_minor).sum()
    }

    /// Returns whether the payer has got too much, and no operator has dealt with that.
    pub(crate) fn has_open_overpayment(&self) -> bool {
        self.overpaid_open_minor() > 0 || self.repeated_minor() > 0
    }

    /// Returns the amount of the refunds that wait for the shop's balance.
    pub fn awaiting_balance_minor(&self) -> u64 {
        self.awaiting_balance().sum()
    }

    /// Returns the amount of each of those refunds.
    pub(crate) fn awaiting_balance(&self) -> impl Iterator<Item = u64> {
        let pending = self.repayments.iter().filter(|it| it.awaits_balance).map(|it| it.amount_minor);
        pending.chain(self.tagged.unfunded.map(|(_, amount_minor)| amount_minor))
    }
}

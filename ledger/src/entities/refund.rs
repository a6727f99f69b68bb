//! Refunds of single tickets or of an amount. Since version 6 of the cluster.
//!
//! Since version 7, all of a price that goes back to its payer belongs to a refund. Its reason says why the money goes
//! back, and its channel how. Since version 8, the money itself is in the charge's [journal](super::Journal).

use serde::{Deserialize, Serialize};

use crate::id::{ShowId, TicketId};
use crate::money::Currency;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// Why money goes back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundReason {
    /// An operator refunds tickets.
    Operator,
    /// The payer's request was granted.
    Request,
    /// The ticket was resold.
    Resale,
    /// The show was cancelled.
    Cancellation,
    /// The show, date or seat changed after the sale.
    Move,
    /// An operator refunds an amount.
    Amount,
    /// It began at the provider, by a refund there or by a dispute. The ledger pays it if that money comes back to the
    /// seller: the refund fails, or the dispute is won after all.
    Provider,
}

impl RefundReason {
    /// Returns whether the refund's tickets are void while it is in progress, and go back to their seller with it.
    pub fn takes_tickets_back(self) -> bool {
        match self {
            RefundReason::Operator | RefundReason::Request | RefundReason::Cancellation | RefundReason::Move => true,
            RefundReason::Resale | RefundReason::Amount | RefundReason::Provider => false,
        }
    }
}

/// How the money reaches the payer. Since version 7 of the cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundChannel {
    /// The ledger requests it from the provider. Every refund of a charge that is owed or has failed has this channel.
    #[default]
    Ledger,
    /// It was made at the provider without one of our ids, for example in its dashboard.
    Provider,
    /// The payer's bank has taken it back.
    Dispute,
    /// An operator has paid it in another way, so the provider still holds that money.
    Manual,
    /// The organiser's staff repay it, because the provider never had the money of an issued order. It is owed until
    /// they have recorded that.
    BoxOffice,
}

impl RefundChannel {
    /// Returns whether the provider has moved the money without the ledger.
    pub fn is_providers_own(self) -> bool {
        matches!(self, RefundChannel::Provider | RefundChannel::Dispute)
    }
}

/// The status of a refund.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundStatus {
    /// It waits for the capture, for an earlier refund of its payment, or for its turn at the payments service.
    Owed,
    /// It waits for the payments service.
    Requested,
    /// The provider has accepted it, but the money has not arrived.
    Pending,
    /// The payer has the money. It can still fail, days later.
    Done,
    /// The money did not arrive. It stays reserved for the payer, until an operator retries it or pays it
    /// in another way.
    Failed,
}

impl RefundStatus {
    pub fn is_in_progress(self) -> bool {
        self == RefundStatus::Owed || self.is_at_provider()
    }

    /// Returns whether the provider has the refund, or may get it at any moment.
    pub fn is_at_provider(self) -> bool {
        matches!(self, RefundStatus::Requested | RefundStatus::Pending)
    }
}

/// The part of a refund that concerns one ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundLine {
    pub ticket: TicketId,
    /// The ticket's show when the refund was first owed.
    pub show: Option<ShowId>,
    pub amount_minor: u64,
}

/// What a refund waits for, other than its turn or the payer's bank.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundHold {
    /// The provider has rejected it during a dispute. It is owed until that is decided.
    Dispute,
    /// It waits until the shop adds money to its balance at the provider: pending, or owed if the provider rejects it.
    Balance,
    /// It is owed until its seller's balance covers it, or an operator approves it. Since version 9 of the cluster.
    Cover,
}

/// The end of a claim without money.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Withdrawal {
    pub amount_minor: u64,
    /// The payer can read it. It is part of the books, so no erasure removes it.
    pub reason: String,
}

tagged_fields! {
    /// The tagged fields of an [`OrderRefund`].
    pub struct ClaimFields {
        1 => hold: RefundHold, since Feature::Journal.since();
        /// With this, the refund is done without an amount, and takes no ticket back.
        2 => withdrawal: Withdrawal, since Feature::Journal.since();
        /// Present if the refund cancels an invoice that was never paid, so that no money has moved.
        3 => unpaid: (), since Feature::Journal.since();
        /// Part of the provider's idempotency keys: see `entry/key_scope.rs`.
        4 => key_scope: String, since Feature::KeyScopes.since();
        /// Present if the refund undoes an import, so that no money has moved.
        5 => undoes_import: (), since Feature::ImportFiles.since();
    }
}

/// A claim of an order's payer. Its amounts shrink if the money reaches them in another way first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderRefund {
    pub version: u64,
    pub reason: RefundReason,
    pub status: RefundStatus,
    /// In the order of the order's lines. Never empty.
    pub lines: Vec<RefundLine>,
    pub currency: Currency,
    /// Counts from 0. Each attempt has its own idempotency key at the provider.
    pub attempt: u32,
    /// The provider's code, while the refund is failed.
    pub failure: Option<String>,
    /// Whether a restore lost the refund, and it was found at the provider.
    pub recovered: bool,
    /// Whether a payments service that knows no refund ids made it, so that the provider lacks its id.
    pub untagged: bool,
    /// The order's version whose event reported the refund as done.
    pub order_version: Option<u64>,
    pub created_ms: u64,
    pub changed_ms: u64,
    /// Since version 7 of the cluster, like the field below.
    #[serde(skip)]
    pub channel: RefundChannel,
    /// The provider's id of the refund that was made there for this one. It stays if that refund fails.
    #[serde(skip)]
    pub reference: Option<String>,
    #[serde(skip)]
    pub tagged: ClaimFields,
}

impl OrderRefund {
    pub fn concerns(&self, show: ShowId) -> bool {
        self.lines.iter().any(|line| line.show == Some(show))
    }

    pub fn is_owed_by_box_office(&self) -> bool {
        (self.status, self.channel) == (RefundStatus::Owed, RefundChannel::BoxOffice)
    }

    /// Returns whether the refund waits for its seller's balance. The order's other refunds pass it.
    pub fn is_uncovered(&self) -> bool {
        self.tagged.hold == Some(RefundHold::Cover)
    }

    /// Returns whether the payments service has to work on the refund.
    pub fn is_current(&self) -> bool {
        self.status.is_at_provider() && self.channel == RefundChannel::Ledger
    }

    pub fn amount_minor(&self) -> u64 {
        self.lines.iter().map(|line| line.amount_minor).sum()
    }

    /// Returns the amount for one ticket, or `None` if the refund does not concern it.
    pub fn amount_of(&self, ticket: TicketId) -> Option<u64> {
        self.lines.iter().find(|line| line.ticket == ticket).map(|line| line.amount_minor)
    }
}

/// Where the money of a captured charge is, in minor units.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ChargeAccount {
    pub captured_minor: u64,
    /// The part that stays with the sellers.
    pub kept_minor: u64,
    /// The part that has reached the payer, through any channel.
    pub returned_minor: u64,
    /// The part that the payer waits for: refunds in progress, and failed ones.
    pub owed_minor: u64,
    /// The part of `owed_minor` that waits for an operator.
    pub failed_minor: u64,
    /// The part of `returned_minor` that was paid in another way.
    pub manual_minor: u64,
    /// The money that has reached the payer beyond the charge. It is no part of the amounts above.
    pub overpaid_minor: u64,
}

impl ChargeAccount {
    /// Returns whether what was captured equals what is kept, plus what was returned, plus what is owed.
    pub fn is_balanced(&self) -> bool {
        u128::from(self.captured_minor)
            == [self.kept_minor, self.returned_minor, self.owed_minor].into_iter().map(u128::from).sum()
    }
}

/// The effect of an order's refunds on its tickets.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderRefunds {
    /// The number of the order's [`OrderRefund`] rows. Without any, its payment follows the rules of version 5.
    pub count: u32,
    /// Tickets that a refund in progress will take back. Their codes are void meanwhile.
    pub refunding: Vec<TicketId>,
    /// Tickets that were taken back.
    pub returned: Vec<TicketId>,
}

/// A number of refunds, and their amount.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundSum {
    pub refunds: u64,
    pub amount_minor: u64,
}

impl RefundSum {
    /// Adds a refund, or takes it away if `sign` is -1.
    pub(crate) fn count(&mut self, sign: i64, amount_minor: u64) {
        self.refunds = self.refunds.saturating_add_signed(sign);
        self.amount_minor = self.amount_minor.saturating_add_signed(sign * amount_minor as i64);
    }
}

/// The refunds of one show in one currency. Refunds without money are not counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundSums {
    /// Includes those that wait for the payments service.
    pub owed: RefundSum,
    pub pending: RefundSum,
    pub done: RefundSum,
    pub failed: RefundSum,
}

impl RefundSums {
    pub(crate) fn of(&mut self, status: RefundStatus) -> &mut RefundSum {
        match status {
            RefundStatus::Owed | RefundStatus::Requested => &mut self.owed,
            RefundStatus::Pending => &mut self.pending,
            RefundStatus::Done => &mut self.done,
            RefundStatus::Failed => &mut self.failed,
        }
    }
}

/// The counters of all refunds, in the meta row.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundCounts {
    pub owed: u64,
    pub requested: u64,
    pub pending: u64,
    pub done: u64,
    pub failed: u64,
    /// The number of orders with an owed refund that waits only for its turn.
    pub orders_queued: u64,
}

impl RefundCounts {
    pub(crate) fn of(&mut self, status: RefundStatus) -> &mut u64 {
        match status {
            RefundStatus::Owed => &mut self.owed,
            RefundStatus::Requested => &mut self.requested,
            RefundStatus::Pending => &mut self.pending,
            RefundStatus::Done => &mut self.done,
            RefundStatus::Failed => &mut self.failed,
        }
    }
}

//! Refunds of single tickets or of an amount. Since version 6 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::{ShowId, TicketId};
use crate::money::Currency;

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
    /// Money that had gone back at the provider returned to the seller: a refund failed, or a lost dispute was won.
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
    /// The money did not arrive. It stays reserved for the payer, and an operator may retry.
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

/// One refund of an order. Its amounts shrink if the money reaches the payer in another way first.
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
}

impl OrderRefund {
    pub fn amount_minor(&self) -> u64 {
        self.lines.iter().map(|line| line.amount_minor).sum()
    }

    /// Returns the amount for one ticket, or `None` if the refund does not concern it.
    pub fn amount_of(&self, ticket: TicketId) -> Option<u64> {
        self.lines.iter().find(|line| line.ticket == ticket).map(|line| line.amount_minor)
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

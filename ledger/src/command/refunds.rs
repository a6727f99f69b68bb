//! The arguments of the commands about refunds.

use serde::{Deserialize, Serialize};

use crate::entities::Dispute;
use crate::id::{OrderId, RefundId, TicketId};
use crate::money::{Currency, Decimal};

/// The part of an order that an operator refunds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundPart {
    /// All that is left, with all tickets.
    All,
    /// What is left of these tickets' prices. The tickets are taken back.
    Tickets(Vec<TicketId>),
    /// An amount. The tickets stay valid, unless it is all that is left.
    Amount(Decimal),
}

/// What became of an attempt at the provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundResult {
    Pending,
    Done,
    /// With the provider's code.
    Failed(String),
    /// The provider has no such refund, and replays an error for the attempt's idempotency key.
    KeyUsed,
}

/// A refund as the provider lists it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportedRefund {
    /// The provider's id.
    pub id: String,
    pub amount_minor: u64,
    pub state: ReportedState,
}

/// The state of a refund at the provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReportedState {
    Pending,
    Done,
    /// With the provider's code.
    Failed(String),
}

/// What the provider knows about a lost charge.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostChargeReport {
    /// The charge's order, amount in minor units and currency, if the ledger is to list it in case it is new.
    pub found: Option<(OrderId, u64, Currency)>,
    /// All its refunds, oldest first.
    pub refunds: Vec<ReportedRefund>,
    pub dispute: Option<Dispute>,
    /// The money that lost disputes about a part of it have cost.
    pub disputed_minor: u64,
    /// A requested refund that the provider has rejected, with its code.
    pub rejected: Option<(RefundId, String)>,
}

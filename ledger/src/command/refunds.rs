//! The arguments of the commands about refunds.

use serde::{Deserialize, Serialize};

use crate::id::TicketId;
use crate::money::Decimal;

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

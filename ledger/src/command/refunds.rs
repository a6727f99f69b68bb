//! The arguments of the commands about refunds.

use serde::{Deserialize, Serialize};

use crate::entities::{Dispute, ProviderRequest, RefundReason};
use crate::id::{OrderId, RefundId, ShowId, TicketId};
use crate::money::{Currency, Decimal};
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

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

/// What the provider knows about a charge. Since version 8 of the cluster, like the types below.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChargeReport {
    /// All its refunds, oldest first.
    pub refunds: Vec<ListedRefund>,
    /// All its disputes. `None` if they were not read.
    pub disputes: Option<Vec<ListedDispute>>,
    pub rejected: Option<Rejection>,
    pub tagged: ReportFields,
}

tagged_fields! {
    pub struct ReportFields {
        /// The refunds whose metadata names a cancelled show, each with that show.
        1 => cancelled: Vec<(RefundId, ShowId)>, since Feature::NamedCancellations.since();
    }
}

/// A refund at the provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedRefund {
    /// The provider's id.
    pub id: String,
    pub amount_minor: u64,
    pub state: ReportedState,
    /// Whether it is pending until the shop adds money to its balance.
    pub awaits_balance: bool,
    /// The request that its metadata describes, with the claim's reason.
    pub request: Option<(ProviderRequest, RefundReason)>,
    /// The times of its creation and its failure, in seconds by the provider's clock. 0 if unknown.
    pub created_s: u64,
    pub failed_s: u64,
}

/// A dispute at the provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedDispute {
    /// The provider's id.
    pub id: String,
    /// It may exceed the price, because exchange rates change.
    pub amount_minor: u64,
    pub status: Dispute,
}

/// A request for which the provider has made no refund.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rejection {
    pub claim: RefundId,
    pub attempt: u32,
    /// The provider's code. `None` if only the attempt's idempotency key is used up.
    pub failure: Option<String>,
}

/// The claims of an order that are withdrawn.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Claims {
    /// By an operator-admin.
    One(RefundId),
    /// All that a show's box office owes. By its staff.
    OfBoxOffice(ShowId),
}

//! The entities of the ledger: users, tickets, orders, payments, and the records around them.
//!
//! Times are ledger time in milliseconds since the Unix epoch (`_ms`), and money is in minor units (`_minor`). Versions
//! start at 0 and rise by one with every change, which emits one event.

use serde::{Deserialize, Serialize};

use crate::event_type::EventType;
use crate::id::OrderId;
use crate::outcome::Settled;

mod accounts;
mod admission;
mod audit;
mod category;
mod deployment;
mod keys;
mod money_back;
mod order;
mod payment;
mod place;
mod policy;
mod quotas;
mod sale;
mod show;
mod ticket;

pub use crate::listing::{Listing, TicketChange, TicketDetails};
pub use accounts::{Bootstrap, Guest, Personal, Purpose, Request, Roles, Session, SignedIn, UnpaidHolds, User};
pub use admission::Admission;
pub use audit::{AuditAction, AuditActor, AuditRow, AuditSubject, Operation, Step};
pub use category::{
    Allocation, Category, CategoryKind, NamedPrice, RunClass, SeatPosition, Segment, SegmentSeats, WaitingParty,
};
pub use deployment::{Deployment, LostCharge, LostChargeStatus, Provider};
pub use keys::{ApiKey, Disabled, KeyHolder, NodeKey, PreviousSecret, Scopes, Service, ServiceKey, Webhook};
pub use money_back::{Dispute, Refund, RefundAnswer, RefundRequest};
pub use order::{CancelReason, Fence, Order, OrderLine, OrderStatus};
pub use payment::{Payment, PaymentStatus, PaymentStep};
pub use place::{LeftReason, Place, PlaceStatus};
pub use policy::Policy;
pub use quotas::Quotas;
pub use sale::{RefundCause, Sale, SaleRefund};
pub use show::{Move, Organiser, Picture, PictureSize, Show, ShowDetails, ShowPolicy, ShowStatus, Stock, StockClass};
#[cfg(feature = "next-version")]
pub use ticket::TicketNext;
pub use ticket::{Holding, Ticket, Timing};

/// The result of the first command with an idempotency key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdempotencyRecord {
    /// The hash of the command. The same key with another command is refused.
    pub request_hash: u128,
    pub settled: Settled,
    /// The index of the entry that decided.
    pub index: u64,
    pub recorded_ms: u64,
}

/// One change of an entity: the entry that decided it, and its effect.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    pub index: u64,
    pub time_ms: u64,
    /// The type of the event that was emitted with the change.
    pub event_type: EventType,
    /// The order that a change of a ticket or payment concerns.
    pub order: Option<OrderId>,
}

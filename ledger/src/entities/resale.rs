//! Resales: a payer offers their seat to other buyers. Since version 6 of the cluster.
//!
//! The *listing* is a new ticket, which buyers lock and pay like any other. The reseller
//!
//! gets the price as a refund of their own charge.

use serde::{Deserialize, Serialize};

use super::transfer::OfferEnd;
use crate::id::{OrderId, ResaleId, TicketId, UserId};
use crate::money::Currency;

/// The status of a resale. Only `Listed` changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResaleStatus {
    /// The listing is on sale, locked, or paid and not captured yet. The old code is suspended.
    Listed,
    /// The listing has the seat. `refund_minor` is below the price if other refunds have left less of the charge.
    Sold {
        refund_minor: u64,
    },
    Ended(OfferEnd),
}

/// The offer of one sold ticket for resale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resale {
    pub version: u64,
    pub reseller: UserId,
    /// The reseller's order, whose charge is refunded.
    pub order: OrderId,
    /// The reseller's ticket.
    pub ticket: TicketId,
    pub listing: TicketId,
    pub price_minor: u64,
    pub currency: Currency,
    pub status: ResaleStatus,
    /// The ledger time at which an unsold listing expires.
    pub ends_ms: u64,
    /// Why the resale ends, unless the buyer who has the listing completes the purchase.
    pub ending: Option<OfferEnd>,
}

/// The origin of a ticket that was created as a listing. Cleared when a refund returns the seat to its seller.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResaleOf {
    /// The reseller's ticket.
    pub ticket: TicketId,
    pub resale: ResaleId,
    /// Whether the ticket has replaced the reseller's in the show's stock.
    pub has_seat: bool,
}

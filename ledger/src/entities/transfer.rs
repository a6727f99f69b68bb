//! Transfers, and who holds a sold ticket. Since version 6 of the cluster.
//!
//! A transfer changes the holder of tickets. The order and its money stay with the payer.

use serde::{Deserialize, Serialize};

use crate::id::{Id, ResaleId, TicketId, TransferId, UserId};

/// Who may use a sold ticket. All but `resold_as` is reset when the ticket is taken back.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Custody {
    /// The last user who accepted a transfer. `None`: the payer holds the ticket.
    pub holder: Option<UserId>,
    /// The transfer that they accepted.
    pub accepted: Option<TransferId>,
    /// The number of accepted transfers, and of corrected addresses that replaced the code. Only a code that signs this number is valid.
    pub issue: u32,
    /// The number of transfers and resales that were offered, whatever became of them, and of replaced codes.
    pub offers: u32,
    pub offer: Option<Offer>,
    /// The ticket that has taken the seat in a resale. This one is then retired for good.
    pub resold_as: Option<TicketId>,
}

/// The open offer of a sold ticket to somebody else.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Offer {
    Transfer(TransferId),
    Resale(ResaleId),
}

impl Offer {
    pub fn id(self) -> Id {
        match self {
            Offer::Transfer(id) => id.0,
            Offer::Resale(id) => id.0,
        }
    }
}

/// Why a transfer or a resale ended without a new holder.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OfferEnd {
    /// The holder took it back.
    Withdrawn,
    Expired,
    /// A refund, a dispute, the show's cancellation, or the holder's ban or erasure ended it. Since version 7 also the
    /// ticket's use at the door, a ban on resale, or a correction of the holder's address.
    Revoked,
    /// The payment for a resale was never captured.
    NotCaptured,
}

/// The status of a transfer. Only `Offered` changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TransferStatus {
    Offered,
    Accepted { by: UserId },
    Cancelled(OfferEnd),
}

/// The offer of tickets to the first user who presents its link. The link is a signature of the id, and is not stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    pub version: u64,
    pub sender: UserId,
    pub status: TransferStatus,
    /// Each ticket with its issue after the transfer's last change.
    pub tickets: Vec<(TicketId, u32)>,
    /// The address to which the link is sent. Erased when the transfer ends.
    pub email: Option<String>,
    /// The ledger time at which an open transfer expires.
    pub ends_ms: u64,
}

impl Transfer {
    /// Returns the status at `now_ms`, whether or not the sweep has recorded the expiry.
    pub fn status_at(&self, now_ms: u64) -> TransferStatus {
        match self.status {
            TransferStatus::Offered if now_ms >= self.ends_ms => TransferStatus::Cancelled(OfferEnd::Expired),
            status => status,
        }
    }
}

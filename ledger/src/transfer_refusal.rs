//! The reasons why a transfer, a resale or an exchange is rejected. Since version 6 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::TicketId;
use crate::money::Currency;

/// Why a command about a transfer or a resale did nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TransferRefusal {
    NotFound,
    /// Another user has accepted the transfer.
    Used,
    Expired,
    Cancelled,
    /// The sender cannot accept their own transfer.
    Own,
    /// The ticket is not listed for resale.
    ResaleNotFound,
    /// The price is above what the reseller has paid and not got back.
    PriceTooHigh {
        max_minor: u64,
        currency: Currency,
    },
    Ticket {
        ticket: TicketId,
        obstacle: Obstacle,
    },
    /// The show of an exchange is no date of the same production, or has another currency.
    OtherProduction,
    /// The new date of an exchange has no free add-on with the name of this one.
    AddOnUnavailable {
        ticket: TicketId,
    },
}

/// Why a ticket cannot be transferred, resold, changed or used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Obstacle {
    NotHolder,
    Admitted,
    /// It is in an open transfer.
    Offered,
    /// It is listed for resale.
    Listed,
    Resold,
    /// The payer gave it away.
    Transferred,
    /// It was refunded, or is being refunded.
    Refunded,
    ShowCancelled,
    /// The time for transfers and resales is over.
    Closed,
    ResaleForbidden,
    NotCaptured,
    Disputed,
    /// The charge is older than [`RESALE_CHARGE_AGE_MS_MAX`](crate::limits::RESALE_CHARGE_AGE_MS_MAX).
    ChargeTooOld,
    /// It was free, or its whole price went back.
    NothingPaid,
    /// It was offered [`OFFERS_PER_TICKET_MAX`](crate::limits::OFFERS_PER_TICKET_MAX) times, or its holder has
    /// [`OFFERS_PER_USER_MAX`](crate::limits::OFFERS_PER_USER_MAX) open offers.
    TooManyOffers,
    /// It is a listing, which only its reseller controls.
    IsListing,
    /// The rows from before version 6 are still being migrated.
    Migrating,
    /// It was paid at the box office, so there is no charge that a resale could refund.
    BoxOffice,
    /// Its order has got another ticket for it.
    Exchanged,
    /// The order that is to get it in an exchange has a refunded line with it.
    RefundedInOrder,
    /// Somebody else has issued it, so it has no code here.
    SentBySeller,
}

impl TransferRefusal {
    /// Returns whether the reason passes without the caller's doing, so that a retry may succeed.
    pub(crate) fn is_temporary(&self) -> bool {
        matches!(self, TransferRefusal::Ticket { obstacle: Obstacle::NotCaptured | Obstacle::Migrating, .. })
    }
}

//! Tickets, and the details of their events.

use serde::{Deserialize, Serialize};

use super::Change;
use crate::id::{OrderId, PlaceId, UserId};
use crate::money::Currency;
use crate::version::{Feature, Version};

/// The holder of a ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Holding {
    Free,
    Locked {
        order: OrderId,
    },
    Sold {
        order: OrderId,
    },
    /// Kept for the next buyer in line. Only they may lock it, until ledger time reaches the deadline.
    Offered {
        place: PlaceId,
        user: UserId,
        deadline_ms: u64,
    },
}

/// The description of a ticket beyond its title. All fields are optional; texts have at most
/// [`TEXT_BYTES_MAX`](crate::limits::TEXT_BYTES_MAX).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketDetails {
    pub event_name: Option<String>,
    pub venue: Option<String>,
    pub section: Option<String>,
    pub row: Option<String>,
    pub seat: Option<String>,
    pub starts_ms: Option<u64>,
    /// No new lock is granted from this time on.
    pub sale_ends_ms: Option<u64>,
}

/// The meaning of the times of a ticket's event. Since version 2 of the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timing {
    /// The IANA name of the venue's time zone, such as `Europe/Berlin`. `None` if the seller named none.
    pub zone: Option<String>,
    /// Whether the ticket stays on sale after its event has begun.
    pub sells_after_start: bool,
}

/// A ticket, the unit of sale.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    pub version: u64,
    pub seller: UserId,
    pub title: String,
    pub price_minor: u64,
    pub currency: Currency,
    /// The ticket's version at the last change of its price.
    pub price_version: u64,
    /// The next price. It takes effect at once if the ticket is free, else at release.
    pub price_next_minor: Option<u64>,
    pub holding: Holding,
    pub withdrawn: bool,
    /// Whether the seller withdrew the ticket while it was locked. This takes effect at release.
    pub withdraw_at_release: bool,
    pub external_id: Option<String>,
    pub details: TicketDetails,
    pub created_ms: u64,
    /// The number of live places in its line. A change of it raises no version.
    pub waiting: u32,
    /// The number of users who watch its price. A change of it raises no version.
    pub watchers: u32,
    /// Whether the line is being closed, because the ticket is no longer for sale. The sweep ends the places, a few at
    /// a time.
    pub closing: bool,
    #[serde(skip)]
    pub timing: Timing,
    /// The ticket's version at the last correction of its details while a buyer had it. 0 if there was none.
    #[serde(skip)]
    pub details_version: u64,
    /// The order whose refund took the ticket back from its buyer, until the ticket is on sale again.
    #[serde(skip)]
    pub refunded: Option<OrderId>,
    /// The last changes, the oldest first. Since version 5 of the cluster; see `history.rs`.
    #[serde(skip)]
    pub last_changes: Vec<Change>,
    /// The additional fields of the tests' next version, which are not part of the first form.
    #[cfg(feature = "next-version")]
    #[serde(skip)]
    pub next: TicketNext,
}

#[cfg(feature = "next-version")]
/// The additional fields of a ticket's row.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketNext {
    /// The number of locks since the cluster reached this version.
    pub locks: u32,
}

impl Ticket {
    /// Returns the time from which no new lock is granted, in a cluster at `version`. The seller's own end of the sale
    /// has priority. Since version 2, the sale otherwise ends when the event begins, unless the seller continues it.
    pub fn sale_ends_ms(&self, version: Version) -> Option<u64> {
        let at_start = Feature::TicketTiming.enabled(version) && !self.timing.sells_after_start;
        self.details.sale_ends_ms.or(self.details.starts_ms.filter(|_| at_start))
    }

    /// Sets another price, within a change that has already raised the version. The same price changes nothing.
    pub(crate) fn set_price(&mut self, price_minor: u64) {
        if price_minor != self.price_minor {
            self.price_minor = price_minor;
            self.price_version = self.version;
        }
    }
}

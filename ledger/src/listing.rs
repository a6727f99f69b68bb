//! The description of a ticket. Both entities and refusals contain it.

use serde::{Deserialize, Serialize};

use crate::id::TicketId;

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

/// What a buyer reads about a ticket, apart from its price.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    pub title: String,
    pub details: TicketDetails,
    pub zone: Option<String>,
}

/// A ticket as its buyer saw it, and as it is now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketChange {
    pub ticket: TicketId,
    pub before: Listing,
    pub after: Listing,
}

/// What the seller of a loose ticket adds to its description. Since version 12 of the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remarks {
    pub note: Option<String>,
    pub face_value_minor: Option<u64>,
}

/// The remarks of a ticket as its buyer saw them, and as they are now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemarksChange {
    pub ticket: TicketId,
    pub before: Remarks,
    pub after: Remarks,
}

//! Doors and their gates. Since version 6 of the cluster.

use serde::{Deserialize, Serialize};

use super::ticket::Ticket;
use crate::id::{CategoryId, GateId, OrderId, ShowId, UserId};
use crate::outcome::Refusal;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// One seller's tickets of one show. An organised show has one door; in an open show each seller has their own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Door {
    pub show: ShowId,
    pub seller: UserId,
}

/// The counters of a door. A door whose counters are all 0 has no row.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DoorCounts {
    /// The tickets whose holders are in, without add-ons.
    pub admitted: u32,
    /// The gates, revoked ones included.
    pub gates: u32,
    pub conflicts: u32,
}

/// The secret in a gate's link. It is stored, so that the seller can show the link again.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct GateSecret(pub [u8; 16]);

impl std::fmt::Debug for GateSecret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("GateSecret")
    }
}

/// A gate of a door. Anybody with its link may scan there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gate {
    pub door: Door,
    pub name: String,
    pub secret: GateSecret,
    pub created_ms: u64,
    /// When it was revoked or replaced. `None` while the link works.
    pub revoked_ms: Option<u64>,
    /// The tickets of the door whose holders came in here.
    pub admitted: u32,
    #[serde(skip)]
    pub tagged: GateFields,
}

tagged_fields! {
    pub struct GateFields {
        /// The only categories that it lists and admits. Never empty.
        1 => categories: Vec<CategoryId>, since Feature::DayTickets.since();
        /// The gate that has replaced it, until it is revoked as well. No command has this field.
        2 => successor: GateId, since Feature::ReplacedGates.since();
    }
}

impl GateFields {
    /// Returns whether the gate lists and admits a ticket of its door. One that names no category takes no add-on.
    pub fn takes(&self, ticket: &Ticket) -> bool {
        match &self.categories {
            Some(categories) => ticket.allocation.is_some_and(|allocation| categories.contains(&allocation.category)),
            None => !ticket.is_add_on(),
        }
    }
}

/// The last scan that admitted a ticket. It tells a retry from a second entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastScan {
    /// Chosen by the scanner. `None` if it named none.
    pub id: Option<u64>,
    /// `None` if an account scanned.
    pub gate: Option<GateId>,
    pub order: OrderId,
    pub issue: u32,
    pub is_undone: bool,
    /// The number of the ticket's admissions with this order that were undone.
    pub undos: u32,
}

/// A holder whom a gate let in without a network, and whom the ledger would have rejected.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conflict {
    pub order: OrderId,
    /// The name of the gate.
    pub gate: String,
    /// By the scanner's clock, and not after the upload.
    pub scanned_ms: u64,
    /// `AlreadyAdmitted` for a double entry.
    pub refusal: Refusal,
}

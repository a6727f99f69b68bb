//! Admissions: tickets that were shown at the door. Since version 3 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::OrderId;

/// The admission of a ticket's holder. A ticket counts once.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Admission {
    /// The order that has bought the ticket.
    pub order: OrderId,
    /// The name of the gate, which may be empty.
    pub gate: String,
    pub admitted_ms: u64,
}

/// A move of a show to a later date. Since version 7 of the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Postponement {
    /// Admissions before this time were for the earlier date.
    pub moved_ms: u64,
}

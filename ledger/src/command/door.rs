//! The arguments of the commands at the door.

use serde::{Deserialize, Serialize};

use crate::id::{GateId, ShowId};
use crate::validity::Code;

/// The place at which a ticket is scanned, and the right to scan there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Scanner {
    /// A gate, whose secret the proposer has checked. The actor does not matter.
    Gate(GateId),
    /// The actor, at their own door of `show`. Without a show, a seller scans any of their tickets, and an operator or
    /// the system anybody's. `gate` is a name, which may be empty.
    Account { show: Option<ShowId>, gate: String },
}

/// A scan by which a gate let somebody in without a network.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfflineScan {
    /// Chosen by the scanner, and the same in every retry.
    pub id: u64,
    pub code: Code,
    /// By the scanner's clock.
    pub scanned_ms: u64,
}

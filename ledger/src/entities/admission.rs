//! Admissions: tickets that were shown at the door. Since version 3 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::{GateId, OrderId};
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// The latest admission of a ticket's holder. A ticket counts once.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Admission {
    /// The order that has bought the ticket.
    pub order: OrderId,
    /// The name of the gate, which may be empty.
    pub gate: String,
    pub admitted_ms: u64,
    #[serde(skip)]
    pub tagged: AdmissionFields,
}

tagged_fields! {
    pub struct AdmissionFields {
        /// All admissions of the ticket, the oldest first, so the row's own is the last. `None` until there are two.
        1 => days: Vec<DayAdmission>, since Feature::AllAdmissions.since();
    }
}

/// The admission of a ticket's holder on one day.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DayAdmission {
    pub admitted_ms: u64,
    /// The name of the gate, which may be empty.
    pub gate: String,
    /// `None` if an account scanned.
    pub gate_id: Option<GateId>,
    /// The id of the scan. `None` if the scanner named none.
    pub scan: Option<u64>,
}

impl DayAdmission {
    /// Returns whether this scan of this gate has made it.
    pub(crate) fn is_by(&self, gate: Option<GateId>, scan: Option<u64>) -> bool {
        scan.is_some() && (self.gate_id, self.scan) == (gate, scan)
    }
}

/// A move of a show to a later date. Since version 7 of the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Postponement {
    /// Admissions before this time were for the earlier date.
    pub moved_ms: u64,
}

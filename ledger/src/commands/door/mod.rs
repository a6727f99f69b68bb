//! The commands of gates and admissions.

pub(super) mod admit_issue;
pub(super) mod admit_ticket;
pub(super) mod create_gate;
pub(super) mod replace_gate;
pub(super) mod revoke_gate;
pub(super) mod undo_admission;
pub(super) mod upload_scans;

//! The records that the cluster keeps of its work: the audit and the outbox.

pub(crate) mod audit;
mod audit_values;
pub(crate) mod outbox;

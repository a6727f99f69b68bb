//! The records that the cluster keeps of its work: the audit and the outbox.

pub(crate) mod audit;
pub(crate) mod outbox;

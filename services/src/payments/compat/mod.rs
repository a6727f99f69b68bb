//! Refunds in a cluster below version 8, whose ledger has no journal. [`journal`](super::journal) has the current rules.

pub(super) mod outside_refunds;
pub(super) mod refunds;

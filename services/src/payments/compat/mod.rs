//! Refunds in older clusters. Below version 8 the ledger has no [`journal`](super::journal), and below version 10 late
//! money is none of the [`lost_refunds`](super::lost_refunds).

pub(super) mod late_money;
pub(super) mod outside_refunds;
pub(super) mod refunds;

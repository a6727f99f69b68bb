//! The rules that the commands of refunds share.

mod complaints;
mod debts;
mod migration;
pub(crate) mod outside_refunds;
pub(crate) mod owed_refunds;
mod recovered;
pub(crate) mod refund_queue;
pub(crate) mod refund_requests;
mod save;
pub(crate) mod whole_order;

//! The rules that the commands of refunds share.

pub(crate) mod owed_refunds;
pub(crate) mod refund_queue;
pub(crate) mod refund_requests;
pub(crate) mod whole_order;

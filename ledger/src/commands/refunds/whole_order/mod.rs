//! The commands that refund an order as a whole. Old log entries, services and orders need them.

pub(crate) mod ask_refund;
pub(crate) mod record_external_refund;
pub(crate) mod record_refund_failed;
pub(crate) mod record_refund_pending;
pub(crate) mod record_refunded;
pub(crate) mod refuse_refund;
pub(crate) mod request_refund;
pub(crate) mod untagged_refunds;

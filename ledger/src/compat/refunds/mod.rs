//! The commands that refund an order as a whole, or record refunds without a journal. Only old log entries and
//! orders need them.

pub(crate) mod ask_refund;
pub(crate) mod record_dispute;
pub(crate) mod record_external_refund;
pub(crate) mod record_late_money;
pub(crate) mod record_lost_refund;
pub(crate) mod record_outside_refunds;
pub(crate) mod record_provider_refunds;
pub(crate) mod record_refund_failed;
pub(crate) mod record_refund_pending;
pub(crate) mod record_refund_result;
pub(crate) mod record_refunded;
pub(crate) mod report_lost_charge;
pub(crate) mod untagged_refunds;

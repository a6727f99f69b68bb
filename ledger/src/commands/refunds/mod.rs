//! The commands that request, grant and record refunds.

pub(super) mod answer_refund_request;
pub(crate) mod ask_ticket_refund;
pub(super) mod record_manual_refund;
pub(super) mod record_movements;
pub(super) mod refund_lines;
pub(super) mod refuse_refund;
pub(super) mod request_refund;
pub(super) mod retry_refund;
pub(super) mod retry_unfunded_refund;
pub(super) mod settle_overpayment;
pub(super) mod withdraw_claim;

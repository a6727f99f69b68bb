//! `RecordRefunded`: records that the buyer has their money back. Since version 2 of the cluster, this ends the order.
//!
//! Stories: "an operator requests a refund", "a refunded seat is sold again".

use crate::entities::{PaymentStatus, PaymentStep, RefundStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if let Some(refunding) = entry.itemised_refunds(&payment)? {
        return super::untagged_refunds::progress(entry, refunding, RefundStatus::Done);
    }
    match (payment.status, payment.next) {
        (PaymentStatus::Captured, Some(PaymentStep::Refund)) => {}
        // The refund is older than version 2 of the cluster, and its order has not followed it yet.
        (PaymentStatus::Refunded, _)
            if Feature::OrderRefunds.enabled(entry.state.meta.version) && payment.refunded_minor == 0 => {}
        (PaymentStatus::Refunded, _) => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.status = PaymentStatus::Refunded;
        payment.next = None;
        payment.refunded_minor = payment.amount_minor;
        payment.refund = None;
    })?;
    entry.settle_refund(&payment)?;
    Ok(Reply::Done)
}

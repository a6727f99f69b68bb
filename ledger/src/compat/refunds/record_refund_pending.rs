//! `RecordRefundPending`: records that the provider has accepted the refund, but the money has not arrived. Since version
//! 2 of the cluster.
//!
//! The payment stays open: the payments service checks again until the money has arrived or was returned.
//!
//! Story: "a failed refund can be requested again".

use crate::entities::{PaymentStatus, PaymentStep, Refund, RefundStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if let Some(refunding) = entry.itemised_refunds(&payment)? {
        return super::untagged_refunds::progress(entry, refunding, RefundStatus::Pending);
    }
    match (payment.status, payment.next) {
        (PaymentStatus::Captured, Some(PaymentStep::Refund)) => {}
        (PaymentStatus::Refunded, _) => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    if payment.refund == Some(Refund::Pending) {
        return unchanged();
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.refund = Some(Refund::Pending);
    })?;
    Ok(Reply::Payment { payment: id, order: payment.order })
}

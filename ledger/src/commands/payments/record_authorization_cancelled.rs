//! `RecordAuthorizationCancelled`: records that the authorisation of a complete order ended at the provider before its
//! capture. Since version 2 of the cluster.
//!
//! The buyer has not paid, so the order is cancelled. Its tickets stay off sale until their seller puts them on sale
//! again.
//!
//! Story: "a capture is tried again or its order is cancelled".

use crate::entities::{OrderStatus, PaymentStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    match (payment.status, payment.next) {
        (PaymentStatus::Authorized, Some(PaymentStep::Capture)) | (PaymentStatus::CaptureFailed, _) => {}
        (PaymentStatus::Voided, _) => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.status = PaymentStatus::Voided;
        payment.next = None;
    })?;
    let order = entry.order_required(payment.order)?;
    assert!(order.status == OrderStatus::Complete, "only a complete order requests a capture");
    entry.cancel_unpaid(payment.order)?;
    Ok(Reply::Payment { payment: id, order: payment.order })
}

//! `RecordCaptured`: records that the money has moved. Only a complete order requests a capture.
//!
//! It also ends a failed capture that an operator had retried.
//!
//! Story: "pay and complete".

use crate::entities::{PaymentStatus, PaymentStep};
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
        (PaymentStatus::Captured | PaymentStatus::Refunded, _) => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.status = PaymentStatus::Captured;
        payment.next = None;
        payment.failure = None;
    })?;
    let order = entry.order_required(payment.order)?;
    entry.settle_resales(payment.order, &order.lines)?;
    // Refunds that were owed before the capture can be requested now.
    if order.refunds.count > 0 {
        let order = entry.order_required(payment.order)?;
        let refunding = entry.open_refunds(payment.order, order)?;
        entry.save_refunds(refunding)?;
    }
    Ok(Reply::Done)
}

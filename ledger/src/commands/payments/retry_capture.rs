//! `RetryCapture`: requests a failed capture again. By an operator, the payments service or the cluster. Since version
//! 2 of the cluster.
//!
//! Story: "a capture is tried again or its order is cancelled".

use crate::entities::{PaymentStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    caller.operator_or_payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    match (payment.status, payment.next) {
        (PaymentStatus::CaptureFailed, _) => {}
        (PaymentStatus::Authorized, Some(PaymentStep::Capture)) => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.status = PaymentStatus::Authorized;
        payment.next = Some(PaymentStep::Capture);
        payment.failure = None;
        payment.tries = payment.tries.saturating_add(1);
    })?;
    Ok(Reply::Payment { payment: id, order: payment.order })
}

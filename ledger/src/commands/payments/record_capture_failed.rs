//! `RecordCaptureFailed`: records that the provider does not move the money. The order stays complete, and an operator
//! decides.
//!
//! Story: "capture fails and an operator decides".

use crate::entities::{PaymentStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, failure: &str) -> Decided {
    caller.payments()?;
    check_provider_text(failure, Field::Failure)?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    match (payment.status, payment.next) {
        (PaymentStatus::Authorized, Some(PaymentStep::Capture)) => {}
        (PaymentStatus::CaptureFailed, _) => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.status = PaymentStatus::CaptureFailed;
        payment.next = None;
        payment.failure = Some(failure.to_string());
    })?;
    Ok(Reply::Done)
}

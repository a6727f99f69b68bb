//! `RecordLateMoney` with a result, from a payments service that has refunded the money by itself. It does so at version
//! 9 of the cluster, and one of release 0.5.0 always does.
//!
//! The payment ends like any voided one, so its order gets no receipt and no part in a balance. Buyers and events see it
//! as refunded. That refund can still fail, and an operator can then repeat it, so the result can change.
//!
//! Story: "late money is refunded".

use crate::entities::{ARRIVED_LATE, LateMoney, Payment, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, late: &LateMoney) -> Decided {
    caller.payments()?;
    if let LateMoney::Kept(failure) = late {
        check_provider_text(failure, Field::Failure)?;
    }
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    let record = |payment: &mut Payment| {
        payment.failure = Some(ARRIVED_LATE.into());
        payment.tagged.late_money = Some(late.clone());
    };
    match &payment.tagged.late_money {
        None if payment.next == Some(PaymentStep::Void) => entry.void_payment(id, &mut payment, record)?,
        None => return Err(Refusal::PaymentConflict.into()),
        // The book of its lost charge decides.
        Some(LateMoney::Refunding) => return unchanged(),
        Some(known) if (*known == LateMoney::Refunded) == (*late == LateMoney::Refunded) => return unchanged(),
        Some(_) => entry.update_payment(id, &mut payment, EventType::PaymentUpdated, record)?,
    }
    Ok(Reply::Done)
}

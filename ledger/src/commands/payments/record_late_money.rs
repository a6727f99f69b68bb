//! `RecordLateMoney`: records that a void has found the money taken, and what has become of it. Since version 9 of the
//! cluster.
//!
//! The payment ends like any voided one, so its order gets no receipt and no part in a balance. Buyers and events see it
//! as refunded. That refund can still fail, and an operator can then repeat it, so the result can change.
//!
//! Story: "late money is refunded".

use super::record_voided::void;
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
        None if payment.next == Some(PaymentStep::Void) => void(entry, id, &mut payment, record)?,
        None => return Err(Refusal::PaymentConflict.into()),
        Some(known) if (*known == LateMoney::Refunded) == (*late == LateMoney::Refunded) => return unchanged(),
        Some(_) => entry.update_payment(id, &mut payment, EventType::PaymentUpdated, record)?,
    }
    Ok(Reply::Done)
}

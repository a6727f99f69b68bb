//! `RecordVoided`: records that the provider has released the money.
//!
//! Either the ledger had requested this void, or the provider has ended an abandoned attempt by itself. For an order
//! that still waits for the payment, this is a failure. Since version 7, a void that the ledger has requested uses no
//! attempt, because the buyer's card was good. Neither does one that the buyer has requested.
//!
//! Stories: "late authorisation is voided", "a void by the shop uses no attempt".

use crate::entities::{Payment, PaymentStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::{StoreError, Write};

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    match (payment.status, payment.next) {
        (PaymentStatus::Requested, _) | (PaymentStatus::Authorized, Some(PaymentStep::Void)) => {}
        (PaymentStatus::Voided, _) => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    void(entry, id, &mut payment, |_| ())?;
    Ok(Reply::Done)
}

/// Ends an open payment, with a further `change` in the same event.
pub(super) fn void<S: Write>(
    entry: &mut Entry<S>,
    id: PaymentId,
    payment: &mut Payment,
    change: impl FnOnce(&mut Payment),
) -> Result<(), StoreError> {
    let was_requested = payment.next == Some(PaymentStep::Void) || payment.tagged.abandoned.is_some();
    entry.reclaim_user(payment.user)?;
    entry.update_payment(id, payment, EventType::PaymentUpdated, |payment| {
        payment.status = PaymentStatus::Voided;
        payment.next = None;
        change(payment);
    })?;
    entry.payment_failed(payment.order, id, was_requested)
}

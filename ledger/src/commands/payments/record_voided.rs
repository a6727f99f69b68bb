//! `RecordVoided`: records that the provider has released the money.
//!
//! Either the ledger had requested this void, or the provider has ended an abandoned attempt by itself. For an order
//! that still waits for the payment, this is a failure. Since version 7, a void that the ledger has requested uses no
//! attempt, because the buyer's card was good. Neither does one that the buyer has requested.
//!
//! Stories: "late authorisation is voided", "a void by the shop uses no attempt".

use crate::entities::{PaymentStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    match (payment.status, payment.next) {
        (PaymentStatus::Requested, _) | (PaymentStatus::Authorized, Some(PaymentStep::Void)) => {}
        (PaymentStatus::Voided, _) => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    entry.void_payment(id, &mut payment, |_| ())?;
    Ok(Reply::Done)
}

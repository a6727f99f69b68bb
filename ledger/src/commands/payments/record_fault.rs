//! `RecordFault`: records a fault on our side that keeps the service from asking the provider. Examples are a wrong
//! address and a key of the other mode. Since version 2 of the cluster.
//!
//! The payment and its order wait unchanged, no attempt is used up, and operators see the reason. The next change of
//! the payment clears it.
//!
//! Story: "a fault on our side uses no attempt".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, reason: &str) -> Decided {
    caller.payments()?;
    check_provider_text(reason, Field::Failure)?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if payment.next.is_none() {
        return Err(Refusal::PaymentConflict.into());
    }
    if payment.fault.as_deref() == Some(reason) {
        return unchanged();
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.fault = Some(reason.to_string());
    })?;
    Ok(Reply::Payment { payment: id, order: payment.order })
}

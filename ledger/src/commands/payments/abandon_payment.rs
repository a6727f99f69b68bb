//! `AbandonPayment`: gives up an attempt that waits for the buyer or their bank. By its payer. Since version 9 of the
//! cluster.
//!
//! The order keeps waiting until the provider has cancelled the charge, so two attempts never run at once. It is then
//! `created` again, and the attempt does not count. If the money comes first, it completes the order as usual.
//!
//! Story: "a buyer pays another way".

use crate::entities::{PaymentStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    let user = caller.user()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if payment.user != user {
        return Err(Refusal::NotOwner.into());
    }
    match payment.status {
        PaymentStatus::Requested if payment.tagged.abandoned.is_none() => {}
        PaymentStatus::Requested | PaymentStatus::Declined | PaymentStatus::Voided => return unchanged(),
        _ if payment.next == Some(PaymentStep::Void) => return unchanged(),
        _ => return Err(Refusal::OrderComplete { order: payment.order }.into()),
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| payment.tagged.abandoned = Some(()))?;
    Ok(Reply::Payment { payment: id, order: payment.order })
}

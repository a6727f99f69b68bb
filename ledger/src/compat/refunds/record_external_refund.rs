//! `RecordExternalRefund`: records a refund that was made at the provider, without the ledger. Since version 2 of the
//! cluster.
//!
//! The provider names the sum of all refunds so far, so a repeated or late message changes nothing. When the sum is the
//! whole amount, the payment and its order are refunded.
//!
//! Story: "refunds at the provider show on the order".

use crate::entities::PaymentStatus;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, refunded_minor: u64) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if let Some(refunding) = entry.itemised_refunds(&payment)? {
        return super::untagged_refunds::total(entry, refunding, refunded_minor);
    }
    match payment.status {
        PaymentStatus::Captured => {}
        PaymentStatus::Refunded => return unchanged(),
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    if refunded_minor > payment.amount_minor {
        return Err(Refusal::Invalid { field: Field::Price }.into());
    }
    if refunded_minor <= payment.refunded_minor {
        return unchanged();
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.refunded_minor = refunded_minor;
        if refunded_minor == payment.amount_minor {
            payment.status = PaymentStatus::Refunded;
            payment.next = None;
            payment.refund = None;
        }
    })?;
    entry.settle_refund(&payment)?;
    Ok(Reply::Payment { payment: id, order: payment.order })
}

//! `RecordRefundFailed`: records that refunded money did not arrive. An operator may request the refund again. Since
//! version 2 of the cluster.
//!
//! A refund can fail days after it was recorded as complete. The order then stays refunded, because the seat may belong
//! to another buyer. The first buyer still gets their money.
//!
//! Since version 4, nobody has to request a failed refund again after a lost dispute, because the bank has returned the
//! money.
//!
//! Story: "a failed refund can be requested again".

use crate::entities::{Dispute, PaymentStatus, PaymentStep, Refund};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_provider_text;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, failure: &str) -> Decided {
    caller.payments()?;
    check_provider_text(failure, Field::Failure)?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if let Some(refunding) = entry.itemised_refunds(&payment)? {
        return super::untagged_refunds::failed(entry, refunding, failure);
    }
    let was_asked = payment.next == Some(PaymentStep::Refund) || payment.refunded_minor > 0;
    match payment.status {
        PaymentStatus::Captured if was_asked => {}
        PaymentStatus::Captured if matches!(payment.refund, Some(Refund::Failed { .. })) => return unchanged(),
        PaymentStatus::Refunded => {}
        _ => return Err(Refusal::PaymentConflict.into()),
    }
    let is_returned =
        payment.dispute == Some(Dispute::Lost) && Feature::LostDisputeEndsOrder.enabled(entry.state.meta.version);
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.status = PaymentStatus::Captured;
        payment.next = None;
        payment.refunded_minor = 0;
        payment.refund = (!is_returned).then(|| Refund::Failed { reason: failure.to_string() });
    })?;
    entry.settle_refund(&payment)?;
    Ok(Reply::Payment { payment: id, order: payment.order })
}

//! `RecordRefundResult`: records what became of one attempt of a refund at the provider. Since version 6 of the cluster.
//!
//! - The result of an earlier attempt changes nothing, and a failure is final for its attempt.
//! - A refund that is done can fail days later. Its tickets stay with the seller, because their seats may be sold
//!   again, and the money stays reserved for the payer.
//! - After a restore, the provider can be ahead: it has a later attempt, or a refund that is only owed here.
//!
//! Stories: "a ticket or an amount is refunded", "a failed refund keeps its money reserved".

use crate::command::RefundResult;
use crate::entities::RefundChannel;
use crate::entities::RefundStatus::{Done, Failed, Owed, Pending, Requested};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{PaymentId, RefundId};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    payment: PaymentId,
    (id, attempt): (RefundId, u32),
    result: &RefundResult,
) -> Decided {
    caller.payments()?;
    if let RefundResult::Failed(failure) = result {
        check_provider_text(failure, Field::Failure)?;
    }
    let row = entry.payment(payment)?.ok_or(Refusal::PaymentNotFound)?;
    let mut refunding = entry.itemised_refunds(&row)?.ok_or(Refusal::RefundNotFound)?;
    let refund = refunding.book.get_mut(id).ok_or(Refusal::RefundNotFound)?;
    let has_failed = refund.status == Failed && attempt == refund.attempt;
    let is_paid_otherwise = refund.channel != RefundChannel::Ledger;
    if attempt < refund.attempt || has_failed || is_paid_otherwise || refund.amount_minor() == 0 {
        return unchanged();
    }
    refund.attempt = attempt;
    refund.untagged &= !refunding.has_records;
    match (result, refund.status) {
        (RefundResult::Done, Owed | Requested | Pending | Failed) => (refund.status, refund.failure) = (Done, None),
        (RefundResult::Failed(failure), _) => refund.fail(failure),
        (RefundResult::Pending, Requested) => refund.status = Pending,
        // It takes its turn, so that the payment has one refund at the provider. The service then finds it there.
        (RefundResult::Pending, Failed) => (refund.status, refund.failure, refund.recovered) = (Owed, None, true),
        (RefundResult::KeyUsed, Requested | Pending) => refund.attempt = attempt.saturating_add(1),
        _ => return unchanged(),
    }
    entry.save_refunds(refunding)?;
    Ok(Reply::Payment { payment, order: row.order })
}

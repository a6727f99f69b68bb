//! `RetryUnfundedRefund`: queues the refund again that the provider has rejected for lack of balance. By the payments
//! service. Since version 9 of the cluster.
//!
//! Such a refund has not failed. It is owed, and counts among those that wait for the shop's balance.
//!
//! Story: "a refund without balance waits".

use crate::entities::RefundStatus;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    caller.payments()?;
    let payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    let Some((claim, _)) = payment.journal().and_then(|journal| journal.tagged.unfunded) else { return unchanged() };
    let mut refunding = entry.open_refunds(payment.order, entry.order_required(payment.order)?)?;
    let owed = refunding.book.get_mut(claim).filter(|refund| refund.status == RefundStatus::Owed);
    if owed.and_then(|refund| refund.tagged.hold.take()).is_none() {
        return unchanged();
    }
    entry.save_refunds(refunding)?;
    Ok(Reply::Done)
}

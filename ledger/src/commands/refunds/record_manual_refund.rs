//! `RecordManualRefund`: records that a failed refund was paid in another way, such as by a bank transfer. By an
//! operator or the cluster. Since version 7 of the cluster.
//!
//! The refund is then done like any other: its tickets go back, and it counts in the sellers' statements. The provider
//! keeps that money for the seller. A refund that has not failed is rejected, because the provider may be paying it.
//!
//! Story: "a failed refund is paid in another way".

use crate::entities::{RefundChannel, RefundStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, RefundId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, order: OrderId, id: RefundId) -> Decided {
    caller.operator()?;
    let mut refunding = entry.open_refunds(order, entry.order(order)?.ok_or(Refusal::OrderNotFound)?)?;
    let refund = refunding.book.get_mut(id).ok_or(Refusal::RefundNotFound)?;
    match (refund.status, refund.channel) {
        (RefundStatus::Failed, _) => refund.go_by(RefundChannel::Manual, RefundStatus::Done),
        (_, RefundChannel::Manual) => return unchanged(),
        _ => return Err(Refusal::RefundNotFailed.into()),
    }
    entry.save_refunds(refunding)?;
    Ok(Reply::Refund { refund: id, order })
}

//! `RetryRefund`: owes a failed refund again. By an operator or the cluster. Since version 6 of the cluster.
//!
//! It keeps its id, and gets a new idempotency key. An owed refund that waits for a dispute or for a balance is
//! requested at once. Any other stays as it is.
//!
//! Story: "a failed refund keeps its money reserved".

use crate::entities::RefundStatus;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, RefundId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, order: OrderId, id: RefundId) -> Decided {
    caller.operator()?;
    let mut refunding = entry.open_refunds(order, entry.order(order)?.ok_or(Refusal::OrderNotFound)?)?;
    let refund = refunding.book.get_mut(id).ok_or(Refusal::RefundNotFound)?;
    match refund.status {
        RefundStatus::Failed => refund.retry(),
        RefundStatus::Owed if refund.tagged.hold.is_some() => refund.tagged.hold = None,
        _ => return unchanged(),
    }
    entry.save_refunds(refunding)?;
    Ok(Reply::Refund { refund: id, order })
}

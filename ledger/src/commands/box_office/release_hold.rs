//! `ReleaseHold`: ends a hold for good. By staff who may issue. Since version 9 of the cluster.
//!
//! A hold that has expired is released too, so that a confirmation which arrives later is rejected.
//! Since version 11, staff release a bank transfer in the same way. Its reason is `Operator`, because its buyer has not
//! chosen that.
//!
//! Story: "a hold is confirmed or released".

use crate::entities::{CancelReason, OrderStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, version: Option<u64>) -> Decided {
    let mut order = entry.permitted_hold(caller, id)?;
    if !matches!(order.status, OrderStatus::Created | OrderStatus::Cancelled(CancelReason::Expired)) {
        return Err(order.status.refusal(id).into());
    }
    if version.is_some_and(|version| version != order.version) {
        return Err(Refusal::VersionMismatch { version: order.version }.into());
    }
    let reason = if order.bank_transfer().is_some() { CancelReason::Operator } else { CancelReason::Buyer };
    if order.status == OrderStatus::Created {
        entry.cancel_order(id, &mut order, reason)?;
    } else {
        let released = OrderStatus::Cancelled(reason);
        entry.update_order(id, &mut order, EventType::OrderUpdated, |order| order.status = released)?;
    }
    Ok(Reply::Order { order: id, version: order.version })
}

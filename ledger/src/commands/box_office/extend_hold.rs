//! `ExtendHold`: extends a live hold, as long and as often as the policy lets a buyer extend a lock. By staff who may
//! issue. Since version 10 of the cluster.
//!
//! Story: "a hold is extended or replaced".

use crate::entities::OrderStatus;
use crate::entry::{Caller, Decided, Entry};
use crate::id::OrderId;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId) -> Decided {
    let order = entry.permitted_hold(caller, id)?;
    if order.status != OrderStatus::Created {
        return Err(order.status.refusal(id).into());
    }
    entry.extend_lock(id, order)
}

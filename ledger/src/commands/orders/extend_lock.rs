//! `ExtendLock`: extends the lock of a buyer who has not begun to pay, as often as the policy allows (once by default).
//!
//! Story: "extension once".

use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId) -> Decided {
    let mut order = entry.own_lock(caller, id)?;
    let (max, extension_ms) = (entry.state.meta.policy.lock_extensions_max, entry.state.meta.policy.lock_extension_ms);
    if order.extensions >= max {
        return Err(Refusal::ExtensionsUsedUp { max }.into());
    }
    entry.update_order(id, &mut order, EventType::OrderUpdated, |order| {
        order.deadline_ms += extension_ms;
        order.extensions += 1;
    })?;
    Ok(Reply::Order { order: id, version: order.version })
}

//! `CancelOrder`: ends the buyer's own lock.
//!
//! While the order waits for the bank it cannot be cancelled, and the buyer has to wait. A complete order is never
//! cancelled: an operator refunds it.
//!
//! Stories: "cancel while the bank is asked", "cancel after paid".

use crate::entities::CancelReason;
use crate::entry::{Caller, Decided, Entry};
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, version: Option<u64>) -> Decided {
    let mut order = entry.own_lock(caller, id)?;
    if version.is_some_and(|version| version != order.version) {
        return Err(Refusal::VersionMismatch { version: order.version }.into());
    }
    entry.cancel_order(id, &mut order, CancelReason::Buyer)?;
    Ok(Reply::Order { order: id, version: order.version })
}

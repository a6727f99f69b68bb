//! `ExtendLock`: extends the lock of a buyer who has not begun to pay, as often as the policy allows (once by default).
//!
//! Story: "extension once".

use crate::entry::{Caller, Decided, Entry};
use crate::id::OrderId;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId) -> Decided {
    let order = entry.own_lock(caller, id)?;
    entry.extend_lock(id, order)
}

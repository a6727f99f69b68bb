//! `RecordRepaid`: records that the box office has repaid all that an issued order is owed. By staff who may refund.
//! Since version 7 of the cluster.
//!
//! A cancellation, a granted request or an operator owes such refunds. They are done now, and count in the till of the
//! member of staff. An order that was paid through the provider stays as it is.
//!
//! Story: "a cancellation leaves cash to the box office".

use crate::entities::Permission;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, ShowId};
use crate::outcome::Reply;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, (show, id): (ShowId, OrderId)) -> Decided {
    let staff = caller.user()?;
    entry.order_of_show(caller, (show, id), Permission::Refunds)?;
    if entry.repay(id, |_, refund| refund.concerns(show), staff)? { Ok(Reply::Done) } else { unchanged() }
}

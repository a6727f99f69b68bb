//! `LeaveWaitingList`: gives up a place on the waiting list of a category. By its user. Since version 6 of the cluster.
//!
//! Story: "freed stock goes to the waiting list".

use crate::entry::{Caller, Decided, Entry};
use crate::id::CategoryId;
use crate::outcome::{Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: CategoryId) -> Decided {
    let user = caller.user()?;
    entry.state.store.get(Table::WaitingByUser, &keys::pair(user.0, id.0))?.ok_or(Refusal::PlaceNotFound)?;
    entry.remove_party(user, id)?;
    Ok(Reply::Done)
}

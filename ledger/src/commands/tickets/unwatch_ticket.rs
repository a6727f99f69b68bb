//! `UnwatchTicket`: ends the messages about a ticket's price. Without a watch, nothing changes.
//!
//! Story: "a ticket is watched for its price".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::TicketId;
use crate::outcome::Reply;
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId) -> Decided {
    let user_id = caller.user()?;
    if entry.state.store.get(Table::WatchesByUser, &keys::pair(user_id.0, id.0))?.is_none() {
        return unchanged();
    }
    entry.unwatch(user_id, id)?;
    Ok(Reply::Done)
}

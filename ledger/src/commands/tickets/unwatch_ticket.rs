//! `UnwatchTicket`: ends the messages about a ticket's price. Without a watch, nothing changes.
//!
//! `UnwatchByLink` does the same for the user whom an emailed link names. The proposer has checked the link. By anybody.
//! Since version 7 of the cluster.
//!
//! Stories: "a ticket is watched for its price", "a link ends a watch".

use crate::entry::{Decided, Entry, unchanged};
use crate::id::{TicketId, UserId};
use crate::outcome::Reply;
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, user_id: UserId, id: TicketId) -> Decided {
    if entry.state.store.get(Table::WatchesByUser, &keys::pair(user_id.0, id.0))?.is_none() {
        return unchanged();
    }
    entry.unwatch(user_id, id)?;
    Ok(Reply::Done)
}

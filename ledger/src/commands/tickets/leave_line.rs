//! `LeaveLine`: ends a buyer's place in a line. If the ticket is offered to them, the next buyer gets the offer at
//! once.
//!
//! Story: "the next in line is offered the ticket".

use crate::entities::LeftReason;
use crate::entry::{Caller, Decided, Entry};
use crate::id::TicketId;
use crate::outcome::{Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId) -> Decided {
    let user = caller.user()?;
    entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    if entry.state.store.get(Table::PlacesByUser, &keys::pair(user.0, id.0))?.is_none() {
        return Err(Refusal::PlaceNotFound.into());
    }
    let place = entry.leave_line(user, id, LeftReason::User)?;
    let version = entry.place_required(place)?.version;
    Ok(Reply::Place { place, ticket: id, version })
}

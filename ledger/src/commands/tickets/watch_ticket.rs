//! `WatchTicket`: requests a message to the user when the price changes. A second watch changes nothing.
//!
//! A sold or withdrawn ticket has no price to watch, and sellers know their own. The number of watches is bounded for
//! each ticket and each user.
//!
//! Story: "a ticket is watched for its price".

use crate::entities::Holding;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::TicketId;
use crate::outcome::{Bound, Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::check_loose;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId) -> Decided {
    let user_id = caller.user()?;
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    check_loose(id, &ticket)?;
    if entry.state.store.get(Table::WatchesByUser, &keys::pair(user_id.0, id.0))?.is_some() {
        return unchanged();
    }
    if ticket.withdrawn {
        return Err(Refusal::TicketWithdrawn { ticket: id }.into());
    }
    if matches!(ticket.holding, Holding::Sold { .. }) {
        return Err(Refusal::TicketSold { ticket: id }.into());
    }
    if ticket.seller == user_id {
        return Err(Refusal::OwnTicket { ticket: id }.into());
    }
    let mut user = entry.user_required(user_id)?;
    let policy = &entry.state.meta.policy;
    let max = policy.watchers_per_ticket_max;
    if ticket.watchers >= max {
        return Err(Refusal::TooMany { what: Bound::Watchers, max }.into());
    }
    let max = policy.watches_per_user_max;
    if user.watches >= max {
        return Err(Refusal::TooMany { what: Bound::Watches, max }.into());
    }
    entry.state.mark(Table::Watchers, &keys::pair(id.0, user_id.0))?;
    entry.state.mark(Table::WatchesByUser, &keys::pair(user_id.0, id.0))?;
    user.watches += 1;
    ticket.watchers += 1;
    entry.put_user(user_id, &user);
    entry.put_ticket_counters(id, &ticket)?;
    Ok(Reply::Done)
}

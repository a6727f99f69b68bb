//! Queries about listings.

use super::tickets::ticket_required;
use crate::entities::{Split, Ticket};
use crate::id::TicketId;
use crate::state::State;
use crate::storage::store::{Read, StoreError};

/// Returns the tickets of a ticket's listing, in the order of their ids.
pub fn listing<S: Read>(
    state: &State<S>,
    id: TicketId,
    ticket: &Ticket,
) -> Result<Vec<(TicketId, Ticket)>, StoreError> {
    ticket.listed_with(id).into_iter().map(|id| Ok((id, ticket_required(state, id)?))).collect()
}

/// Returns the quantities that an order can take at `now_ms` of the `listing` that `ticket` is in.
pub fn listing_quantities<S: Read>(
    state: &State<S>,
    ticket: &Ticket,
    listing: &[(TicketId, Ticket)],
    now_ms: u64,
) -> Vec<u32> {
    let free = listing.iter().filter(|(_, other)| other.is_free_beside(ticket, state.meta.version, now_ms));
    ticket.split().quantities(free.count())
}

/// Returns whether the listing of a free ticket allows an order of nothing else from it.
pub fn sells_alone<S: Read>(state: &State<S>, id: TicketId, ticket: &Ticket) -> Result<bool, StoreError> {
    Ok(ticket.split() == Split::Any
        || listing_quantities(state, ticket, &listing(state, id, ticket)?, state.meta.now_ms).contains(&1))
}

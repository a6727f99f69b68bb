//! Queries about listings.

use super::tickets::{LastShow, ticket_required};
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
) -> Result<Vec<u32>, StoreError> {
    if is_left_behind(state, &mut LastShow::default(), ticket)? {
        return Ok(Vec::new());
    }
    let free = listing.iter().filter(|(_, other)| other.is_free_beside(ticket, state.meta.version, now_ms));
    Ok(ticket.split().quantities(free.count()))
}

/// Returns whether a ticket is in a show that was merged into another, so that nobody can lock it.
pub fn is_left_behind<S: Read>(state: &State<S>, shows: &mut LastShow, ticket: &Ticket) -> Result<bool, StoreError> {
    ticket.show.map_or(Ok(false), |id| Ok(shows.required(state, id)?.tagged.merged_into.is_some()))
}

/// Returns whether the listing of a free ticket allows an order of nothing else from it.
pub fn sells_alone<S: Read>(state: &State<S>, id: TicketId, ticket: &Ticket) -> Result<bool, StoreError> {
    Ok(ticket.split() == Split::Any
        || listing_quantities(state, ticket, &listing(state, id, ticket)?, state.meta.now_ms)?.contains(&1))
}

//! Changes of entities. Only this module raises their versions, keeps indexes and counters, and emits events.
//!
//! Every change of a ticket, order, payment, place or user goes through here. Its version rises by one, or [more after a
//! restore](crate::lineage). One event with
//! that version is added to the outbox under the next number, and one change to the entity's history. The indexes follow
//! from the old and the new values. The counters of a user (live locks, sessions, keys) and of a ticket (waiting and
//! watching users) are bookkeeping: they raise no version.

mod orders;
mod payments;
mod places;
mod tickets;
mod users;

use crate::entities::{Holding, Ticket};

/// Returns whether a loose ticket can be bought now.
pub(crate) fn is_available(ticket: &Ticket) -> bool {
    ticket.holding == Holding::Free && !ticket.withdrawn && ticket.allocation.is_none()
}

/// Returns whether a search finds the ticket by its words.
pub(crate) fn is_listed(ticket: &Ticket) -> bool {
    !is_sold(ticket) && !ticket.withdrawn
}

fn is_sold(ticket: &Ticket) -> bool {
    matches!(ticket.holding, Holding::Sold { .. })
}

//! Keeps the resold tickets of a loose seat in that seat's show. Since version 7 of the cluster.
//!
//! A reseller who got less than they paid is owed the rest if the show is cancelled. The cancellation finds them by
//! their old ticket, so that ticket follows when the seller moves the seat to another show.

use crate::entities::{Holding, Ticket};
use crate::entry::Entry;
use crate::entry::shows::section_words::indexed_section;
use crate::id::TicketId;
use crate::limits::RESOLD_FOLLOWED_MAX;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the key that leads from a listing to the loose ticket that it has replaced.
pub(crate) fn resold_key(id: TicketId, ticket: &Ticket) -> Option<Vec<u8>> {
    let listing = ticket.custody.resold_as.filter(|_| ticket.allocation.is_none())?;
    Some(keys::pair(listing.0, id.0).to_vec())
}

impl<S: Write> Entry<'_, S> {
    pub fn link_resold(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        let key = resold_key(id, ticket).filter(|_| Feature::RefundRecords.enabled(self.state.meta.version));
        key.map_or(Ok(()), |key| self.state.set_mark(Table::ResoldTickets, &key, true).map(drop))
    }

    /// Moves the earlier tickets of a seat into its show, if their payers still have money in them.
    pub fn move_resold(&mut self, mut id: TicketId, seat: &Ticket) -> Result<(), StoreError> {
        for _ in 0..RESOLD_FOLLOWED_MAX {
            let Some(earlier) = self.state.ids_under(Table::ResoldTickets, id.as_bytes(), 1)?.pop() else { break };
            id = TicketId(earlier);
            let before = self.ticket_required(id)?;
            if !matches!(before.holding, Holding::Sold { .. }) || self.is_cancelled(before.show)? {
                continue;
            }
            let mut ticket = before.clone();
            self.update_ticket(id, &mut ticket, None, |ticket| {
                (ticket.show, ticket.details, ticket.timing) = (seat.show, seat.details.clone(), seat.timing.clone());
            })?;
            self.follow_section(indexed_section(&before), indexed_section(&ticket))?;
        }
        Ok(())
    }
}

//! Checks listings, the tickets that an operator has withdrawn, and merged shows.

use super::Scan;
use crate::entities::{Holding, Show, Ticket};
use crate::id::{ShowId, TicketId};
use crate::limits::LISTING_TICKETS_MAX;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    /// Checks that all tickets of a listing agree about it and have no line, and that a barred ticket is not on sale.
    pub(super) fn check_listing(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        let is_off_sale = match ticket.holding {
            Holding::Free => ticket.withdrawn,
            Holding::Locked { .. } => ticket.withdraw_at_release,
            Holding::Offered { .. } => false,
            Holding::Sold { .. } => true,
        };
        self.holds(ticket.tagged.barred.is_none() || is_off_sale, || format!("ticket {id} is barred, and on sale"));
        let Some(group) = &ticket.tagged.group else { return Ok(()) };
        let fits = (2..=LISTING_TICKETS_MAX).contains(&group.tickets.len())
            && group.tickets.contains(&id)
            && ticket.allocation.is_none()
            && ticket.waiting == 0;
        self.holds(fits, || format!("ticket {id} does not fit its listing: {ticket:?}"));
        for other in &group.tickets {
            let row: Ticket = self.state.row_required(Table::Tickets, other.as_bytes())?;
            let agrees = row.tagged.group == ticket.tagged.group
                && (row.seller, row.currency) == (ticket.seller, ticket.currency);
            self.holds(agrees, || format!("ticket {id} is listed with {other}, which is {row:?}"));
        }
        Ok(())
    }

    /// Checks that only open shows are merged, and that no chain of merges comes back.
    pub(super) fn check_merged_show(&mut self, id: ShowId, show: &Show) -> Result<(), StoreError> {
        let (mut chain, mut next) = (vec![id], show.tagged.merged_into);
        while let Some(into) = next.filter(|into| !chain.contains(into)) {
            let target: Show = self.state.row_required(Table::Shows, into.as_bytes())?;
            self.holds(show.organiser.or(target.organiser).is_none(), || {
                format!("show {id} is merged into {target:?}")
            });
            chain.push(into);
            next = target.tagged.merged_into;
        }
        self.holds(next.is_none(), || format!("the merges of show {id} form a cycle: {chain:?}"));
        Ok(())
    }
}

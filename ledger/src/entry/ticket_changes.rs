//! Changes of a ticket's show, date or seat, and how its buyer learns of them. Since version 6 of the cluster.
//!
//! Nobody pays for something other than what they saw. An edit of a locked ticket is noted on its order, and a move
//! on its show. The order's next payment is refused once with both descriptions, and a payment in flight is voided.
//! After a sale, the change entitles the buyer to a refund.

use crate::entities::{Holding, Listing, Order, Show, StockClass, Ticket, TicketChange, TicketDetails};
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{Id, OrderId, ShowId, TicketId};
use crate::identity;
use crate::limits::NOTICES_PER_ENTRY_MAX;
use crate::planted::{Bug, at_work};
use crate::storage::keys;
use crate::storage::rows::damaged;
use crate::storage::store::{Order as Direction, StoreError, Write, prefix_end};
use crate::storage::tables::Table;

/// Returns the id after which moves are news to an order's buyer.
fn seen_until(id: OrderId, order: &Order) -> Id {
    order.move_seen.unwrap_or(id.0)
}

/// Returns the changes that the buyer of an order has not been shown. `shows` are the order's.
pub(crate) fn unseen_in(
    id: OrderId,
    order: &Order,
    shows: &[(ShowId, Show)],
    ticket: impl Fn(TicketId) -> Result<Ticket, StoreError>,
) -> Result<Vec<TicketChange>, StoreError> {
    let mut changes = order.unseen.clone();
    for (show_id, show) in shows {
        let Some(moved) = show.moved.as_ref().filter(|moved| moved.id > seen_until(id, order)) else { continue };
        for line in &order.lines {
            let row = ticket(line.ticket)?;
            if row.show != Some(*show_id) {
                continue;
            }
            let mut before = row.listing();
            before.details.event_name = Some(moved.name.clone());
            before.details.venue = Some(moved.venue.clone());
            before.details.starts_ms = Some(moved.starts_ms);
            changes.push(TicketChange { ticket: line.ticket, before, after: row.listing() });
        }
    }
    Ok(changes)
}

impl<S: Write> Entry<'_, S> {
    /// Checks the new details of a loose ticket against its show and seat, and returns them as they are stored.
    pub fn checked_details(&mut self, ticket: &Ticket, details: &TicketDetails) -> Result<TicketDetails, Stop> {
        let (before, mut details) = (&ticket.details, details.clone());
        if !self.has_shows() {
            return Ok(details);
        }
        let place = |details: &TicketDetails| (identity::show_key(details), identity::seat_key(details));
        if place(before) != place(&details) && !at_work(Bug::SeatIndexSkipsEdit) {
            self.check_seat(ticket.seller, &details)?;
        }
        if let Some((was_ms, starts_ms)) = before.starts_ms.zip(details.starts_ms) {
            let ends_ms = [before.sale_ends_ms, details.sale_ends_ms];
            details.sale_ends_ms = identity::sale_end_after_move(ends_ms, was_ms, starts_ms);
        }
        Ok(details)
    }

    /// Notes on a live order that one of its tickets was edited. An edit back to what the buyer saw ends the note.
    pub fn note_edit(
        &mut self,
        id: OrderId,
        ticket: TicketId,
        before: Listing,
        after: Listing,
    ) -> Result<(), StoreError> {
        let mut order = self.order_required(id)?;
        self.update_order(id, &mut order, EventType::OrderUpdated, |order| {
            let earlier = order.unseen.iter().position(|change| change.ticket == ticket);
            let before = earlier.map_or(before, |at| order.unseen.remove(at).before);
            if identity::is_other_ticket(&before, &after) {
                order.unseen.push(TicketChange { ticket, before, after });
            }
        })
    }

    /// Returns the changes that the buyer of an order has not been shown, and the id of the last move among them.
    fn unseen(&mut self, id: OrderId, order: &Order) -> Result<(Vec<TicketChange>, Option<Id>), StoreError> {
        let mut moved = Vec::new();
        for show_id in &order.shows {
            let show = self.show_required(*show_id)?;
            if show.moved.as_ref().is_some_and(|moved| moved.id > seen_until(id, order)) {
                moved.push((*show_id, show.clone()));
            }
        }
        let last = moved.iter().filter_map(|(_, show)| Some(show.moved.as_ref()?.id)).max();
        Ok((unseen_in(id, order, &moved, |ticket| self.ticket_required(ticket))?, last))
    }

    /// Returns whether an order's tickets are still what its buyer has seen.
    pub fn is_as_seen(&mut self, id: OrderId, order: &Order) -> Result<bool, StoreError> {
        Ok(self.unseen(id, order)?.0.is_empty() || at_work(Bug::PayAfterUnseenEdit))
    }

    /// Refuses to complete an order once if its tickets have changed. The refusal shows the changes, so it writes.
    pub fn check_as_seen(&mut self, id: OrderId, order: &mut Order) -> Result<(), Stop> {
        let (changes, last_move) = self.unseen(id, order)?;
        if changes.is_empty() || at_work(Bug::PayAfterUnseenEdit) {
            return Ok(());
        }
        self.update_order(id, order, EventType::OrderUpdated, |order| {
            order.unseen.clear();
            order.move_seen = last_move.or(order.move_seen);
        })?;
        Err(crate::outcome::Refusal::TicketChanged { order: id, changes }.into())
    }

    /// Begins, or begins again, to tell the buyers of a show that it has moved.
    pub fn begin_move_notices(&mut self, show: ShowId) -> Result<(), StoreError> {
        if self.state.store.get(Table::MoveNotices, show.as_bytes())?.is_none() {
            self.meta().shows.moves_due += 1;
        }
        self.state.put(Table::MoveNotices, show.as_bytes(), &keys::show_tickets(show, StockClass::Sold).to_vec())
    }

    /// Reports a move as a correction of each sold ticket, at most `max` of them.
    pub fn sweep_move_notices(&mut self, max: usize) -> Result<(), StoreError> {
        if self.state.meta.shows.moves_due == 0 {
            return Ok(());
        }
        let show = self.state.ids_under(Table::MoveNotices, &[], 1)?.pop();
        let show = ShowId(show.ok_or_else(|| damaged(Table::MoveNotices, &[], "no show has moved"))?);
        let moved = self.show_required(show)?.moved.as_ref().map(|moved| moved.id).unwrap_or_default();
        let mut from: Vec<u8> = self.state.row_required(Table::MoveNotices, show.as_bytes())?;
        from.push(0);
        let (to, limit) = (prefix_end(&keys::show_tickets(show, StockClass::Sold)), max.min(NOTICES_PER_ENTRY_MAX));
        let rows = self.state.store.range(Table::TicketsByShow, &from, to.as_deref(), Direction::Ascending, limit)?;
        for (key, _) in &rows {
            let parts = keys::ShowTicketKey::parse(key);
            self.tell_of_move(parts.ok_or_else(|| damaged(Table::TicketsByShow, key, "malformed key"))?.ticket, moved)?;
        }
        if let Some((last, _)) = rows.last().filter(|_| rows.len() == limit) {
            return self.state.put(Table::MoveNotices, show.as_bytes(), &last.to_vec());
        }
        self.meta().shows.moves_due -= 1;
        self.state.remove(Table::MoveNotices, show.as_bytes())
    }

    fn tell_of_move(&mut self, id: TicketId, moved: Id) -> Result<(), StoreError> {
        let mut ticket = self.ticket_required(id)?;
        let Holding::Sold { order } = ticket.holding else { return Ok(()) };
        if seen_until(order, &self.order_required(order)?) >= moved {
            return Ok(());
        }
        self.update_ticket(id, &mut ticket, None, |ticket| {
            ticket.details_version = ticket.version;
            ticket.changed_after_sale = true;
        })
    }
}

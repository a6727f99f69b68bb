//! Changes of a ticket's show, date or seat, and how its buyer learns of them. Since version 6 of the cluster.
//!
//! Nobody pays for something other than what they saw. An edit of a locked ticket is noted on its order, and a move
//! on its show. The order's next payment is rejected once with both descriptions, and a payment in flight is voided.
//! After a sale, the change entitles the buyer to a refund.

use crate::entities::{Holding, Listing, Order, Show, Ticket, TicketChange, TicketDetails};
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{Id, OrderId, ShowId, TicketId};
use crate::identity;
use crate::outcome::{ListingRefusal, PayoutRefusal, Refusal};
use crate::planted::{Bug, at_work};
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

/// Returns the changes that the buyer of an order has not been shown. `shows` are the order's.
pub(crate) fn unseen_in(
    id: OrderId,
    order: &Order,
    shows: &[(ShowId, Show)],
    ticket: impl Fn(TicketId) -> Result<Ticket, StoreError>,
) -> Result<Vec<TicketChange>, StoreError> {
    let mut changes = order.unseen.clone();
    for id in order.tagged.unseen_remarks.iter().flatten().map(|change| change.ticket) {
        if changes.iter().all(|change| change.ticket != id) {
            let listing = ticket(id)?.listing();
            changes.push(TicketChange { ticket: id, before: listing.clone(), after: listing });
        }
    }
    for (show_id, show) in shows {
        let Some(moved) = show.move_after(id, order) else { continue };
        for line in &order.lines {
            let row = ticket(line.ticket)?;
            if row.show != Some(*show_id) {
                continue;
            }
            let mut before = row.listing();
            before.details.event_name = Some(moved.name.clone());
            before.details.venue = Some(moved.venue.clone());
            before.details.starts_ms = Some(moved.starts_ms);
            let mut after = row.listing();
            if let Some(city) = show.past.city.as_ref().filter(|city| **city != show.details.city) {
                let place =
                    |venue: &str, city: &str| if city.is_empty() { venue.into() } else { format!("{venue}, {city}") };
                before.details.venue = Some(place(&moved.venue, city));
                after.details.venue = Some(place(&show.details.venue, &show.details.city));
            }
            changes.push(TicketChange { ticket: line.ticket, before, after });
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
        // Under another name, it would escape the cancellation of its show.
        let is_sold = matches!(ticket.holding, Holding::Sold { .. }) && ticket.show.is_some();
        let name = |details: &TicketDetails| details.event_name.as_deref().map(identity::normalised);
        let leaves = name(before) != name(&details) || details.starts_ms.is_none();
        let origin = ticket.tagged.merged_from.map(|show| self.show_required(show)).transpose()?;
        let returns = origin.is_some_and(|it| identity::show_key(&details) == Some(identity::key_of_show(&it.details)));
        if is_sold && leaves && !returns && ticket.is_sent_by_seller() && self.has(Feature::DeliveryRules) {
            return Err(PayoutRefusal::EventFixed.into());
        }
        // A ticket for another show, date or seat is a new offer.
        if identity::is_other_place(before, &details) {
            self.check_may_sell(ticket.seller)?;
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
            if show.move_after(id, order).is_some() {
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

    /// Rejects the completion of an order once if its tickets have changed. The refusal shows the changes, so it writes.
    pub fn check_as_seen(&mut self, id: OrderId, order: &mut Order) -> Result<(), Stop> {
        let (changes, last_move) = self.unseen(id, order)?;
        if changes.is_empty() || at_work(Bug::PayAfterUnseenEdit) {
            return Ok(());
        }
        let remarks = order.tagged.unseen_remarks.clone();
        self.update_order(id, order, EventType::OrderUpdated, |order| {
            order.unseen.clear();
            order.tagged.unseen_remarks = None;
            order.move_seen = last_move.or(order.move_seen);
        })?;
        Err(match remarks {
            Some(remarks) => ListingRefusal::Changed { order: id, currency: order.currency, changes, remarks }.into(),
            None => Refusal::TicketChanged { order: id, changes }.into(),
        })
    }
}

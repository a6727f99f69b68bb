//! Draws the cards of season orders.
//!
//! On each date, a card stands for one code of its line. So whatever voids that code, such as a transfer, a resale or a
//! refund, voids the card for that date alone.

use std::ops::Range;

use crate::entities::{Holding, Order, OrderStatus};
use crate::entry::Entry;
use crate::event::EventType;
use crate::id::{Id, OrderId, UserId};
use crate::limits::CARDS_PER_SEAT_MAX;
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

/// Gives a complete season order its first cards. They do not depend on the entry, so an order whose sale a restore has
/// lost gets the same again.
pub(super) fn draw_first(id: OrderId, order: &mut Order) {
    let Some(season) = order.tagged.season.as_deref_mut().filter(|_| order.status == OrderStatus::Complete) else {
        return;
    };
    for seat in 0..season.seats.len() {
        if season.seats[seat].cards.is_empty() {
            season.seats[seat].cards = vec![season.card(id, seat, Id::default())];
            season.seats[seat].codes = season.lines_of(seat).map(|at| (order.lines[at].ticket, 0)).collect();
        }
    }
}

impl<S: Write> Entry<'_, S> {
    /// Replaces the cards of these seats of a complete season order. A new card stands for the present code of each line
    /// that the payer holds on its own date.
    pub fn replace_cards(&mut self, id: OrderId, order: &mut Order, seats: Range<usize>) -> Result<(), StoreError> {
        let Some(mut season) = order.tagged.season.clone() else { return Ok(()) };
        let draw = self.mint();
        for seat in seats {
            for (date, at) in season.lines_of(seat).enumerate() {
                let ticket = self.ticket_required(order.lines[at].ticket)?;
                let is_held = ticket.holding == Holding::Sold { order: id } && ticket.holder(order) == order.user;
                if is_held && ticket.show == Some(season.dates[date]) {
                    season.seats[seat].codes[date] = (order.lines[at].ticket, ticket.custody.issue);
                }
            }
            let card = season.card(id, seat, draw);
            let cards = &mut season.seats[seat].cards;
            if cards.len() == CARDS_PER_SEAT_MAX {
                cards.remove(0);
            }
            cards.push(card);
        }
        self.update_order(id, order, EventType::OrderUpdated, |order| order.tagged.season = Some(season))
    }

    /// Replaces all cards of a user, whose former address has them.
    pub fn replace_cards_of(&mut self, user: UserId) -> Result<(), StoreError> {
        if !self.has(Feature::Seasons) {
            return Ok(());
        }
        for (id, mut order) in self.state.purchases(user)? {
            if let Some(seats) =
                order.season().filter(|_| order.status == OrderStatus::Complete).map(|it| it.seats.len())
            {
                self.replace_cards(id, &mut order, 0..seats)?;
            }
        }
        Ok(())
    }
}

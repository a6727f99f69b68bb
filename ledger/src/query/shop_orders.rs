//! The operator's search among all orders of the shop.
//!
//! It reads the candidates of its rarest term, as an organiser's search does. Seats, and the titles of loose tickets,
//! have no index that leads to orders, because each purchase would have to write it. So a search for a seat, or only for
//! words of such titles, passes over the orders.

use super::answers::ticket_names;
use super::bookings::customer;
use super::pages::{Cursor, Page};
use super::show_orders::OrderSearch;
use super::sold_seats::TypedSeat;
use super::tickets::ticket_required;
use crate::entities::Order;
use crate::entry::box_office::buyer_names::whole_shop;
use crate::id::OrderId;
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// A search among all orders. A term fits as in a show's search, or begins a word of the order's customer, its external
/// id, the title or event of a loose ticket, or the name of a show for which it is sold or locked. The whole search may also be one
/// of its seats.
pub struct ShopSearch {
    words: OrderSearch,
    seat: TypedSeat,
}

impl ShopSearch {
    pub fn new(search: &str) -> ShopSearch {
        ShopSearch { words: OrderSearch::new(whole_shop(), search), seat: TypedSeat::new(search) }
    }

    /// Works like [`OrderSearch::prepare`].
    pub fn prepare<S: Read>(&mut self, state: &State<S>) -> Result<bool, StoreError> {
        Ok(self.seat.may_be_seat() || self.words.prepare(state)?)
    }
}

/// Returns a step of the orders that a search finds, the newest first.
pub fn orders_by_words<S: Read>(
    state: &State<S>,
    search: &ShopSearch,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    search.words.step_under(state, (Table::Orders, &[]), after, limit, |id| {
        let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
        let mut has_seat = false;
        let names = || {
            let mut names = Vec::from_iter(order.tagged.external_id.clone());
            for line in &order.lines {
                let ticket = ticket_required(state, line.ticket)?;
                has_seat |= search.seat.is_sold_to(id, &ticket);
                let is_loose = ticket.allocation.is_none();
                names.extend(
                    ticket.details.event_name.filter(|_| is_loose || order.is_sold() || order.status.holds_tickets()),
                );
                names.extend(is_loose.then_some(ticket.title));
            }
            names.sort_unstable();
            names.dedup();
            if !order.shows.is_empty() {
                names.extend(ticket_names(state, id, &order)?);
                names.extend(customer(state, id, &order)?.into_iter().map(|line| line.value));
            }
            Ok(names)
        };
        let has_words = search.words.names.fits(state, (id, &order), names)?;
        Ok((has_words || has_seat).then_some((id, order)))
    })
}

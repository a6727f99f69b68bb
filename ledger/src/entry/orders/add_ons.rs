//! Add-ons, such as a workshop: categories that admit on no day. Since version 11 of the cluster.
//!
//! A buyer needs a ticket of the show, in the same order or already theirs. Another live lock is not enough, because it
//! may end unpaid. Add-ons do not count against the limit for each buyer.
//!
//! Story: "an add-on needs a ticket".

use crate::entities::{Door, Ticket};
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, ShowId, TicketId, UserId};
use crate::outcome::Refusal;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// The number of a holder's tickets and add-ons of one show among which a ticket is looked for.
const HELD_SEARCHED_MAX: usize = 200;

/// Returns how many of these tickets count against the limit for each buyer of a show.
pub(crate) fn limited_among<'a>(show: ShowId, tickets: impl Iterator<Item = &'a Ticket>) -> u32 {
    tickets.filter(|it| it.show == Some(show) && it.allocation.is_some() && !it.is_add_on()).count() as u32
}

impl<S: Write> Entry<'_, S> {
    /// Returns how many tickets of a category count against the limit for each buyer.
    pub fn limited_of(&mut self, category: CategoryId, quantity: u32) -> Result<u32, StoreError> {
        Ok(if self.cached.categories.required(self.state, *category.as_bytes())?.is_add_on() { 0 } else { quantity })
    }

    /// Checks that a user who wants nothing but add-ons holds a ticket of their show, or has opened the link of one.
    pub fn check_ticket_held(&mut self, show: ShowId, user: UserId) -> Result<(), Stop> {
        let door = Door { show, seller: self.show_required(show)?.organiser.unwrap_or_default() };
        let account = self.user_required(user)?;
        let own = [&user].into_iter().chain(account.companions()).map(|holder| (*holder, None));
        let linked = self.linked_of_user(user)?.into_iter().map(|(holder, orders)| (holder, Some(orders)));
        for (holder, orders) in own.chain(linked) {
            let prefix = [&door.key()[..], holder.as_bytes()].concat();
            for id in self.state.ids_under(Table::GuestLists, &prefix, HELD_SEARCHED_MAX)?.into_iter().map(TicketId) {
                let ticket = self.ticket_required(id)?;
                let is_open = orders.as_ref().is_none_or(|all| ticket.bought_by().is_some_and(|it| all.contains(&it)));
                if !is_open || ticket.is_add_on() {
                    continue;
                }
                if self.state.stake(id, &ticket)?.is_some_and(|stake| stake.holder.is_some()) {
                    return Ok(());
                }
            }
        }
        Err(Refusal::TicketRequired.into())
    }
}

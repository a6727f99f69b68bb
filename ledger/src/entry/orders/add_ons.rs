//! Add-ons, such as a workshop: categories that admit on no day. Since version 11 of the cluster.
//!
//! A buyer needs a ticket of the show, in the same order or already theirs. Another live lock is not enough, because it
//! may end unpaid. Add-ons do not count against the show's limit for each buyer. Since version 12, each has its own.
//!
//! Stories: "an add-on needs a ticket", "an add-on has a limit for each buyer", "an add-on's sale ends early".

use std::collections::BTreeMap;

use crate::entities::{Door, Ticket};
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, ShowId, TicketId, UserId};
use crate::outcome::Refusal;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The number of a holder's tickets and add-ons of one show that are searched.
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

    /// Checks that the add-ons among the `wanted` numbers of tickets keep a user within their limits.
    pub fn check_add_on_limits(
        &mut self,
        user: UserId,
        wanted: impl IntoIterator<Item = (CategoryId, u32)>,
    ) -> Result<(), Stop> {
        if !self.has(Feature::AddOnRules) {
            return Ok(());
        }
        let mut sums: BTreeMap<CategoryId, u32> = BTreeMap::new();
        wanted.into_iter().for_each(|(id, quantity)| *sums.entry(id).or_default() += quantity);
        for (id, quantity) in sums {
            let category = self.cached.categories.required(self.state, *id.as_bytes())?;
            if !category.is_add_on() {
                continue;
            }
            let (show, rules) = (category.show, category.add_on);
            let max = rules.limit_in(self.show_required(show)?);
            let counted = self.cached.buyers.get(self.state, keys::pair(id.0, user.0))?.copied().unwrap_or(0);
            let held = counted + self.uncounted_add_ons(show, id, user)?;
            if held + quantity > max {
                return Err(Refusal::AddOnLimit { category: id, max, held }.into());
            }
        }
        Ok(())
    }

    /// Like [`Entry::check_add_on_limits`], for tickets that are chosen already.
    pub fn check_limits_of_add_ons<'a>(
        &mut self,
        user: UserId,
        tickets: impl Iterator<Item = &'a Ticket>,
    ) -> Result<(), Stop> {
        let add_ons = tickets.filter(|it| it.is_add_on()).filter_map(|it| Some((it.allocation?.category, 1)));
        self.check_add_on_limits(user, add_ons)
    }

    /// Returns how many add-ons of a category a user holds from before version 12, which no counter has.
    fn uncounted_add_ons(&mut self, show: ShowId, category: CategoryId, user: UserId) -> Result<u32, StoreError> {
        let mut count = 0;
        for id in self.held_in(show, user)? {
            let ticket = self.ticket_required(id)?;
            let is_its = ticket.allocation.is_some_and(|it| it.category == category);
            count += u32::from(is_its && ticket.tagged.limited_add_on.is_none());
        }
        Ok(count)
    }

    /// Returns a holder's sold tickets and add-ons of an organised show.
    fn held_in(&mut self, show: ShowId, holder: UserId) -> Result<Vec<TicketId>, StoreError> {
        let door = Door { show, seller: self.show_required(show)?.organiser.unwrap_or_default() };
        let prefix = [&door.key()[..], holder.as_bytes()].concat();
        Ok(self.state.ids_under(Table::GuestLists, &prefix, HELD_SEARCHED_MAX)?.into_iter().map(TicketId).collect())
    }

    /// Checks that a user who wants nothing but add-ons holds a ticket of their show, or has opened the link of one.
    pub fn check_ticket_held(&mut self, show: ShowId, user: UserId) -> Result<(), Stop> {
        let account = self.user_required(user)?;
        let own = [&user].into_iter().chain(account.companions()).map(|holder| (*holder, None));
        let linked = self.linked_of_user(user)?.into_iter().map(|(holder, orders)| (holder, Some(orders)));
        for (holder, orders) in own.chain(linked) {
            for id in self.held_in(show, holder)? {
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

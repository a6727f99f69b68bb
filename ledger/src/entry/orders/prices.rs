//! The checks of a lock against the rules of its prices, and the count of the tickets at each price.

use std::collections::BTreeMap;

use crate::entities::{CategoryPrice, Order, PriceAccess, PriceId, Ticket};
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, ShowId, UserId};
use crate::outcome::{Closed, Refusal};
use crate::planted::{Bug, at_work};
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Checks like [`check_on_sale`](Entry::check_on_sale), but lets a buyer with a code pass before the sale starts,
    /// once its renewals have ended. Returns the refusal that then applies to every price but a presale's.
    pub fn check_sale_or_presale(
        &mut self,
        show: ShowId,
        user: UserId,
        code: Option<&str>,
    ) -> Result<Option<Refusal>, Stop> {
        let now_ms = self.now_ms();
        match self.check_on_sale(show, user) {
            Err(Stop::Refused(early @ Refusal::NotOnSale { reason: Closed::NotStarted { .. }, .. }))
                if code.is_some() && self.show_required(show)?.renewals_end_ms(now_ms).is_none() =>
            {
                let is_own = self.show_required(show)?.organiser == Some(user);
                if is_own { Err(Refusal::OwnShow.into()) } else { Ok(Some(early)) }
            }
            checked => checked.map(|()| None),
        }
    }

    /// Checks the prices of tickets in one category. `early` is the result of
    /// [`check_sale_or_presale`](Entry::check_sale_or_presale).
    pub fn check_prices(
        &mut self,
        id: CategoryId,
        names: &[Option<String>],
        access: PriceAccess,
        early: Option<&Refusal>,
    ) -> Result<(), Stop> {
        // Prices need no index of runs, and indexing at another moment would change what is stored.
        let category = self.cached.categories.required(self.state, *id.as_bytes())?;
        category.check_prices(names, access).map_err(Refusal::from)?;
        let is_presale = |name: &Option<String>| {
            name.as_deref().and_then(|name| category.named_price(name)).is_some_and(CategoryPrice::is_presale)
        };
        match early {
            Some(refusal) if !names.iter().all(is_presale) => Err(refusal.clone().into()),
            _ => Ok(()),
        }
    }

    /// Checks that the prices of all of an order's tickets in one category make whole sets.
    pub fn check_sets(&mut self, id: CategoryId, names: &[Option<String>]) -> Result<(), Stop> {
        let category = self.cached.categories.required(self.state, *id.as_bytes())?;
        Ok(category.check_sets(names).map_err(Refusal::Price)?)
    }

    /// Returns the name of the price of an order's next ticket in a category: the one that it has `named`, or else the
    /// current one. `earlier` has the names of the order's other tickets in the category.
    pub fn price_name(
        &mut self,
        id: CategoryId,
        (named, amount_minor): (Option<&str>, Option<u64>),
        earlier: &[Option<String>],
    ) -> Result<Option<String>, StoreError> {
        if named.is_some() || !self.has(Feature::CurrentPrices) {
            return Ok(named.map(String::from));
        }
        let now_ms = self.now_ms();
        Ok(self.cached.categories.required(self.state, *id.as_bytes())?.current_price(now_ms, amount_minor, earlier))
    }

    /// Returns the price against which each line of an expired order counts if it is sold now. Since version 9, a seat
    /// that has moved to another category counts against that category's price of the same name.
    pub fn late_price_ids(&mut self, order: &Order, tickets: &[Ticket]) -> Result<Vec<Option<PriceId>>, StoreError> {
        let mut ids = order.price_ids.clone();
        if !self.has(Feature::SoldSeats) {
            return Ok(ids);
        }
        for ((id, terms), ticket) in ids.iter_mut().zip(&order.terms).zip(tickets) {
            let Some(seat) = ticket.stock_allocation().filter(|allocation| allocation.seat.is_some()) else { continue };
            let category = self.category_required(seat.category)?;
            *id = match terms.category.as_ref() == Some(&category.name) {
                true => id.filter(|id| category.price_with_id(*id).is_some()),
                false => terms.price_name.as_deref().and_then(|name| category.named_price(name)).map(|price| price.id),
            };
        }
        Ok(ids)
    }

    /// Returns whether the limits of an expired order's prices and codes allow its sale. `tickets` has one ticket for each line.
    /// Periods are not checked again, because a lock keeps its price.
    pub fn limits_allow(&mut self, order: &Order, tickets: &[Ticket]) -> Result<bool, StoreError> {
        let mut wanted: BTreeMap<(CategoryId, PriceId), u32> = BTreeMap::new();
        for (ticket, price) in tickets.iter().zip(self.late_price_ids(order, tickets)?) {
            if let Some((allocation, price)) = ticket.allocation.zip(price) {
                *wanted.entry((allocation.category, price)).or_default() += 1;
            }
        }
        for ((category, price), quantity) in wanted {
            let left = self.category_required(category)?.price_with_id(price).and_then(CategoryPrice::left);
            if left.is_some_and(|left| left < quantity) && !at_work(Bug::LatePaymentIgnoresLimit) {
                return Ok(false);
            }
        }
        self.codes_allow(order, tickets)
    }

    /// Returns the number of tickets at a price, to change it. `None` if the organiser has removed the price.
    pub fn price_counter(&mut self, category: CategoryId, id: PriceId) -> Result<Option<&mut u32>, StoreError> {
        let mut prices = self.category_counters(category)?.prices.iter_mut();
        Ok(prices.find(|price| price.id == id).map(|price| &mut price.taken))
    }
}

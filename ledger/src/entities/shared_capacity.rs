//! The capacity that the standing categories of a show share on each day. Since version 11 of the cluster.
//!
//! Seats and add-ons are outside it. No row counts a day: its count is the sum of the categories that admit on it.

use super::category::Category;
use super::days::Days;
use super::show::{Show, Stock};
use crate::limits::DAYS_MAX;

impl Category {
    /// Returns the days on which its tickets count against the capacity of a show.
    pub fn counted_days(&self) -> Days {
        self.capacity().map_or(Days::NONE, |_| self.days.unwrap_or(Days::ALL))
    }

    /// Returns the number of tickets that are locked or sold.
    pub fn taken(&self) -> u32 {
        self.stock.locked + self.stock.sold
    }

    /// Returns the number of tickets that would be free if the show had no capacity.
    pub fn own_free(&self) -> u32 {
        let capacity = if self.is_closed() { Some(0) } else { self.capacity() };
        capacity.map_or(self.stock.free, |capacity| capacity.saturating_sub(self.taken()))
    }

    /// Returns the number of tickets that would be free if all locks ended.
    pub fn unsold(&self) -> u32 {
        self.share.map_or(self.stock.free + self.stock.locked, |share| share.unsold)
    }
}

/// The number of standing tickets on each day of a show.
#[derive(Debug, Clone)]
pub struct Occupancy {
    /// `None` if the show has none.
    capacity: Option<u32>,
    tickets: [u32; DAYS_MAX as usize],
}

impl Occupancy {
    /// Counts the locked and sold tickets of all categories of a show.
    pub fn new<'a>(capacity: Option<u32>, categories: impl IntoIterator<Item = &'a Category>) -> Occupancy {
        Occupancy::counting(capacity, categories, Category::taken)
    }

    pub(crate) fn counting<'a>(
        capacity: Option<u32>,
        categories: impl IntoIterator<Item = &'a Category>,
        tickets: fn(&Category) -> u32,
    ) -> Occupancy {
        let mut occupancy = Occupancy { capacity, tickets: [0; DAYS_MAX as usize] };
        categories.into_iter().for_each(|category| occupancy.add(category, tickets(category)));
        occupancy
    }

    fn change(&mut self, category: &Category, change: impl Fn(u32) -> u32) {
        for number in category.counted_days().numbers() {
            let tickets = &mut self.tickets[number as usize - 1];
            *tickets = change(*tickets);
        }
    }

    pub fn add(&mut self, category: &Category, quantity: u32) {
        self.change(category, |tickets| tickets.saturating_add(quantity));
    }

    pub fn remove(&mut self, category: &Category, quantity: u32) {
        self.change(category, |tickets| tickets.saturating_sub(quantity));
    }

    /// Returns the number of tickets on the fullest of these days.
    pub(crate) fn fullest(&self, days: Days) -> Option<u32> {
        days.numbers().map(|number| self.tickets[number as usize - 1]).max()
    }

    /// Returns how many of `quantity` more tickets of a category the show's capacity allows.
    pub fn allows(&self, category: &Category, quantity: u32) -> u32 {
        match self.capacity.zip(self.fullest(category.counted_days())) {
            Some((capacity, fullest)) => quantity.min(capacity.saturating_sub(fullest)),
            None => quantity,
        }
    }
}

impl Show {
    /// Returns the most standing tickets on one day, if its categories share a capacity.
    pub fn capacity(&self) -> Option<u32> {
        self.tagged.capacity
    }

    /// Returns the numbers of an organised show's tickets, without add-ons. Only the categories that are `offered` have
    /// free tickets. They fill a shared capacity one after the other, those with the fewest days first.
    pub fn stock_of<'a>(
        &self,
        categories: impl IntoIterator<Item = &'a Category>,
        offered: impl Fn(&Category) -> bool,
    ) -> Stock {
        let mut categories: Vec<_> = categories.into_iter().filter(|category| !category.is_add_on()).collect();
        categories.sort_by_key(|category| category.counted_days().count());
        let mut occupancy = Occupancy::new(self.capacity(), categories.iter().copied());
        let mut stock = Stock::default();
        for category in categories {
            let free = if offered(category) { occupancy.allows(category, category.stock.free) } else { 0 };
            occupancy.add(category, free);
            stock.add(&Stock { free, ..category.stock });
        }
        stock
    }
}

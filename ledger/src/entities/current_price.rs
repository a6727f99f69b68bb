//! The current price of a category, which a ticket gets unless it names another.
//!
//! A *step* is a named price that anybody gets while it is on sale, such as an early-bird price. The current price is the
//! lowest step that is within its period and its limit, or else the standard price. So a party that passes a limit gets
//! the next price for its further tickets.

use super::category::Category;
use super::price::{CategoryPrice, PriceAccess};

impl Category {
    /// Returns whether a price is a step. It is below the standard price, is not free, needs no code, and is no
    /// concession.
    pub fn is_step(&self, price: &CategoryPrice) -> bool {
        let is_public = !self.code_only && price.rules.code.is_none() && !price.is_concession();
        is_public && (1..self.price_minor).contains(&price.price_minor)
    }

    /// Returns the steps that are on sale at `now_ms`, in the order in which tickets get them.
    pub fn open_steps(&self, now_ms: u64) -> Vec<&CategoryPrice> {
        let is_open = |price: &&CategoryPrice| price.check(1, PriceAccess::Staff { now_ms }).is_ok();
        let mut steps: Vec<_> = self.prices.iter().filter(|price| self.is_step(price)).filter(is_open).collect();
        steps.sort_by_key(|step| step.price_minor);
        steps
    }

    /// Returns the name of the price of an order's next ticket, or `None` for the standard price. `earlier` has the
    /// price names of the order's other tickets in this category.
    ///
    /// A ticket that names the amount of the standard price, or of a step that is on sale, gets that price.
    pub fn current_price(&self, now_ms: u64, amount_minor: Option<u64>, earlier: &[Option<String>]) -> Option<String> {
        if amount_minor == Some(self.price_minor) {
            return None;
        }
        let used = |step: &CategoryPrice| earlier.iter().flatten().filter(|name| **name == step.name).count();
        let mut steps = self.open_steps(now_ms);
        steps.retain(|step| step.left().is_none_or(|left| used(step) < left as usize));
        let named = steps.iter().find(|step| Some(step.price_minor) == amount_minor);
        named.or(steps.first()).map(|step| step.name.clone())
    }

    /// Returns the lowest amount at which anybody can lock one ticket at `now_ms`.
    pub fn lowest_public_price(&self, now_ms: u64) -> u64 {
        self.open_steps(now_ms).first().map_or(self.price_minor, |step| step.price_minor)
    }

    /// Returns the one named price that a waiting party gets for all its tickets below version 9, or `None` for the
    /// standard one. A price of 0 counts only `with_free`.
    pub(crate) fn price_for_whole_party(&self, quantity: u32, now_ms: u64, with_free: bool) -> Option<&CategoryPrice> {
        let access = PriceAccess::Buyer { now_ms, code: None };
        let lower =
            self.prices.iter().filter(|it| it.price_minor < self.price_minor && (with_free || it.price_minor > 0));
        let open = lower.filter(|price| !price.is_concession() && price.check(quantity, access).is_ok());
        open.min_by_key(|price| price.price_minor)
    }
}

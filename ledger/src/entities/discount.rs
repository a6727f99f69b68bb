//! Discounts, whose codes lower the locked prices of an order. Since version 10 of the cluster.

use serde::{Deserialize, Serialize};

use super::category::Category;
use super::show::Show;
use crate::card_amounts;
use crate::folding::normalised;
use crate::id::{DiscountId, ProductionId};
use crate::money::Currency;
use crate::outcome::Unavailable;
use crate::secret::Secret;
use crate::storage::tagged::{NoFields, tagged_fields};
use crate::version::Feature;

/// The part of each ticket's price that a discount takes off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reduction {
    Percent { thousandths: u32 },
    Amount { minor: u64, currency: Currency },
}

impl Reduction {
    /// 100 %, in thousandths of a percent.
    pub const WHOLE: u32 = 100_000;

    /// Returns what is left of a price. The reduction is rounded half up to an amount that cards can be charged.
    pub fn apply(self, price_minor: u64, currency: Currency) -> u64 {
        let whole = u128::from(Reduction::WHOLE);
        let scaled = match self {
            Reduction::Percent { thousandths } => u128::from(price_minor) * u128::from(thousandths),
            Reduction::Amount { minor, .. } => u128::from(minor) * whole,
        };
        if scaled >= u128::from(price_minor) * whole {
            return 0;
        }
        let step = u128::from(card_amounts::step(currency));
        let off_minor = (scaled + step * whole / 2) / (step * whole) * step;
        price_minor.saturating_sub(off_minor as u64)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Discount {
    /// Buyers see it.
    pub name: String,
    pub reduction: Reduction,
    /// The most tickets that are locked or sold with each code, over all dates. `None`: any number.
    pub limit: Option<u32>,
    /// The first ledger time at which its codes lock nothing. `None`: it does not end.
    pub until_ms: Option<u64>,
    /// `None`: all of the organiser's shows.
    pub production: Option<ProductionId>,
    /// The names of the categories whose prices it lowers. Empty: all but add-ons.
    pub categories: Vec<String>,
    pub tagged: NoFields,
}

impl Discount {
    /// Returns whether the discount is for a show of its organiser.
    pub fn is_for_show(&self, show: &Show) -> bool {
        let has_currency = match self.reduction {
            Reduction::Percent { .. } => true,
            Reduction::Amount { currency, .. } => currency == show.currency,
        };
        has_currency && self.production.is_none_or(|production| show.production() == Some(production))
    }

    /// Returns whether the discount lists a category by this name.
    pub(crate) fn names(&self, category: &str) -> bool {
        let category = normalised(category);
        self.categories.iter().any(|name| normalised(name) == category)
    }

    pub fn is_for_category(&self, category: &Category) -> bool {
        category.is_covered_by(&self.categories)
    }

    /// Returns a category's price with the discount, or `None` if it stays as it is. `price_name` is `None` for the
    /// standard price. Only that one and steps are lowered.
    pub fn lowered(&self, category: &Category, price_name: Option<&str>, currency: Currency) -> Option<u64> {
        let price_minor = match price_name {
            None => category.price_minor,
            Some(name) => category.named_price(name).filter(|price| category.is_step(price))?.price_minor,
        };
        let lowered_minor = self.reduction.apply(price_minor, currency);
        (lowered_minor < price_minor && self.is_for_category(category)).then_some(lowered_minor)
    }

    /// Returns how many more tickets a code with `taken` tickets allows, or `None` if there is no limit.
    pub fn left(&self, taken: u32) -> Option<u32> {
        self.limit.map(|limit| limit.saturating_sub(taken))
    }

    /// Checks that a code with `taken` tickets can lock another one at `now_ms`.
    pub fn check(&self, taken: u32, now_ms: u64) -> Result<(), Unavailable> {
        if self.until_ms.is_some_and(|until_ms| now_ms >= until_ms) {
            return Err(Unavailable::Ended);
        }
        if self.left(taken) == Some(0) { Err(Unavailable::Limit { left: 0 }) } else { Ok(()) }
    }
}

/// The id of a code: its discount, and its position there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CodeId {
    pub discount: DiscountId,
    pub number: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiscountCode {
    /// As the organiser typed it. Empty if it has moved to another discount.
    pub code: Secret,
    /// The number of tickets that are locked or sold with it.
    pub taken: u32,
    #[serde(skip)]
    pub tagged: CodeFields,
}

tagged_fields! {
    pub struct CodeFields {
        /// The organiser has ended this code alone.
        1 => ended: (), since Feature::DiscountEdits.since();
    }
}

/// The discount of an order's line, as it was at the lock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineDiscount {
    pub code: CodeId,
    pub name: String,
    pub price_before_minor: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reduction_is_rounded_half_up_to_the_cards_step_and_ends_at_zero() {
        let percent = |thousandths| Reduction::Percent { thousandths };
        let amount = |minor| Reduction::Amount { minor, currency: Currency::USD };
        for (reduction, price_minor, currency, left_minor) in [
            (percent(20_000), 4_500, "EUR", 3_600),
            (percent(50_000), 1_999, "EUR", 999),
            (percent(12_500), 1_003, "EUR", 878),
            (percent(15_000), 999, "JPY", 849),
            (percent(50_000), 5_130, "KWD", 2_560),
            (percent(10_000), 5_140, "KWD", 4_630),
            (percent(33_000), 1_000, "MGA", 700),
            (percent(100_000), 5_124, "KWD", 0),
            (amount(500), 2_000, "USD", 1_500),
            (amount(u64::MAX), 2_000, "USD", 0),
        ] {
            let left = reduction.apply(price_minor, currency.parse().expect("a currency"));
            assert_eq!(left, left_minor, "{reduction:?} of {price_minor} {currency}");
        }
    }
}

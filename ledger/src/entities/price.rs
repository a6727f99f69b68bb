//! The named prices of a category, and who may lock them when. Their rules exist since version 7 of the cluster.

use serde::{Deserialize, Serialize};

use super::category::Category;
use crate::folding::folded;
use crate::limits::TIME_MS_MAX;
use crate::outcome::{PriceRefusal, Unavailable};
use crate::secret::Secret;
use crate::storage::tagged::tagged_fields;
use crate::unicode;
use crate::version::Feature;

/// A time from two days before a show's start belongs to that date, unless the organiser says otherwise.
const NEAR_START_MS: u64 = 2 * 24 * 60 * 60 * 1_000;

/// The id of a named price within its category. It survives a new name, and is never used again.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct PriceId(pub u32);

/// The conditions of a named price. Each `None` leaves the price unrestricted in that respect.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PriceRules {
    /// The first ledger time at which the price can be locked.
    pub from_ms: Option<u64>,
    /// The first ledger time at which it can no longer be locked.
    pub until_ms: Option<u64>,
    /// The maximum number of tickets that are locked or sold at it.
    pub limit: Option<u32>,
    /// The code that a buyer must give, as the organiser typed it. Only the organiser's staff may see it.
    pub code: Option<Secret>,
    /// Rows and commands carry these beside the rules.
    #[serde(skip)]
    pub tagged: PriceFields,
}

tagged_fields! {
    /// What the organiser says that a price means.
    pub struct PriceFields {
        /// It is a concession, which only a buyer who chooses it gets.
        1 => by_name_only: (), since Feature::PriceMeanings.since();
        /// Whether its end is relative to the show's start. Read it with [`PriceRules::follows_start`].
        2 => follows_start: bool, since Feature::PriceMeanings.since();
        /// The same for its beginning. Read it with [`PriceRules::beginning_follows_start`].
        3 => from_follows_start: bool, since Feature::StatedTimes.since();
        /// It is a concession that is sold only for this many tickets at a time. Its amount is that of one ticket.
        6 => set_of: u32, since Feature::TimedEntry.since();
    }
}

/// The way from one time to another.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Shift {
    pub from_ms: u64,
    pub to_ms: u64,
}

impl Shift {
    /// Moves another time by as much.
    pub fn apply(self, ms: u64) -> u64 {
        ms.saturating_add(self.to_ms).saturating_sub(self.from_ms).min(TIME_MS_MAX)
    }
}

fn is_near(ms: u64, starts_ms: u64) -> bool {
    ms.saturating_add(NEAR_START_MS) >= starts_ms
}

impl PriceRules {
    /// Returns whether the end of the period moves with the start of its show, or `None` if there is no end.
    pub fn follows_start(&self, starts_ms: u64) -> Option<bool> {
        self.until_ms.map(|until_ms| self.tagged.follows_start.unwrap_or(is_near(until_ms, starts_ms)))
    }

    /// Returns whether the beginning of the period moves with the start of its show, or `None` if there is no beginning.
    pub fn beginning_follows_start(&self, starts_ms: u64) -> Option<bool> {
        let guessed = |from_ms| is_near(from_ms, starts_ms) && self.follows_start(starts_ms) != Some(false);
        self.from_ms.map(|from_ms| self.tagged.from_follows_start.unwrap_or_else(|| guessed(from_ms)))
    }

    /// Returns whether the organiser has said that a time of the period is fixed.
    pub(crate) fn has_stated_fixed_time(&self) -> bool {
        [self.tagged.from_follows_start, self.tagged.follows_start].contains(&Some(false))
    }

    /// Adapts the period to another start. `fixed` returns the new value of a time that does not follow the start. A
    /// period that would no longer end after it begins moves as a whole.
    pub fn moved(&self, start: Shift, fixed: impl Fn(u64) -> u64) -> PriceRules {
        let follows = self.follows_start(start.from_ms);
        let adapted = |ms: u64, follows: bool| if follows { start.apply(ms) } else { fixed(ms) };
        let from_ms = self.from_ms.map(|ms| adapted(ms, self.beginning_follows_start(start.from_ms) == Some(true)));
        let [from_ms, until_ms] = match [from_ms, self.until_ms.map(|ms| adapted(ms, follows == Some(true)))] {
            [Some(from), Some(until)] if until <= from => {
                [self.from_ms, self.until_ms].map(|ms| Some(start.apply(ms?)))
            }
            period => period,
        };
        PriceRules { from_ms, until_ms, ..self.clone() }
    }
}

/// A price other than a category's standard one, such as "Reduced". It may be 0.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CategoryPrice {
    pub name: String,
    pub price_minor: u64,
    #[serde(skip)]
    pub id: PriceId,
    #[serde(skip)]
    pub rules: PriceRules,
    /// The number of tickets that are locked or sold at it. Locks from before version 7 are not counted.
    #[serde(skip)]
    pub taken: u32,
}

/// The party that asks for a price.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PriceAccess<'a> {
    /// A buyer at this ledger time, with the code that they have given.
    Buyer { now_ms: u64, code: Option<&'a str> },
    /// The organiser's staff, who need no code. Periods and limits apply to them too.
    Staff { now_ms: u64 },
}

impl PriceAccess<'_> {
    pub fn now_ms(self) -> u64 {
        let (PriceAccess::Buyer { now_ms, .. } | PriceAccess::Staff { now_ms }) = self;
        now_ms
    }
}

impl CategoryPrice {
    /// Returns whether the price has this code. Letter case and surrounding spaces are ignored.
    pub fn has_code(&self, code: Option<&str>) -> bool {
        self.rules
            .code
            .as_deref()
            .zip(code)
            .is_some_and(|(own, code)| folded(unicode::trim(own)) == folded(unicode::trim(code)))
    }

    /// Returns whether a buyer with this code may know of the price.
    pub fn is_visible(&self, code: Option<&str>) -> bool {
        self.rules.code.is_none() || self.has_code(code)
    }

    /// Returns whether the price can be locked before its show's sale starts: it has a code and a start of its own.
    pub fn is_presale(&self) -> bool {
        self.rules.code.is_some() && self.rules.from_ms.is_some()
    }

    /// Returns whether it is a set or marked as a concession, or has no rule that could end it.
    pub(super) fn is_concession(&self) -> bool {
        let tagged = &self.rules.tagged;
        tagged.by_name_only.is_some() || tagged.set_of.is_some() || self.rules == PriceRules::default()
    }

    /// Returns how many more tickets the limit allows, or `None` if there is no limit.
    pub fn left(&self) -> Option<u32> {
        self.rules.limit.map(|limit| limit.saturating_sub(self.taken))
    }

    /// Checks that `quantity` more tickets can be locked at the price. The code is checked first, so that a refusal
    /// says nothing about a hidden price.
    pub fn check(&self, quantity: u32, access: PriceAccess) -> Result<(), Unavailable> {
        let now_ms = match access {
            PriceAccess::Buyer { code, .. } if !self.is_visible(code) => return Err(Unavailable::Code),
            PriceAccess::Buyer { now_ms, .. } | PriceAccess::Staff { now_ms } => now_ms,
        };
        if let Some(from_ms) = self.rules.from_ms.filter(|from_ms| now_ms < *from_ms) {
            return Err(Unavailable::NotStarted { from_ms });
        }
        if self.rules.until_ms.is_some_and(|until_ms| now_ms >= until_ms) {
            return Err(Unavailable::Ended);
        }
        self.left().filter(|left| *left < quantity).map_or(Ok(()), |left| Err(Unavailable::Limit { left }))
    }
}

impl Category {
    pub fn named_price(&self, name: &str) -> Option<&CategoryPrice> {
        self.prices.iter().find(|price| price.name == name)
    }

    /// Returns a price by its id, unless the organiser has removed it.
    pub fn price_with_id(&self, id: PriceId) -> Option<&CategoryPrice> {
        self.prices.iter().find(|price| price.id == id)
    }

    /// Returns whether a buyer with this code may know of the category.
    pub fn is_visible(&self, code: Option<&str>) -> bool {
        !self.code_only || self.prices.iter().any(|price| price.has_code(code))
    }

    /// Checks that one ticket can be locked for each of these price names; `None` names the standard price. The caller
    /// rejects names that the category lacks.
    pub fn check_prices(&self, names: &[Option<String>], access: PriceAccess) -> Result<(), Unavailable> {
        let needs_code = self.code_only && matches!(access, PriceAccess::Buyer { .. });
        for name in names {
            let price = name.as_deref().and_then(|name| self.named_price(name));
            if needs_code && price.is_none_or(|price| price.rules.code.is_none()) {
                return Err(Unavailable::Code);
            }
            if let Some(price) = price {
                price.check(names.iter().filter(|other| *other == name).count() as u32, access)?;
            }
        }
        Ok(())
    }

    /// Checks that the price names of all of an order's tickets in the category make whole sets. It comes after
    /// [`Category::check_prices`], so that a refusal says nothing about a hidden price.
    pub fn check_sets(&self, names: &[Option<String>]) -> Result<(), PriceRefusal> {
        for price in &self.prices {
            let Some(of) = price.rules.tagged.set_of else { continue };
            let count = names.iter().flatten().filter(|name| **name == price.name).count() as u32;
            if !count.is_multiple_of(of) {
                return Err(PriceRefusal::IncompleteSet { of });
            }
        }
        Ok(())
    }
}

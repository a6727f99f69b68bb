//! Seasons: dates of one organiser whose seats are sold together. Since version 12 of the cluster.
//!
//! A season ticket is an ordinary order, with a line for each seat on each date. The prices are in the season's row and
//! in no category, so no other order can lock them, and no edit or copy of a category meets them.

use serde::{Deserialize, Serialize};

use super::order::Order;
use super::price::{CategoryPrice, PriceId, PriceRules};
use super::renewal::{Renews, ShowSeason};
use super::season_order::OrderSeason;
use super::show::Show;
use crate::card_amounts;
use crate::id::{CategoryId, Id, SeasonId, ShowId, UserId};
use crate::money::Currency;
use crate::storage::tagged::NoFields;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Season {
    pub version: u64,
    pub organiser: UserId,
    pub name: String,
    pub currency: Currency,
    /// In the order of their starts when they were set. A move changes neither this order nor a share.
    pub dates: Vec<ShowId>,
    pub categories: Vec<SeasonCategory>,
    pub prices: Vec<SeasonPrice>,
    /// The number of ids that its prices have used.
    pub prices_minted: u32,
    pub renews: Option<Renews>,
    pub tagged: NoFields,
}

/// The categories that had one name when the season was saved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeasonCategory {
    pub name: String,
    pub is_seated: bool,
    /// One for each date. `None` if it lacked the category, and was cancelled or had begun.
    pub ids: Vec<Option<CategoryId>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeasonPrice {
    pub id: u32,
    /// A position in the season's categories.
    pub category: usize,
    pub name: String,
    /// The price of one seat on all dates.
    pub total_minor: u64,
    /// Its limit counts seats.
    pub rules: PriceRules,
}

impl SeasonPrice {
    /// Returns it as a named price at which `taken` seats are locked or sold, to check its rules.
    pub fn named(&self, taken: u32) -> CategoryPrice {
        let SeasonPrice { id, name, total_minor, rules, .. } = self.clone();
        CategoryPrice { name, price_minor: total_minor, id: PriceId(id), rules, taken }
    }
}

impl Season {
    /// Returns the part of a price for the date at this position. All are equal, but the first has the remainder.
    pub fn share_minor(&self, price: &SeasonPrice, date: usize) -> u64 {
        let (dates, step) = (self.dates.len() as u64, card_amounts::step(self.currency));
        let share_minor = price.total_minor / dates / step * step;
        if date == 0 { price.total_minor - share_minor * (dates - 1) } else { share_minor }
    }

    /// Returns what one seat costs on the dates at these positions.
    pub fn price_minor(&self, price: &SeasonPrice, dates: &[usize]) -> u64 {
        dates.iter().map(|date| self.share_minor(price, *date)).sum()
    }

    /// Returns the position of the season's category to which a category of one of its dates belongs.
    pub fn category_of(&self, id: CategoryId) -> Option<usize> {
        self.categories.iter().position(|category| category.ids.contains(&Some(id)))
    }

    /// Returns the ids under which `SeasonsByOwner` lists it.
    pub(crate) fn owners(&self) -> Vec<Id> {
        [self.organiser.0].into_iter().chain(self.renews.map(|renews| renews.holders.id())).collect()
    }

    pub(crate) fn for_date(&self, id: SeasonId) -> ShowSeason {
        ShowSeason { id, name: self.name.clone(), renews: self.renews }
    }

    /// Returns who may still renew at `now_ms`.
    pub fn open_renewal(&self, now_ms: u64) -> Option<Renews> {
        self.renews.filter(|renews| now_ms < renews.until_ms)
    }
}

/// Returns the positions of the dates that are to come, the earliest first. Each start is [`Show::coming_ms`].
pub(crate) fn coming_dates(starts_ms: &[Option<u64>]) -> Vec<usize> {
    let mut coming: Vec<usize> = (0..starts_ms.len()).filter(|at| starts_ms[*at].is_some()).collect();
    coming.sort_by_key(|at| starts_ms[*at]);
    coming
}

impl Show {
    pub fn seasons(&self) -> &[ShowSeason] {
        self.tagged.seasons.as_deref().unwrap_or_default()
    }

    /// Returns the start, unless the show has begun or is cancelled.
    pub fn coming_ms(&self, now_ms: u64) -> Option<u64> {
        Some(self.details.starts_ms).filter(|starts_ms| now_ms < *starts_ms && !self.is_cancelled())
    }

    /// Returns the time until which the show sells only renewals online, if that is after `now_ms`.
    pub fn renewals_end_ms(&self, now_ms: u64) -> Option<u64> {
        self.seasons().iter().filter_map(|it| Some(it.renews?.until_ms)).max().filter(|until_ms| now_ms < *until_ms)
    }
}

impl Order {
    pub fn season(&self) -> Option<&OrderSeason> {
        self.tagged.season.as_deref()
    }

    /// Returns the number of tickets that count against its buyer's limit on locks. A season's seat counts once.
    pub fn counted_tickets(&self) -> u32 {
        self.season().map_or(self.lines.len(), |season| season.seats.len()) as u32
    }

    /// Returns the position of a line's date in its season, and 0 for all lines of any other order.
    pub fn season_date_of(&self, line: usize) -> usize {
        self.season().map_or(0, |season| season.date_of(line))
    }
}

//! A category with its tax rate and the rules of its prices, as an argument of commands.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Command, Dates, NewCategory};
use crate::entities::{AddOnRules, Category, CategoryPrice, Days, PriceFields, PriceRules, Shift, Slot, TaxRate};
use crate::id::{CategoryId, ShowId};
use crate::money::Currency;
use crate::storage::tagged::tagged_fields;
use crate::version::{Feature, Version};

tagged_fields! {
    /// What a change of a category has in addition to its values.
    pub struct CategoryFields {
        /// The other dates get the whole category, and not only what has changed.
        1 => overwrites: (), since Feature::ApiVersions.since();
        /// The days on which its tickets admit. Without it, they admit on all.
        2 => days: Days, since Feature::DayTickets.since();
        3 => add_on: AddOnRules, since Feature::AddOnRules.since();
        6 => slot: Slot, since Feature::TimedEntry.since();
        /// For a new slot on all dates: the dates that start at another time on the clock, and how many minutes later.
        7 => later_starts: BTreeMap<ShowId, i16>, since Feature::TimedEntry.since();
    }
}

/// The rules of a named price.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PriceTerms {
    pub rules: PriceRules,
    /// The name under which the category has this price now. A renamed price keeps its count of tickets.
    pub previous_name: Option<String>,
}

/// A new category, or all new values of one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PricedCategory {
    pub new: NewCategory,
    pub tax_rate: TaxRate,
    /// Whether the category is hidden, and sells only at its prices with codes.
    pub code_only: bool,
    /// One for each of `new.prices`.
    pub terms: Vec<PriceTerms>,
    /// A command carries it in its [`CategoryFields`], like the fields below.
    #[serde(skip)]
    pub days: Option<Days>,
    #[serde(skip)]
    pub add_on: AddOnRules,
    #[serde(skip)]
    pub slot: Option<Slot>,
}

impl PricedCategory {
    /// Returns the category without tax, and without rules for its prices.
    pub fn plain(new: NewCategory) -> PricedCategory {
        let terms = vec![PriceTerms::default(); new.prices.len()];
        PricedCategory {
            new,
            tax_rate: TaxRate::ZERO,
            code_only: false,
            terms,
            days: None,
            add_on: AddOnRules::default(),
            slot: None,
        }
    }

    /// Returns the values of an existing category.
    pub fn copy_of(category: &Category, currency: Currency) -> PricedCategory {
        let named = |price: &CategoryPrice| (price.name.clone(), currency.display(price.price_minor));
        let terms = |price: &CategoryPrice| PriceTerms { rules: price.rules.clone(), previous_name: None };
        let new = NewCategory {
            name: category.name.clone(),
            price: currency.display(category.price_minor),
            prices: category.prices.iter().map(named).collect(),
            capacity: category.capacity(),
            by_name_only: category.by_name_only,
        };
        let terms = category.prices.iter().map(terms).collect();
        let Category { tax_rate, code_only, days, add_on, slot, .. } = *category;
        PricedCategory { new, tax_rate, code_only, terms, days, add_on, slot }
    }

    /// Adapts the periods to a show with another `start`. Times that do not follow the start move by `fixed`.
    pub fn moved(mut self, start: Shift, fixed: Shift) -> PricedCategory {
        for PriceTerms { rules, .. } in &mut self.terms {
            *rules = rules.moved(start, |ms| fixed.apply(ms));
        }
        self
    }

    /// Returns the category with the tagged fields that a command carries for it and its prices.
    pub(crate) fn with_fields(&self, prices: &[PriceFields], tagged: &CategoryFields) -> PricedCategory {
        let mut priced = PricedCategory {
            days: tagged.days,
            add_on: tagged.add_on.unwrap_or_default(),
            slot: tagged.slot,
            ..self.clone()
        };
        for (at, terms) in priced.terms.iter_mut().enumerate() {
            terms.rules.tagged = prices.get(at).cloned().unwrap_or_default();
        }
        priced
    }

    /// Returns the command that creates the category or changes the given one. A cluster at `version` rejects it only
    /// if it uses what that version lacks.
    pub fn command(mut self, show: ShowId, category: Option<CategoryId>, dates: Dates, version: Version) -> Command {
        let all_dates = dates != Dates::One;
        let overwrites = (dates == Dates::Overwritten && Feature::DateChanges.enabled(version)).then_some(());
        let tagged = CategoryFields {
            overwrites,
            days: self.days.take(),
            add_on: std::mem::take(&mut self.add_on).if_set(),
            slot: self.slot.take(),
            later_starts: None,
        };
        let prices: Vec<_> = self.terms.iter_mut().map(|terms| std::mem::take(&mut terms.rules.tagged)).collect();
        let has_rules = self.terms.iter().any(|terms| terms.rules != PriceRules::default());
        let (is_plain, priced) = (!has_rules && !self.code_only && self.tax_rate == TaxRate::ZERO, Box::new(self));
        if tagged != CategoryFields::default() || prices.iter().any(|fields| *fields != PriceFields::default()) {
            Command::PutTaggedCategory { show, category, priced, prices, all_dates, tagged }
        } else if all_dates {
            Command::PutCategoryOnDates { show, category, priced }
        } else if Feature::PriceRules.enabled(version) || !is_plain {
            Command::PutPricedCategory { show, category, priced }
        } else {
            Command::PutCategory { show, category, new: priced.new }
        }
    }
}

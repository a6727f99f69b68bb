//! An [edit](super::Edit) of a category and of its named prices.

use serde::{Deserialize, Serialize};

use super::{PriceTerms, PricedCategory};
use crate::entities::{Days, PriceRules, Slot, TaxRate};
use crate::identity::normalised;
use crate::money::Decimal;
use crate::outcome::{Field, Refusal};
use crate::secret::Secret;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CategoryEdit {
    pub name: Option<String>,
    pub price: Option<Decimal>,
    pub capacity: Option<Option<u32>>,
    pub by_name_only: Option<bool>,
    pub tax_rate: Option<TaxRate>,
    pub code_only: Option<bool>,
    /// All named prices that stay, and the new ones.
    pub prices: Option<Vec<PriceEdit>>,
    /// A command carries it in its [`EditFields`](super::EditFields), like the fields below.
    #[serde(skip)]
    pub days: Option<Option<Days>>,
    #[serde(skip)]
    pub per_buyer_max: Option<Option<u32>>,
    #[serde(skip)]
    pub sale_end_offset_ms: Option<Option<i64>>,
    /// The [`Slot`]'s `after` and `minutes`.
    #[serde(skip)]
    pub slot: Option<Option<(u32, u32)>>,
    #[serde(skip)]
    pub is_closed: Option<bool>,
}

/// An edit of the price that has `previous_name`, or else `name`. A new price needs a name and an amount.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PriceEdit {
    pub name: Option<String>,
    pub previous_name: Option<String>,
    pub price: Option<Decimal>,
    pub from_ms: Option<Option<u64>>,
    pub until_ms: Option<Option<u64>>,
    pub follows_start: Option<Option<bool>>,
    pub from_follows_start: Option<Option<bool>>,
    pub by_name_only: Option<bool>,
    pub limit: Option<Option<u32>>,
    pub code: Option<Option<Secret>>,
    /// A command carries it in its [`EditFields`](super::EditFields).
    #[serde(skip)]
    pub set_of: Option<Option<u32>>,
}

impl CategoryEdit {
    /// Returns a category's values after the edit.
    pub fn applied(&self, mut saved: PricedCategory) -> Result<PricedCategory, Refusal> {
        if let Some(edits) = &self.prices {
            let prices: Option<Vec<_>> = edits.iter().map(|edit| edit.applied(&saved)).collect();
            (saved.new.prices, saved.terms) =
                prices.ok_or(Refusal::Invalid { field: Field::Prices })?.into_iter().unzip();
        }
        saved.new.name = self.name.clone().unwrap_or(saved.new.name);
        saved.new.price = self.price.unwrap_or(saved.new.price);
        saved.new.capacity = self.capacity.unwrap_or(saved.new.capacity);
        saved.new.by_name_only = self.by_name_only.unwrap_or(saved.new.by_name_only);
        saved.tax_rate = self.tax_rate.unwrap_or(saved.tax_rate);
        saved.code_only = self.code_only.unwrap_or(saved.code_only);
        saved.days = self.days.unwrap_or(saved.days);
        saved.add_on.per_buyer_max = self.per_buyer_max.unwrap_or(saved.add_on.per_buyer_max);
        saved.add_on.sale_end_offset_ms = self.sale_end_offset_ms.unwrap_or(saved.add_on.sale_end_offset_ms);
        let is_closed = self.is_closed.unwrap_or(saved.slot.is_some_and(|slot| slot.is_closed));
        let times = self.slot.unwrap_or(saved.slot.map(|slot| (slot.after, slot.minutes)));
        saved.slot = times.map(|(after, minutes)| Slot { after, minutes, is_closed });
        if self.is_closed == Some(true) && saved.slot.is_none() {
            return Err(Refusal::Invalid { field: Field::Closed });
        }
        Ok(saved)
    }
}

impl PriceEdit {
    /// Returns the position of the category's price that this edit continues.
    pub fn position_in(&self, category: &PricedCategory) -> Option<usize> {
        [&self.previous_name, &self.name]
            .into_iter()
            .flatten()
            .find_map(|wanted| category.new.prices.iter().position(|(name, _)| normalised(name) == normalised(wanted)))
    }

    /// Returns `None` for a new price that lacks its name or its amount.
    fn applied(&self, category: &PricedCategory) -> Option<((String, Decimal), PriceTerms)> {
        let at = self.position_in(category);
        let saved = at.map(|at| &category.new.prices[at]);
        let name = self.name.clone().or_else(|| Some(saved?.0.clone()))?;
        let price = self.price.or_else(|| Some(saved?.1))?;
        let mut rules: PriceRules = at.map(|at| category.terms[at].rules.clone()).unwrap_or_default();
        rules.from_ms = self.from_ms.unwrap_or(rules.from_ms);
        rules.until_ms = self.until_ms.unwrap_or(rules.until_ms);
        rules.limit = self.limit.unwrap_or(rules.limit);
        rules.code = self.code.clone().unwrap_or(rules.code);
        rules.tagged.follows_start = self.follows_start.unwrap_or(rules.tagged.follows_start);
        rules.tagged.from_follows_start = self.from_follows_start.unwrap_or(rules.tagged.from_follows_start);
        rules.tagged.by_name_only = self.by_name_only.map_or(rules.tagged.by_name_only, |is_set| is_set.then_some(()));
        rules.tagged.set_of = self.set_of.unwrap_or(rules.tagged.set_of);
        Some(((name, price), PriceTerms { rules, previous_name: self.previous_name.clone() }))
    }
}

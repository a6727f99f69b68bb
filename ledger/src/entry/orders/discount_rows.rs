//! Writes a discount with its indexes, and lets it follow a category's new name.

use std::collections::BTreeSet;

use crate::entities::Discount;
use crate::entry::Entry;
use crate::entry::words::any_words;
use crate::id::{DiscountId, ID_BYTES, ProductionId, ShowId, UserId};
use crate::identity::normalised;
use crate::limits::{CATEGORIES_PER_SHOW_MAX, DISCOUNTS_PER_ORGANISER_MAX};
use crate::storage::keys;
use crate::storage::rows::id_in;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the beginning of the keys of a production's discounts that name a category.
fn category_prefix(organiser: UserId, production: ProductionId, category: &str) -> Vec<u8> {
    [&keys::pair(organiser.0, production.0)[..], normalised(category).as_bytes(), &[0]].concat()
}

/// Returns the rows of `DiscountsByWord` and `DiscountsByCategory`. A discount for all shows has none of the latter.
pub(crate) fn filled_rows(organiser: UserId, id: DiscountId, discount: &Discount) -> BTreeSet<(Table, Vec<u8>)> {
    let of_word = |word: Vec<u8>| (Table::DiscountsByWord, [&organiser.as_bytes()[..], &word, &[0]].concat());
    let mut prefixes = Vec::from_iter(any_words(&discount.name).into_iter().map(of_word));
    if let Some(production) = discount.production {
        let names = discount.categories.iter();
        prefixes.extend(names.map(|name| (Table::DiscountsByCategory, category_prefix(organiser, production, name))));
    }
    prefixes.into_iter().map(|(table, prefix)| (table, [&prefix[..], id.as_bytes()].concat())).collect()
}

impl<S: Write> Entry<'_, S> {
    /// Writes a new discount, or replaces the `old` one.
    pub fn put_discount(
        &mut self,
        (organiser, id): (UserId, DiscountId),
        old: Option<&Discount>,
        new: &Discount,
    ) -> Result<(), StoreError> {
        let key = keys::pair(organiser.0, id.0);
        if let Some(old) = old {
            self.state.unmark(Table::DiscountsByProduction, &keys::discount_by_production(organiser, id, old))?;
        }
        self.state.mark(Table::DiscountsByProduction, &keys::discount_by_production(organiser, id, new))?;
        if self.state.is_indexed(Table::Discounts, &key)? {
            let before = old.map(|old| filled_rows(organiser, id, old)).unwrap_or_default();
            let after = filled_rows(organiser, id, new);
            before.difference(&after).try_for_each(|(table, key)| self.state.unmark(*table, key))?;
            after.difference(&before).try_for_each(|(table, key)| self.state.mark(*table, key))?;
        }
        self.state.put(Table::Discounts, &key, new)
    }

    pub(in crate::entry) fn fill_discount(&mut self, key: &[u8], discount: &Discount) -> Result<usize, StoreError> {
        let organiser = UserId(id_in(Table::Discounts, key, 0)?);
        let keys = filled_rows(organiser, DiscountId(id_in(Table::Discounts, key, ID_BYTES)?), discount);
        keys.iter().try_for_each(|(table, key)| self.state.mark(*table, key))?;
        Ok(keys.len())
    }

    /// Adds a category's new name to its production's discounts that have the old one, which other dates may keep. A
    /// discount for all shows stays as it is, because other productions may use the new name.
    pub fn rename_in_discounts(&mut self, show: ShowId, old: &str, new: &str) -> Result<(), StoreError> {
        if old == new || !self.has(Feature::Discounts) {
            return Ok(());
        }
        let show = self.show_required(show)?;
        let Some((organiser, production)) = show.organiser.zip(show.production()) else { return Ok(()) };
        let (table, prefix) = match self.state.is_filled() {
            true => (Table::DiscountsByCategory, category_prefix(organiser, production, old)),
            false => (Table::DiscountsByProduction, keys::discounts_of(organiser, Some(production)).to_vec()),
        };
        for id in self.state.ids_under(table, &prefix, DISCOUNTS_PER_ORGANISER_MAX)? {
            let discount: Discount = self.state.row_required(Table::Discounts, &keys::pair(organiser.0, id))?;
            if discount.names(old) && !discount.names(new) && discount.categories.len() < CATEGORIES_PER_SHOW_MAX {
                let mut renamed = discount.clone();
                renamed.categories.push(new.into());
                self.put_discount((organiser, DiscountId(id)), Some(&discount), &renamed)?;
            }
        }
        Ok(())
    }
}

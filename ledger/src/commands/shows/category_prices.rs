//! The tax rate of a category and the rules of its prices, for `put_category.rs`. Since version 7 of the cluster.
//!
//! - A price is recognised by its previous name, or else by its name. It then keeps its id and its count of tickets.
//! - Since version 12, one change cannot remove a price with tickets and add one with a limit, which would be sold again.
//! - A period ends after it begins. A limit cannot be set below the tickets that are locked or sold at its price.
//!
//! Story: "prices have periods limits and codes".

use crate::command::{PriceTerms, PricedCategory};
use crate::entities::{Category, CategoryPrice, PriceId, TaxRate};
use crate::identity::normalised;
use crate::limits::{CAPACITY_MAX, PRICE_CODE_CHARS_MAX, SET_SIZES, TIME_MS_MAX};
use crate::outcome::{Field, PriceRefusal, Refusal};
use crate::unicode;
use crate::validate::is_name;

/// Completes a category whose names and amounts are checked. `old` is the category that it replaces. Without `priced`,
/// the old tax rate, days and rules stay, so a command that knows no codes never reveals a price.
pub(super) fn with_rules(
    mut new: Category,
    old: Option<&Category>,
    priced: Option<&PricedCategory>,
) -> Result<Category, Refusal> {
    if priced.is_some_and(|priced| priced.terms.len() != new.prices.len()) {
        return Err(Refusal::Invalid { field: Field::Prices });
    }
    let terms = priced.map_or(&[][..], |priced| &priced.terms[..]);
    let before = predecessors(&new.prices, terms, old.map_or(&[][..], |old| &old.prices[..]));
    new.prices_minted = old.map_or(0, |old| old.prices_minted);
    (new.tax_rate, new.code_only) = match (priced, old) {
        (Some(priced), _) => (priced.tax_rate, priced.code_only),
        (None, Some(old)) => (old.tax_rate, old.code_only),
        (None, None) => (TaxRate::ZERO, false),
    };
    new.days = priced.map_or(old.and_then(|old| old.days), |priced| priced.days);
    new.slot = priced.map_or(old.and_then(|old| old.slot), |priced| priced.slot);
    let add_on = priced.map(|priced| priced.add_on).or(old.map(|old| old.add_on));
    new.add_on = add_on.filter(|_| new.is_add_on()).unwrap_or_default();
    if new.add_on.per_buyer_max.is_some_and(|max| !(1..=CAPACITY_MAX).contains(&max)) {
        return Err(Refusal::Invalid { field: Field::TicketsPerBuyer });
    }
    check_tax_rate(new.tax_rate)?;
    for (at, (price, before)) in new.prices.iter_mut().zip(before).enumerate() {
        if let Some(before) = before {
            (price.id, price.taken, price.rules) = (before.id, before.taken, before.rules.clone());
        } else {
            price.id = PriceId(new.prices_minted);
            new.prices_minted = new.prices_minted.wrapping_add(1);
        }
        if let Some(terms) = terms.get(at) {
            price.rules = terms.rules.clone();
            price.rules.code = terms.rules.code.as_deref().map(|code| unicode::trim(code).into());
            price.rules.tagged.follows_start = terms.rules.until_ms.and(terms.rules.tagged.follows_start);
            price.rules.tagged.from_follows_start = terms.rules.from_ms.and(terms.rules.tagged.from_follows_start);
            check_rules(at as u32, price).map_err(Refusal::Price)?;
        }
    }
    Ok(new)
}

/// Checks that no new price with a limit may be a removed one under another name.
pub(super) fn check_not_renamed(old: &Category, new: &Category) -> Result<(), PriceRefusal> {
    let is_removed = |price: &&CategoryPrice| price.taken > 0 && new.price_with_id(price.id).is_none();
    let is_added = |price: &CategoryPrice| price.rules.limit.is_some() && old.price_with_id(price.id).is_none();
    match (old.prices.iter().find(is_removed), new.prices.iter().position(is_added)) {
        (Some(removed), Some(at)) => Err(PriceRefusal::MayBeRenamed { at: at as u32, taken: removed.taken }),
        _ => Ok(()),
    }
}

/// Returns the old price that each new one continues. No old price is continued twice.
fn predecessors<'a>(
    new: &[CategoryPrice],
    terms: &[PriceTerms],
    old: &'a [CategoryPrice],
) -> Vec<Option<&'a CategoryPrice>> {
    let mut unclaimed: Vec<&CategoryPrice> = old.iter().collect();
    let mut claim = |name: &str| {
        let name = normalised(name);
        let at = unclaimed.iter().position(|price| normalised(&price.name) == name)?;
        Some(unclaimed.remove(at))
    };
    let renamed: Vec<_> = (0..new.len()).map(|at| claim(terms.get(at)?.previous_name.as_deref()?)).collect();
    renamed.into_iter().zip(new).map(|(renamed, price)| renamed.or_else(|| claim(&price.name))).collect()
}

pub(crate) fn check_rules(at: u32, price: &CategoryPrice) -> Result<(), PriceRefusal> {
    let rules = &price.rules;
    let is_reversed = rules.from_ms.zip(rules.until_ms).is_some_and(|(from_ms, until_ms)| until_ms <= from_ms);
    if is_reversed || rules.from_ms.max(rules.until_ms) > Some(TIME_MS_MAX) {
        return Err(PriceRefusal::InvalidPeriod { at });
    }
    if rules.code.as_deref().is_some_and(|code| !is_name(code, PRICE_CODE_CHARS_MAX)) {
        return Err(PriceRefusal::InvalidCode { at });
    }
    if rules.tagged.set_of.is_some_and(|of| !SET_SIZES.contains(&of)) {
        return Err(PriceRefusal::InvalidSet { at });
    }
    if rules.limit.is_some_and(|limit| limit < price.taken) {
        return Err(PriceRefusal::LimitTooLow { at, taken: price.taken });
    }
    Ok(())
}

pub(super) fn check_tax_rate(rate: TaxRate) -> Result<(), Refusal> {
    if rate > TaxRate::MAX { Err(Refusal::Price(PriceRefusal::InvalidTaxRate)) } else { Ok(()) }
}

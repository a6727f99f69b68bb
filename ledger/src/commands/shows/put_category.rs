//! `PutCategory`, `PutPricedCategory` and `PutTaggedCategory`: create or change a category of a show. By its organiser.
//! Since version 6 of the cluster. `category_prices.rs` has what version 7 adds, `days.rs` version 11, and `slots.rs`
//! version 12.
//!
//! - A ticket takes its category's price when it is locked, so a new price is one write and changes no live lock.
//! - A category stays seated or standing. A capacity cannot be set below the locked and sold tickets.
//! - Names are unique in a show. Creating the same category again returns the first, so an import may be repeated.
//!
//! Story: "standing tickets are counted".

use super::category_prices::{check_not_renamed, with_rules};
use super::create_show::own_show;
use super::{days, slots};
use crate::command::{NewCategory, PricedCategory};
use crate::entities::{Category, CategoryKind, CategoryPrice, PriceId, PriceRules, Stock, TaxRate};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{CategoryId, ShowId};
use crate::identity::normalised;
use crate::limits::{
    CAPACITY_MAX, CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX, NAMED_PRICES_MAX, PRICE_NAME_CHARS_MAX,
};
use crate::money::{Currency, Decimal, PRICE_MINOR_MAX};
use crate::outcome::{Bound, Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::is_name;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    show_id: ShowId,
    id: Option<CategoryId>,
    new: &NewCategory,
    priced: Option<&PricedCategory>,
) -> Decided {
    let put = check(entry, caller, show_id, id, new, priced)?;
    write(entry, put)
}

/// A change of a category that has passed all checks.
pub(crate) enum CategoryPut {
    Same {
        id: CategoryId,
        version: u64,
    },
    Create(Category),
    /// The category still has its old version.
    Change(CategoryId, Category),
}

/// Makes all checks, and writes nothing.
pub(crate) fn check<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    show_id: ShowId,
    id: Option<CategoryId>,
    new: &NewCategory,
    priced: Option<&PricedCategory>,
) -> Result<CategoryPut, Stop> {
    let show = own_show(entry, caller, show_id)?;
    entry.check_not_cancelled(Some(show_id))?;
    if id.is_some_and(|id| !show.categories.contains(&id)) {
        return Err(Refusal::CategoryNotFound.into());
    }
    let new = checked(show_id, show.currency, new)?;
    let namesake = entry.category_named(&show, &new.name)?.filter(|other| Some(*other) != id);
    let Some(category) = id.or(namesake) else {
        entry.check_show_may_sell(&show)?;
        if show.categories.len() >= CATEGORIES_PER_SHOW_MAX {
            return Err(Refusal::TooMany { what: Bound::Categories, max: CATEGORIES_PER_SHOW_MAX as u32 }.into());
        }
        let mut new = with_rules(new, None, priced)?;
        new.stock.free = new.own_free();
        slots::check_category(&show, &new)?;
        days::check_category(entry, &show, None, &new)?;
        return Ok(CategoryPut::Create(new));
    };
    let old = entry.category_required(category)?;
    let new = with_rules(new, Some(old), priced)?;
    let is_same = (&old.name, old.price_minor, &old.prices, old.by_name_only, old.capacity())
        == (&new.name, new.price_minor, &new.prices, new.by_name_only, new.capacity())
        && (old.tax_rate, old.code_only, old.days, old.add_on) == (new.tax_rate, new.code_only, new.days, new.add_on)
        && old.slot == new.slot;
    match namesake {
        _ if is_same => Ok(CategoryPut::Same { id: category, version: old.version }),
        Some(category) => Err(Refusal::CategoryExists { category }.into()),
        None => {
            let old = old.clone();
            if new.capacity() > old.capacity() {
                entry.check_show_may_sell(&show)?;
            }
            slots::check_category(&show, &new)?;
            days::check_category(entry, &show, Some(category), &new)?;
            if entry.has(Feature::RenamedPrices) {
                check_not_renamed(&old, &new).map_err(Refusal::Price)?;
            }
            Ok(CategoryPut::Change(category, changed(&old, new, entry.now_ms())?))
        }
    }
}

pub(crate) fn write<S: Write>(entry: &mut Entry<S>, put: CategoryPut) -> Decided {
    let changed = match &put {
        CategoryPut::Same { .. } => None,
        CategoryPut::Create(row) | CategoryPut::Change(_, row) => Some((row.show, row.slot)),
    };
    let (category, version) = write_row(entry, put)?;
    changed.map_or(Ok(()), |(show, slot)| entry.follow_slot(show, category, slot))?;
    Ok(Reply::Category { category, version })
}

/// Writes a category, and returns its id and its version. The caller gives its show the slot.
pub(super) fn write_row<S: Write>(entry: &mut Entry<S>, put: CategoryPut) -> Result<(CategoryId, u64), Stop> {
    let (category, row) = match put {
        CategoryPut::Same { id, version } => return Ok((id, version)),
        CategoryPut::Create(row) => (CategoryId(entry.mint()), row),
        CategoryPut::Change(id, row) => {
            let old_name = entry.category_required(id)?.name.clone();
            entry.rename_in_questions(row.show, &old_name, &row.name)?;
            entry.rename_in_discounts(row.show, &old_name, &row.name)?;
            (id, Category { version: entry.next_version(id.0, row.version), ..row })
        }
    };
    let version = row.version;
    entry.put_category(category, row)?;
    Ok((category, version))
}

/// Returns a category with the new values, and the old version and counters.
fn changed(old: &Category, new: Category, now_ms: u64) -> Result<Category, Stop> {
    let admits = |category: &Category| (category.days, category.slot.map(|slot| (slot.after, slot.minutes)));
    let admits_alike = admits(&new) == admits(old);
    if !admits_alike {
        check_unused(old)?;
    }
    let (mut kind, mut stock) = (old.kind.clone(), old.stock);
    match (&mut kind, new.capacity()) {
        (CategoryKind::Seated { .. }, None) => {}
        (CategoryKind::Standing { capacity, .. }, Some(wanted)) => {
            let taken = stock.locked + stock.sold;
            stock.free = wanted.checked_sub(taken).ok_or(Refusal::CapacityTooLow { taken })?;
            if new.is_closed() {
                stock.free = 0;
            }
            *capacity = wanted;
        }
        _ => return Err(Refusal::Invalid { field: Field::Capacity }.into()),
    }
    Ok(Category {
        version: old.version,
        kind,
        stock,
        waiting: old.waiting,
        awaiting_transfer: old.awaiting_transfer,
        told_of_resale: old.told_of_resale.clone(),
        days_changed_ms: if admits_alike { old.days_changed_ms } else { Some(now_ms) },
        ..new
    })
}

/// Checks that no ticket of a category is locked or sold, and that no party waits for one.
pub(super) fn check_unused(Category { stock, waiting, .. }: &Category) -> Result<(), Refusal> {
    if stock.locked + stock.sold > 0 || waiting.iter().any(|parties| *parties > 0) {
        return Err(Refusal::CategoryInUse { locked: stock.locked, sold: stock.sold });
    }
    Ok(())
}

/// Returns the category as it would be created, without a tax rate and without rules.
fn checked(show: ShowId, currency: Currency, new: &NewCategory) -> Result<Category, Refusal> {
    let invalid = |field| Refusal::Invalid { field };
    let minor = |price: Decimal| price.to_minor(currency).ok().filter(|minor| *minor <= PRICE_MINOR_MAX);
    if !is_name(&new.name, CATEGORY_NAME_CHARS_MAX) {
        return Err(invalid(Field::Name));
    }
    let price_minor = minor(new.price).ok_or(invalid(Field::Price))?;
    let mut prices: Vec<CategoryPrice> = Vec::new();
    for (name, price) in &new.prices {
        let fits = prices.len() < NAMED_PRICES_MAX
            && is_name(name, PRICE_NAME_CHARS_MAX)
            && prices.iter().all(|other| normalised(&other.name) != normalised(name));
        let price_minor = minor(*price).filter(|_| fits).ok_or(invalid(Field::Prices))?;
        prices.push(CategoryPrice {
            name: name.clone(),
            price_minor,
            id: PriceId(0),
            rules: PriceRules::default(),
            taken: 0,
        });
    }
    let kind = match new.capacity {
        Some(capacity) if capacity > CAPACITY_MAX => return Err(invalid(Field::Capacity)),
        Some(capacity) => CategoryKind::Standing { capacity, minted: 0 },
        None => CategoryKind::Seated { runs: Box::default(), best_rank: u32::MAX },
    };
    let stock = Stock { free: new.capacity.unwrap_or(0), ..Stock::default() };
    let (name, by_name_only) = (new.name.clone(), new.by_name_only);
    Ok(Category {
        version: 0,
        show,
        name,
        price_minor,
        prices,
        by_name_only,
        kind,
        stock,
        waiting: Default::default(),
        tax_rate: TaxRate::ZERO,
        code_only: false,
        prices_minted: 0,
        told_of_resale: Default::default(),
        days: None,
        days_changed_ms: None,
        awaiting_transfer: 0,
        share: None,
        add_on: Default::default(),
        slot: None,
    })
}

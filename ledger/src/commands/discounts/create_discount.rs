//! `CreateDiscount`: creates a discount with its codes, all or none. By the organiser or a manager. Since version 10 of
//! the cluster.
//!
//! - It takes a percentage or an amount off each ticket, in all of the organiser's shows or in one production.
//! - A code belongs to one of the organiser's discounts. Letter case, accents and surrounding spaces are ignored.
//! - A code that no ticket has moves here from a discount that has ended, so that a mistake can be corrected.
//! - The bounds on an organiser's codes and discounts count those that have ended, because their rows stay.
//!
//! Story: "a discount has codes".

use std::collections::BTreeSet;

use crate::entities::{CodeId, Discount, DiscountCode, Permission, Reduction};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{DiscountId, UserId};
use crate::limits::{
    CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX, CODES_PER_APPROVED_ORGANISER_MAX, CODES_PER_DISCOUNT_MAX,
    CODES_PER_ORGANISER_MAX, DISCOUNT_NAME_CHARS_MAX, DISCOUNTS_PER_ORGANISER_MAX, PRICE_CODE_CHARS_MAX, TIME_MS_MAX,
};
use crate::money::PRICE_MINOR_MAX;
use crate::outcome::{Bound, DiscountRefusal, Field, Refusal, Reply};
use crate::query::KnownCode;
use crate::secret::Secret;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::is_name;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, discount: &Discount, codes: &[Secret]) -> Decided {
    caller.seller()?;
    let organiser = entry.workplace(caller, Permission::Shows)?;
    entry.check_account(organiser)?;
    check_discount(discount)?;
    check_codes(codes)?;
    if let Some(production) = discount.production {
        entry.check_production(production, Some(organiser))?;
    }
    let mut seen = BTreeSet::new();
    let mut moved = Vec::new();
    for (at, code) in (0..).zip(codes) {
        let key = keys::code_of_organiser(organiser, code);
        let earlier: Option<CodeId> = entry.state.row(Table::DiscountsByCode, &key)?;
        let is_free = earlier.map_or(Ok(true), |id| can_move(entry, organiser, id))?;
        if !is_free || !seen.insert(key) {
            return Err(Refusal::from(DiscountRefusal::CodeExists { at }).into());
        }
        moved.extend(earlier);
    }
    let earlier: u32 = entry.state.row(Table::DiscountCodeCounts, organiser.as_bytes())?.unwrap_or(0);
    let count = earlier + codes.len() as u32;
    let is_approved = entry.has(Feature::ApprovedCodes) && entry.state.is_approved(organiser)?;
    let max = if is_approved { CODES_PER_APPROVED_ORGANISER_MAX } else { CODES_PER_ORGANISER_MAX } as u32;
    if count > max {
        return Err(Refusal::TooMany { what: Bound::DiscountCodes, max }.into());
    }
    // Each discount has a code. So discounts are counted only once the codes are more than their bound.
    if count as usize > DISCOUNTS_PER_ORGANISER_MAX {
        let discounts = count_discounts(entry, organiser)?;
        if discounts as usize >= DISCOUNTS_PER_ORGANISER_MAX {
            return Err(Refusal::TooMany { what: Bound::Discounts, max: DISCOUNTS_PER_ORGANISER_MAX as u32 }.into());
        }
        entry.state.put(Table::DiscountCodeCounts, &keys::discount_count(organiser), &(discounts + 1))?;
    }

    let id = DiscountId(entry.mint());
    for earlier in moved {
        // The row stays, because the late payment of an expired order still counts against it.
        let row = DiscountCode { code: Secret::default(), taken: 0 };
        entry.state.put(Table::DiscountCodes, &keys::discount_code(earlier), &row)?;
    }
    entry.state.insert(Table::Discounts, &keys::pair(organiser.0, id.0), discount)?;
    entry.state.mark(Table::DiscountsByProduction, &keys::discount_by_production(organiser, id, discount))?;
    entry.state.put(Table::DiscountCodeCounts, organiser.as_bytes(), &count)?;
    for (number, code) in (0..).zip(codes) {
        let code_id = CodeId { discount: id, number };
        let row = DiscountCode { code: code.trim().into(), taken: 0 };
        entry.state.insert(Table::DiscountCodes, &keys::discount_code(code_id), &row)?;
        entry.state.put(Table::DiscountsByCode, &keys::code_of_organiser(organiser, code), &code_id)?;
    }
    Ok(Reply::Discount { organiser, discount: id })
}

/// Returns the number of an organiser's discounts. It reads them only until the count has a row.
fn count_discounts<S: Write>(entry: &Entry<S>, organiser: UserId) -> Result<u32, StoreError> {
    if let Some(count) = entry.state.row(Table::DiscountCodeCounts, &keys::discount_count(organiser))? {
        return Ok(count);
    }
    Ok(entry.state.ids_under(Table::Discounts, organiser.as_bytes(), DISCOUNTS_PER_ORGANISER_MAX)?.len() as u32)
}

fn can_move<S: Write>(entry: &Entry<S>, organiser: UserId, id: CodeId) -> Result<bool, StoreError> {
    let KnownCode { discount, taken, .. } = entry.state.code_required(organiser, id)?;
    Ok(taken == 0 && discount.until_ms.is_some_and(|until_ms| until_ms <= entry.now_ms()))
}

pub(super) fn check_discount(discount: &Discount) -> Result<(), Refusal> {
    if !is_name(&discount.name, DISCOUNT_NAME_CHARS_MAX) {
        return Err(Refusal::Invalid { field: Field::Name });
    }
    match discount.reduction {
        Reduction::Percent { thousandths: 1..=Reduction::WHOLE }
        | Reduction::Amount { minor: 1..=PRICE_MINOR_MAX, .. } => {}
        Reduction::Percent { .. } => return Err(DiscountRefusal::InvalidPercent.into()),
        Reduction::Amount { .. } => return Err(Refusal::Invalid { field: Field::Amount }),
    }
    if discount.until_ms > Some(TIME_MS_MAX) {
        return Err(DiscountRefusal::InvalidUntil.into());
    }
    let names = &discount.categories;
    if names.len() > CATEGORIES_PER_SHOW_MAX || !names.iter().all(|name| is_name(name, CATEGORY_NAME_CHARS_MAX)) {
        return Err(Refusal::Invalid { field: Field::Categories });
    }
    Ok(())
}

fn check_codes(codes: &[Secret]) -> Result<(), Refusal> {
    if !(1..=CODES_PER_DISCOUNT_MAX).contains(&codes.len()) {
        return Err(DiscountRefusal::InvalidCodes.into());
    }
    match codes.iter().position(|code| !is_name(code.trim(), PRICE_CODE_CHARS_MAX)) {
        Some(at) => Err(DiscountRefusal::InvalidCode { at: at as u32 }.into()),
        None => Ok(()),
    }
}

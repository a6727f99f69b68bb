//! `CreateDiscount`: creates a discount with its codes, all or none. By the organiser or a manager. Since version 10 of
//! the cluster.
//!
//! - It takes a percentage or an amount off each ticket, in all of the organiser's shows or in one production.
//! - `codes.rs` has the rules of its codes.
//!
//! Story: "a discount has codes".

use super::codes::{NewCodes, check_codes};
use crate::entities::{Discount, Permission, Reduction};
use crate::entry::{Caller, Decided, Entry};
use crate::id::DiscountId;
use crate::limits::{CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX, DISCOUNT_NAME_CHARS_MAX, TIME_MS_MAX};
use crate::money::PRICE_MINOR_MAX;
use crate::outcome::{DiscountRefusal, Field, Refusal, Reply};
use crate::secret::Secret;
use crate::storage::store::Write;
use crate::validate::is_name;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, discount: &Discount, codes: &[Secret]) -> Decided {
    caller.seller()?;
    let organiser = entry.workplace(caller, Permission::Shows)?;
    entry.check_account(organiser)?;
    check_discount(discount)?;
    check_codes(codes)?;
    if let Some(production) = discount.production {
        entry.check_production(production, Some(organiser))?;
    }
    let codes = NewCodes::check(entry, organiser, None, codes)?;

    let id = DiscountId(entry.mint());
    entry.put_discount((organiser, id), None, discount)?;
    codes.write(entry, organiser, id)?;
    Ok(Reply::Discount { organiser, discount: id })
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

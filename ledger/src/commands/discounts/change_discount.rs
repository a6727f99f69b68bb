//! `ChangeDiscount`: changes the limit or the end of a discount. By the organiser or a manager. Since version 10 of the
//! cluster. Since version 11, it also changes the other terms, and adds or ends codes by the rules of `codes.rs`.
//!
//! - The result must pass the checks of a new discount, but it may keep a production that was deleted.
//! - Tickets that are locked or sold keep their price, and the name of their discount.
//! - An end that has passed stops its codes.
//! - The limit cannot be set below the tickets that are locked or sold with one of the codes.
//!
//! Stories: "a discount has codes", "a discount is corrected".

use super::codes::{NewCodes, check_codes, end_codes};
use super::create_discount::check_discount;
use crate::command::{CodeChange, DiscountChange, DiscountFields};
use crate::entities::{Discount, Permission};
use crate::entry::{Caller, Decided, Entry};
use crate::id::DiscountId;
use crate::outcome::{DiscountRefusal, Refusal, Reply};
use crate::query;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: DiscountId,
    change: DiscountChange,
    tagged: &DiscountFields,
) -> Decided {
    let organiser = entry.workplace(caller, Permission::Shows)?;
    let old = query::discount(entry.state, organiser, id)?.ok_or(Refusal::Discount(DiscountRefusal::NotFound))?;
    let new = Discount {
        limit: change.limit.unwrap_or(old.limit),
        until_ms: change.until_ms.unwrap_or(old.until_ms),
        name: tagged.name.as_ref().unwrap_or(&old.name).clone(),
        reduction: tagged.reduction.unwrap_or(old.reduction),
        production: tagged.production.unwrap_or(old.production),
        categories: tagged.categories.as_ref().unwrap_or(&old.categories).clone(),
        tagged: old.tagged.clone(),
    };
    check_discount(&new)?;
    if let Some(production) = new.production.filter(|_| new.production != old.production) {
        entry.check_production(production, Some(organiser))?;
    }
    if let Some(limit) = change.limit.flatten() {
        let taken = query::discount_codes(entry.state, id)?.iter().map(|code| code.taken).max().unwrap_or(0);
        if limit < taken {
            return Err(Refusal::from(DiscountRefusal::LimitTooLow { taken }).into());
        }
    }
    match &tagged.codes {
        Some(CodeChange::Add(codes)) => {
            caller.seller()?;
            check_codes(codes)?;
            NewCodes::check(entry, organiser, Some(id), codes)?.write(entry, organiser, id)?;
        }
        Some(CodeChange::End(codes)) => {
            check_codes(codes)?;
            end_codes(entry, organiser, id, codes)?;
        }
        None => {}
    }
    entry.put_discount((organiser, id), Some(&old), &new)?;
    Ok(Reply::Discount { organiser, discount: id })
}

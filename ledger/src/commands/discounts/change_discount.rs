//! `ChangeDiscount`: changes the limit or the end of a discount. By the organiser or a manager. Since version 10 of the
//! cluster.
//!
//! An end that has passed stops its codes. Locked orders keep their prices. The limit cannot be set below the tickets
//! that are locked or sold with one of the codes.
//!
//! Story: "a discount has codes".

use super::create_discount::check_discount;
use crate::command::DiscountChange;
use crate::entities::{Discount, Permission};
use crate::entry::{Caller, Decided, Entry};
use crate::id::DiscountId;
use crate::outcome::{DiscountRefusal, Refusal, Reply};
use crate::query;
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: DiscountId, change: DiscountChange) -> Decided {
    let organiser = entry.workplace(caller, Permission::Shows)?;
    let old = query::discount(entry.state, organiser, id)?.ok_or(Refusal::Discount(DiscountRefusal::NotFound))?;
    let new = Discount {
        limit: change.limit.unwrap_or(old.limit),
        until_ms: change.until_ms.unwrap_or(old.until_ms),
        ..old.clone()
    };
    check_discount(&new)?;
    if let Some(limit) = change.limit.flatten() {
        let taken = query::discount_codes(entry.state, id)?.iter().map(|code| code.taken).max().unwrap_or(0);
        if limit < taken {
            return Err(Refusal::from(DiscountRefusal::LimitTooLow { taken }).into());
        }
    }
    entry.state.unmark(Table::DiscountsByProduction, &keys::discount_by_production(organiser, id, &old))?;
    entry.state.mark(Table::DiscountsByProduction, &keys::discount_by_production(organiser, id, &new))?;
    entry.state.put(Table::Discounts, &keys::pair(organiser.0, id.0), &new)?;
    Ok(Reply::Discount { organiser, discount: id })
}

//! `SetPaymentMethods`: changes the ways in which buyers can pay. By an operator. Since version 9 of the cluster.
//!
//! Cards always stay, because they alone work for every currency and date.
//!
//! Story: "an order is offered the methods of the shop".

use crate::entities::PaymentMethod;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::{Field, Refusal, Reply};
use crate::query;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::has_duplicates;

/// An argument that is `None` keeps its value.
pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    methods: Option<&[PaymentMethod]>,
    days_ahead_max: Option<Option<u32>>,
) -> Decided {
    caller.operator()?;
    let before = query::payment_methods(entry.state)?;
    let mut after = before.clone();
    after.days_ahead_max = days_ahead_max.unwrap_or(before.days_ahead_max);
    if let Some(methods) = methods {
        if !methods.contains(&PaymentMethod::Card) || has_duplicates(methods) {
            return Err(Refusal::Invalid { field: Field::PaymentMethods }.into());
        }
        after.methods = methods.to_vec();
    }
    if after == before {
        return unchanged();
    }
    entry.state.put(Table::PaymentMethods, &[], &after)?;
    Ok(Reply::Done)
}

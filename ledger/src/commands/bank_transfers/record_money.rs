//! `RecordBankMoney`: records money that has arrived for an ended bank transfer, and so buys nothing. By staff who may
//! issue. Since version 11 of the cluster.
//!
//! - The buyer is notified, and the order is among the show's repayments until `RecordRepaid`.
//! - The amount replaces the one that is due. So a repeated command changes nothing, and 0 corrects a mistake.
//! - The money is no sale, so it is in no booking and no till.
//! - Since version 12, staff confirm an amount above three times the order's total, which is probably mistyped.
//!
//! Story: "late money buys free seats or goes back".

use crate::command::BankMoneyFields;
use crate::entities::{BankTransfer, OrderStatus, Permission};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, ShowId};
use crate::money::Decimal;
use crate::outcome::{BankRefusal, Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

/// The largest amount that needs no confirmation, as a multiple of the order's total.
const USUAL_TOTALS_MAX: u64 = 3;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (show, id): (ShowId, OrderId),
    amount: Decimal,
    tagged: &BankMoneyFields,
) -> Decided {
    entry.permitted_show(caller, show, Permission::Issue)?;
    let buyer = entry.order(id)?.filter(|order| order.shows.contains(&show)).ok_or(Refusal::OrderNotFound)?.user;
    entry.reclaim_user(buyer)?;
    let mut order = entry.order_required(id)?;
    let before = order.bank_transfer().ok_or(Refusal::OrderNotFound)?;
    match order.status {
        OrderStatus::Cancelled(_) | OrderStatus::Refunded => {}
        OrderStatus::Complete => return Err(Refusal::OrderComplete { order: id }.into()),
        OrderStatus::Created | OrderStatus::AwaitingPayment => return Err(BankRefusal::Awaited.into()),
    }
    let due_minor = amount.to_minor(order.currency).map_err(|_| Refusal::Invalid { field: Field::Amount })?;
    entry.check_expected_amount(before.due_minor.saturating_add(before.repaid_minor), order.currency)?;
    if due_minor == before.due_minor {
        return unchanged();
    }
    let is_large = due_minor > order.total_minor().saturating_mul(USUAL_TOTALS_MAX);
    if is_large && tagged.large.is_none() && entry.has(Feature::CheckedBankMoney) {
        return Err(BankRefusal::LargeAmount.into());
    }
    entry.update_bank_money(id, &mut order, BankTransfer { due_minor, ..before })?;
    Ok(Reply::Order { order: id, version: order.version })
}

//! `RecordBankMoney`: records money that has arrived for an ended bank transfer, and so buys nothing. By staff who may
//! issue. Since version 11 of the cluster.
//!
//! - The buyer is notified, and the order is among the show's repayments until `RecordRepaid`.
//! - The amount replaces the one that is due. So a repeated command changes nothing, and 0 corrects a mistake.
//! - The money is no sale, so it is in no booking and no till.
//!
//! Story: "late money buys free seats or goes back".

use crate::entities::{BankTransfer, OrderStatus, Permission};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, ShowId};
use crate::money::Decimal;
use crate::outcome::{BankRefusal, Field, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (show, id): (ShowId, OrderId),
    amount: Decimal,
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
    if due_minor == before.due_minor {
        return unchanged();
    }
    entry.update_bank_money(id, &mut order, BankTransfer { due_minor, ..before })?;
    Ok(Reply::Order { order: id, version: order.version })
}

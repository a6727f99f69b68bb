//! `CorrectReceipts`: adds the present customer to a seller's receipts and credit notes of an order. By their staff who
//! may find orders. Since version 11 of the cluster.
//!
//! - The correction has the present answers for the receipt, or else the name of an order on invoice. It replaces an
//!   earlier correction.
//! - Numbers, amounts, bookings and the customer as issued stay. It raises no version and emits no event.
//! - An erasure removes it.
//!
//! Story: "staff correct a receipt".

use crate::entities::{BookingKind, Permission};
use crate::entry::{Caller, Decided, Entry, settle, unchanged};
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId) -> Decided {
    caller.user()?;
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    let mut own = Vec::new();
    for sale in entry.state.bookings_of(id)?.into_iter().filter(|booking| booking.kind == BookingKind::Sale) {
        if settle(entry.permit(caller, sale.seller, Permission::FindOrders))?.is_ok() {
            own.push(sale);
        }
    }
    if own.is_empty() {
        return Err(Refusal::NotOwner.into());
    }
    let mut corrections = Vec::new();
    for sale in own.iter().filter(|sale| sale.receipt.is_some()) {
        let lines = entry.present_customer(id, &order, sale)?;
        corrections.extend((!lines.is_empty()).then_some((sale, lines)));
    }
    if corrections.is_empty() || entry.user_required(order.user)?.erased {
        return Err(Refusal::NothingToCorrect.into());
    }
    let mut has_changed = false;
    for (sale, lines) in corrections {
        has_changed |= entry.correct_customer(id, &order, sale, lines)?;
    }
    if has_changed { Ok(Reply::Done) } else { unchanged() }
}

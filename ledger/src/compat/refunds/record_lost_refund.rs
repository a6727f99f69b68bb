//! `RecordLostRefund`: records a refund that the provider has, and that a restore has lost. Since version 6 of the
//! cluster.
//!
//! The refund is owed again under its old id, so the payments service finds it at the provider and pays nothing. If the
//! same refund was owed again since the restore, that one ends without money. A repeated command changes nothing.
//!
//! Since version 7, the ledger also follows its reason: see `entry/refunds/recovered.rs`.
//!
//! Stories: "a restored ledger refunds nothing twice", "a recovered cancellation suspends the sale", "a recovered
//! resale retires its ticket".

use crate::entities::RefundReason;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{PaymentId, RefundId};
use crate::money::PRICE_MINOR_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    payment: PaymentId,
    (id, reason): (RefundId, RefundReason),
    amounts: &[Option<u64>],
) -> Decided {
    caller.payments()?;
    let row = entry.payment(payment)?.ok_or(Refusal::PaymentNotFound)?;
    if !row.is_captured() || row.journal().is_some() {
        return Err(Refusal::PaymentConflict.into());
    }
    let mut refunding = entry.open_refunds(row.order, entry.order_required(row.order)?)?;
    if refunding.book.get(id).is_some() {
        return unchanged();
    }
    if refunding.is_refunded_whole() {
        return Err(Refusal::PaymentConflict.into());
    }
    if !entry.is_lost_id(id)? {
        return Err(Refusal::Invalid { field: Field::Lineage }.into());
    }
    let lines = &refunding.order.lines;
    let named: Vec<_> =
        lines.iter().zip(amounts).filter_map(|(line, amount)| Some((line.ticket, (*amount)?))).collect();
    if amounts.len() != lines.len() || named.is_empty() || named.iter().any(|(_, minor)| *minor > PRICE_MINOR_MAX) {
        return Err(Refusal::Invalid { field: Field::Amount }.into());
    }
    if refunding.has_records {
        entry.follow_recovered(&mut refunding, reason, named.iter().map(|(ticket, _)| *ticket))?;
    }
    refunding.book.add_recovered(id, reason, &named, refunding.has_records);
    entry.save_refunds(refunding)?;
    Ok(Reply::Payment { payment, order: row.order })
}

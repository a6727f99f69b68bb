//! `SettleLostCharge`: decides about a lost charge, or records its refund.
//!
//! An operator has it refunded, or keeps it. Only the payments service records that the money went back, which is final.
//!
//! Story: "a restored ledger is reconciled".

use crate::entities::{LostCharge, LostChargeStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    intent_id: &str,
    status: LostChargeStatus,
) -> Decided {
    match status {
        LostChargeStatus::Refunded => caller.payments()?,
        LostChargeStatus::Open | LostChargeStatus::Refunding | LostChargeStatus::Kept => caller.operator()?,
    }
    let key = intent_id.as_bytes();
    let charge: LostCharge = entry.state.row(Table::LostCharges, key)?.ok_or(Refusal::PaymentNotFound)?;
    if charge.status == status {
        return unchanged();
    }
    if charge.status == LostChargeStatus::Refunded || status == LostChargeStatus::Open {
        return Err(Refusal::PaymentConflict.into());
    }
    match (charge.status.is_settled(), status.is_settled()) {
        (false, true) => entry.state.unmark(Table::LostChargesUnsettled, key)?,
        (true, false) => entry.state.mark(Table::LostChargesUnsettled, key)?,
        _ => {}
    }
    entry.state.put(Table::LostCharges, key, &LostCharge { status, ..charge })?;
    Ok(Reply::Done)
}

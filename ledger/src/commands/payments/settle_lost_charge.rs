//! `SettleLostCharge`: decides about a lost charge, or records its refund.
//!
//! An operator has it refunded, or keeps it. Only the payments service records that the money went back, which is final.
//!
//! Since version 7, a decision changes the charge's refunds, and the status follows from them. An operator can also
//! record that the money of an open charge was paid back in another way. Keeping an overpaid charge takes it off the
//! list.
//!
//! Stories: "a restored ledger is reconciled", "a lost charge has refunds like an order".

use crate::entities::{Dispute, LostCharge, LostChargeStatus, RefundChannel};
use crate::entry::refunds::outside_refunds::check_room;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::RefundId;
use crate::journal::Bookkeeper;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    intent_id: &str,
    status: LostChargeStatus,
) -> Decided {
    let has_records = Feature::RefundRecords.enabled(entry.state.meta.version);
    match status {
        LostChargeStatus::Refunded if has_records => caller.operator_or_payments()?,
        LostChargeStatus::Refunded => caller.payments()?,
        LostChargeStatus::Open | LostChargeStatus::Refunding | LostChargeStatus::Kept => caller.operator()?,
    }
    let key = intent_id.as_bytes();
    let charge: LostCharge = entry.state.row(Table::LostCharges, key)?.ok_or(Refusal::PaymentNotFound)?;
    if charge.status == status {
        return unchanged();
    }
    if charge.status == LostChargeStatus::Refunded || status == LostChargeStatus::Open || charge.is_in_transit() {
        return Err(Refusal::PaymentConflict.into());
    }
    if has_records {
        return decide(entry, caller, intent_id, charge, status);
    }
    match (charge.status.is_settled(), status.is_settled()) {
        (false, true) => entry.state.unmark(Table::LostChargesUnsettled, key)?,
        (true, false) => entry.state.mark(Table::LostChargesUnsettled, key)?,
        _ => {}
    }
    entry.state.put(Table::LostCharges, key, &LostCharge { status, ..charge })?;
    Ok(Reply::Done)
}

fn decide<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    intent_id: &str,
    mut charge: LostCharge,
    status: LostChargeStatus,
) -> Decided {
    let is_disputed = charge.dispute == Some(Dispute::Opened) && Feature::Journal.enabled(entry.state.meta.version);
    let mint = &mut || RefundId(entry.mint());
    let mut book = charge.book(mint);
    if let Some(journal) = charge.tagged.journal.as_mut().filter(|journal| journal.overpaid_open_minor() > 0) {
        if status != LostChargeStatus::Kept {
            return Err(Refusal::PaymentConflict.into());
        }
        journal.overpaid_settled_minor = journal.overpaid_minor();
        entry.save_lost_charge(intent_id, charge, book, false)?;
        return Ok(Reply::Done);
    }
    match (status, caller.payments()) {
        (LostChargeStatus::Refunded, Ok(())) if charge.journal().is_some() => {
            return Err(Refusal::PaymentConflict.into());
        }
        (LostChargeStatus::Refunded, Ok(())) => book.return_rest(mint, RefundChannel::Provider),
        // The provider may be paying it.
        (LostChargeStatus::Refunded, _) if charge.status == LostChargeStatus::Refunding => {
            return Err(Refusal::RefundNotFailed.into());
        }
        (LostChargeStatus::Refunded, _) if is_disputed => return Err(Refusal::DisputeOpen.into()),
        (LostChargeStatus::Refunded, _) => match &mut charge.tagged.journal {
            Some(journal) => {
                let account = book.account(charge.amount_minor);
                Bookkeeper::new(journal, &mut book, mint)
                    .pay_by_transfer(None, account.kept_minor + account.failed_minor);
            }
            None => book.return_rest(mint, RefundChannel::Manual),
        },
        (LostChargeStatus::Kept, _) => book.keep_rest(),
        (LostChargeStatus::Open | LostChargeStatus::Refunding, _) => book.request_rest(mint),
    }
    let is_kept = status == LostChargeStatus::Kept;
    // The provider would refund all that it holds, also what was paid in another way.
    let pays_twice = status == LostChargeStatus::Refunding && book.done_by(RefundChannel::Manual) > 0;
    if pays_twice || (is_kept && book.left_total() == 0) {
        return Err(Refusal::PaymentConflict.into());
    }
    check_room(&book)?;
    if entry.save_lost_charge(intent_id, charge, book, is_kept)? { Ok(Reply::Done) } else { unchanged() }
}

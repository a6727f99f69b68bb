//! `RecordLateMoney`: records that a void has found the money taken, and requests its refund. By the payments service.
//! Since version 10 of the cluster.
//!
//! The payment ends like any voided one, so an order that waits for it can be paid again at once. The money becomes a
//! lost charge, and goes back in that charge's book. It never touches the order's refunds, tickets, receipts or
//! balances, which may belong to a second payment.
//!
//! The payment gets the failure `arrived_late` only with the refund's result, because consumers of events take it for
//! that result. A repeated command changes nothing.
//!
//! Story: "late money has its own book".

use crate::entities::{LateMoney, LostCharge, LostChargeStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{PaymentId, RefundId};
use crate::outcome::{Refusal, Reply};
use crate::query;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if payment.tagged.late_money.is_some() {
        return unchanged();
    }
    let awaits_void = payment.next == Some(PaymentStep::Void);
    let intent_id = payment.intent_id.clone().filter(|_| awaits_void).ok_or(Refusal::PaymentConflict)?;
    let listed = query::lost_charge(entry.state, &intent_id)?.filter(|charge| !charge.is_in_transit());
    let mut charge = listed
        .unwrap_or_else(|| LostCharge::found(payment.order, payment.amount_minor, payment.currency, entry.now_ms()));
    charge.tagged.arrived_late = Some(());
    entry.void_payment(id, &mut payment, |payment| payment.tagged.late_money = Some(LateMoney::Refunding))?;

    let mint = &mut || RefundId(entry.mint());
    let mut book = charge.book(mint);
    // A restore may have listed the charge before, and what was decided then stands.
    let is_kept = charge.status == LostChargeStatus::Kept;
    if book.refunds.is_empty() && !is_kept {
        book.request_rest(mint);
    }
    entry.save_lost_charge(&intent_id, charge, book, is_kept)?;
    Ok(Reply::Done)
}

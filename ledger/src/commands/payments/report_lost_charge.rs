//! `ReportLostCharge`: records the refunds and the dispute of a lost charge. By the payments service. Since version 7
//! of the cluster.
//!
//! - The charge's status follows from its refunds. If one fails, the charge is open again, whatever was decided.
//! - A charge whose money has all gone back completes no order. It is listed only by this command, because its refunds
//!   can still fail.
//!
//! Story: "a lost charge has refunds like an order".

use crate::command::LostChargeReport;
use crate::commands::refunds::record_dispute::WON_AFTER_ALL;
use crate::entities::{Dispute, LostCharge, LostChargeStatus, PaymentStatus, RefundStatus};
use crate::entry::refunds::outside_refunds::{check_reported, check_room};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, RefundId};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    intent_id: &str,
    report: &LostChargeReport,
) -> Decided {
    caller.payments()?;
    check_provider_text(intent_id, Field::IntentId)?;
    check_reported(&report.refunds)?;
    report.rejected.iter().try_for_each(|(_, failure)| check_provider_text(failure, Field::Failure))?;
    let stored: Option<LostCharge> = entry.state.row(Table::LostCharges, intent_id.as_bytes())?;
    let mut charge = match (stored, report.found) {
        (Some(stored), _) => stored,
        (None, Some((order, ..))) if is_paid_by(entry, order, intent_id)? => return unchanged(),
        (None, Some((order, amount_minor, currency))) => {
            LostCharge::found(order, amount_minor, currency, entry.now_ms())
        }
        (None, None) => return Err(Refusal::PaymentNotFound.into()),
    };
    let mint = &mut || RefundId(entry.mint());
    let mut book = charge.book(mint);
    book.record_reported(mint, &report.refunds);
    if let Some((id, failure)) = &report.rejected {
        book.get_mut(*id).into_iter().filter(|it| it.status == RefundStatus::Requested).for_each(|it| it.fail(failure));
    }
    let was_lost = charge.dispute == Some(Dispute::Lost);
    // The message about the opening may arrive after the decision.
    if charge.dispute.is_none() || report.dispute.is_some_and(|status| status != Dispute::Opened) {
        charge.dispute = report.dispute;
    }
    match charge.dispute {
        Some(Dispute::Lost) => book.charge_back(mint),
        _ => book.set_disputed(mint, report.disputed_minor, was_lost.then_some(WON_AFTER_ALL)),
    }
    check_room(&book)?;
    let is_kept = charge.status == LostChargeStatus::Kept;
    if entry.save_lost_charge(intent_id, charge, book, is_kept)? { Ok(Reply::Done) } else { unchanged() }
}

/// Returns whether a payment of the order accounts for the charge's money.
fn is_paid_by<S: Write>(entry: &Entry<S>, order: OrderId, intent_id: &str) -> Result<bool, StoreError> {
    for id in entry.order(order)?.map(|order| order.payments).unwrap_or_default() {
        let named = entry.payment(id)?.filter(|payment| payment.intent_id.as_deref() == Some(intent_id));
        if named.is_some_and(|payment| !matches!(payment.status, PaymentStatus::Voided | PaymentStatus::Declined)) {
            return Ok(true);
        }
    }
    Ok(false)
}

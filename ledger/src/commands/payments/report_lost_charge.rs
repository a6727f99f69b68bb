//! `ReportLostCharge`: records the refunds and the dispute of a lost charge. By the payments service. Since version 7
//! of the cluster.
//!
//! - The charge's status follows from its refunds. If one fails, the charge is open again, whatever was decided.
//! - A charge whose money has all gone back completes no order. It is listed only by this command, because its refunds
//!   can still fail.
//!
//! Story: "a lost charge has refunds like an order".

use crate::command::LostChargeReport;
use crate::entities::{Dispute, LostCharge, LostChargeStatus, PaymentStatus, RefundStatus, WON_AFTER_ALL};
use crate::entry::refunds::outside_refunds::{check_reported, check_room};
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::id::{OrderId, RefundId};
use crate::money::Currency;
use crate::outcome::{Field, Refusal, Reply};
use crate::query;
use crate::storage::store::{StoreError, Write};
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
    let Some(mut charge) = reported_charge(entry, intent_id, report.found)? else { return unchanged() };
    if charge.journal().is_some() {
        return Err(Refusal::PaymentConflict.into());
    }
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

/// Returns the lost charge that a report is about, or `None` if it has paid for its order.
pub(super) fn reported_charge<S: Write>(
    entry: &Entry<S>,
    intent_id: &str,
    found: Option<(OrderId, u64, Currency)>,
) -> Result<Option<LostCharge>, Stop> {
    if let Some(mut stored) = query::lost_charge(entry.state, intent_id)? {
        // It may yet complete its order, whose payment then needs this report.
        if stored.tagged.in_transit.take().is_some() && found.is_none() {
            return Err(Refusal::PaymentConflict.into());
        }
        return Ok(Some(stored));
    }
    let (order, amount_minor, currency) = found.ok_or(Refusal::PaymentNotFound)?;
    Ok((!is_paid_by(entry, order, intent_id)?)
        .then(|| LostCharge::found(order, amount_minor, currency, entry.now_ms())))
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

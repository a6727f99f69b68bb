//! `ReportLostCharge`: records the refunds and the dispute of a lost charge. By the payments service. Since version 7
//! of the cluster.
//!
//! - The charge's status follows from its refunds. If one fails, the charge is open again, whatever was decided.
//! - A charge whose money has all gone back completes no order. It is listed only by this command, because its refunds
//!   can still fail.
//!
//! Story: "a lost charge has refunds like an order".

use crate::command::LostChargeReport;
use crate::entities::{Dispute, LostChargeStatus, RefundStatus, WON_AFTER_ALL};
use crate::entry::refunds::outside_refunds::{check_reported, check_room, reported_charge};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::RefundId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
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

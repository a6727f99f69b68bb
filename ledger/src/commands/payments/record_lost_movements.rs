//! `RecordLostMovements`: enters the refunds and disputes of a lost charge in its [journal](crate::journal). By the
//! payments service. Since version 8 of the cluster.
//!
//! The charge's status follows as with `ReportLostCharge`. An overpaid charge is open until an operator has seen it.
//!
//! Since version 10, a refund that is rejected for lack of balance has not failed. Its next attempt is requested at
//! once, and the service sends it after a backoff.
//!
//! Since version 11, a charge that is found with refunds gets a lost payment, as with `RecordLostCharge`.
//!
//! Stories: "a lost charge has a journal", "a lost payment is no attempt".

use crate::command::ChargeReport;
use crate::entities::{BALANCE_INSUFFICIENT, Dispute, LostChargeStatus, RefundStatus, WON_AFTER_ALL};
use crate::entry::refunds::outside_refunds::{check_journal_room, check_room, reported_charge};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, RefundId};
use crate::journal::{Bookkeeper, check_report, dispute_status};
use crate::money::Currency;
use crate::outcome::{Field, Reply};
use crate::query;
use crate::storage::store::Write;
use crate::validate::check_provider_text;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    intent_id: &str,
    found: Option<(OrderId, u64, Currency)>,
    report: &ChargeReport,
) -> Decided {
    caller.payments()?;
    check_provider_text(intent_id, Field::IntentId)?;
    let Some(mut charge) = reported_charge(entry, intent_id, found)? else { return unchanged() };
    check_report(report, charge.amount_minor)?;
    // The requests were for tickets that this ledger does not have.
    let mut report = report.clone();
    report.refunds.iter_mut().for_each(|refund| refund.request = None);
    let waits_for_balance = entry.has(Feature::LateRefunds);
    let rejected =
        report.rejected.take_if(|it| !waits_for_balance || it.failure.as_deref() != Some(BALANCE_INSUFFICIENT));

    let mint = &mut || RefundId(entry.mint());
    let mut book = charge.book(mint);
    // A lost charge has no version, and the report of an opening may arrive after that of the decision.
    let reported = dispute_status(&report, charge.amount_minor);
    charge.dispute = reported.filter(|status| *status != Dispute::Opened).or(charge.dispute).or(reported);
    let journal = charge.tagged.journal.get_or_insert_default();
    let mut keeper = Bookkeeper::new(journal, &mut book, mint);
    keeper.waits_for_balance = waits_for_balance;
    keeper.open(Some(intent_id), &report);
    keeper.enter(&report, false);
    // Its refund is always for all that the provider holds, and has no queue. So an operator requests each one.
    journal.request = None;
    for (id, claim) in &mut book.refunds {
        let failure = rejected.as_ref().filter(|it| it.claim == *id).and_then(|it| it.failure.as_deref());
        match (claim.status, failure) {
            (RefundStatus::Requested, Some(failure)) => claim.fail(failure),
            (RefundStatus::Owed, _) if claim.tagged.hold.is_some() => claim.status = RefundStatus::Requested,
            (RefundStatus::Owed, _) => claim.fail(WON_AFTER_ALL),
            _ => {}
        }
    }
    check_journal_room(journal)?;
    check_room(&book)?;
    let is_new = query::lost_charge(entry.state, intent_id)?.is_none_or(|stored| stored.is_in_transit());
    if is_new && !book.refunds.is_empty() {
        entry.add_lost_payment(intent_id, &mut charge)?;
    }
    let is_kept = charge.status == LostChargeStatus::Kept;
    if entry.save_lost_charge(intent_id, charge, book, is_kept)? { Ok(Reply::Done) } else { unchanged() }
}

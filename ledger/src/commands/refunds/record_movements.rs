//! `RecordMovements`: enters the refunds and disputes of a payment in its [journal](crate::journal). By the payments
//! service. Since version 8 of the cluster.
//!
//! - A refund goes from pending to done, and from both to failed, so an older report of it changes nothing.
//! - A dispute has no such order. So a report with disputes is rejected if the payment has changed since the service
//!   read it, and so is the report that opens the journal.
//! - A refund that a restore has lost gets its claim back: see `entry/refunds/recovered.rs`.
//!
//! Stories: "a buyer gets a refund and a chargeback", "a recovered refund reveals a lost one".

use crate::command::ChargeReport;
use crate::entities::{Dispute, OrderRefund, OrderStatus, ProviderRequest, RefundReason};
use crate::entry::refunds::outside_refunds::{check_journal_room, check_room};
use crate::entry::refunds::owed_refunds::Refunding;
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::id::{PaymentId, RefundId};
use crate::journal::{Bookkeeper, check_report, dispute_status};
use crate::outcome::{Refusal, Reply};
use crate::refund_book::RefundBook;
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (id, version): (PaymentId, u64),
    report: &ChargeReport,
) -> Decided {
    caller.payments()?;
    let stored = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    check_report(report, stored.amount_minor)?;
    let (opens, has_disputes) = (stored.journal().is_none(), report.disputes.as_ref().is_some_and(|it| !it.is_empty()));
    let is_stale = stored.version != version && (opens || has_disputes || stored.dispute.is_some());
    let lacks_disputes = opens && stored.dispute.is_some() && report.disputes.is_none();
    if !stored.is_captured() || is_stale || lacks_disputes {
        return Err(Refusal::PaymentConflict.into());
    }
    let mut refunding = entry.open_refunds(stored.order, entry.order_required(stored.order)?)?;
    refunding.forget_unbooked();
    let report = with_own_requests(entry, &refunding.book, report)?;
    let is_for_tickets = |it: &OrderRefund| it.reason.takes_tickets_back() && it.tagged.withdrawal.is_none();
    let has_tickets = refunding.order.status != OrderStatus::Refunded
        && !refunding.book.refunds.iter().any(|(_, it)| is_for_tickets(it));
    let known = refunding.book.refunds.len();

    let request = entry.state.refund_request(refunding.order.user, stored.order)?;
    let requested = request.filter(|_| entry.has(Feature::Complaints)).map(|it| it.tickets).unwrap_or_default();

    let waits_for_balance = entry.has(Feature::PaymentMethods);
    let lists_repeats = entry.has(Feature::RepeatedRefunds);
    let was_ended = stored.dispute == Some(Dispute::Lost) && refunding.order.status == OrderStatus::Refunded;
    let reserves_remainder = was_ended && entry.has(Feature::DisputeRemainders);
    let mut payment = stored.clone();
    // A key that may not read disputes reports them as open, whatever was decided.
    let reopens = |status: &Dispute| (stored.dispute, *status) == (Some(Dispute::Lost), Dispute::Opened);
    payment.dispute = dispute_status(&report, payment.amount_minor).filter(|it| !reopens(it)).or(stored.dispute);
    let (journal, mint) = (payment.tagged.journal.get_or_insert_default(), &mut || RefundId(entry.mint()));
    let mut keeper = Bookkeeper::new(journal, &mut refunding.book, mint);
    keeper.is_charged_back = payment.dispute == Some(Dispute::Lost);
    keeper.requested = requested;
    keeper.waits_for_balance = waits_for_balance;
    keeper.lists_repeats = lists_repeats;
    keeper.open(stored.intent_id.as_deref(), &report);
    keeper.enter(&report, has_tickets);
    if reserves_remainder && !keeper.is_charged_back {
        keeper.reserve_remainder();
    }
    refunding.moved = keeper.moved;
    check_journal_room(journal)?;

    // If a refund has failed before version 7 and the provider has none, it had rejected that of the whole order.
    let was_rejected = report.refunds.iter().all(|it| it.failure().is_none()) && refunding.book.left_total() > 0;
    if let Some(failure) = refunding.failure_without_amount.take().filter(|_| was_rejected) {
        refunding.book.add_whole(mint).fail(&failure);
    }
    if entry.has(Feature::RecoveredRemainders) {
        entry.reserve_remainders(&mut refunding.book, known);
    }
    if payment == stored && !refunding.has_changed() {
        return unchanged();
    }
    check_room(&refunding.book)?;
    let ends_resales = payment.dispute != stored.dispute && payment.dispute != Some(Dispute::Won);
    refunding.payment = Some((id, payment));
    follow_recovered(entry, &mut refunding, known, &report)?;
    entry.save_refunds(refunding)?;
    entry.announce_dispute(id, &stored)?;
    if ends_resales {
        entry.end_resales_of(stored.order)?;
    }
    Ok(Reply::Payment { payment: id, order: stored.order })
}

/// Drops the metadata that describes no request for this order. Anybody with access to the provider can edit it.
fn with_own_requests<S: Write>(
    entry: &Entry<S>,
    book: &RefundBook,
    report: &ChargeReport,
) -> Result<ChargeReport, StoreError> {
    let mut report = report.clone();
    for refund in &mut report.refunds {
        let Some((ProviderRequest { claim, amounts, .. }, _)) = &refund.request else { continue };
        let sum_minor = amounts.iter().flatten().fold(0u64, |sum, minor| sum.saturating_add(*minor));
        let fits = amounts.len() == book.lines.len() && sum_minor == refund.amount_minor;
        if !fits || (book.get(*claim).is_none() && !entry.is_lost_id(*claim)?) {
            refund.request = None;
        }
    }
    Ok(report)
}

/// Follows the reasons of the claims after the first `known`. A resale can reject the command, so those come first.
fn follow_recovered<S: Write>(
    entry: &mut Entry<S>,
    refunding: &mut Refunding,
    known: usize,
    report: &ChargeReport,
) -> Result<(), Stop> {
    let mut added = refunding.book.refunds[known..].to_vec();
    added.sort_by_key(|(_, claim)| claim.reason != RefundReason::Resale);
    for (id, claim) in added {
        let named = report.tagged.cancelled.iter().flatten().find(|(refund, _)| *refund == id);
        match named.filter(|_| claim.reason == RefundReason::Cancellation) {
            Some((_, show)) => entry.suspend_sale(*show)?,
            None => entry.follow_recovered(refunding, claim.reason, claim.lines.iter().map(|it| it.ticket))?,
        }
    }
    Ok(())
}

//! Checks in the ledger that work gets done, whatever may keep it from that: writes, payments and emails.
//!
//! Each check picks some work that waits, and follows it until it is done or later work has overtaken it. So one payment
//! or address that fails among others is no problem, and neither is a busy shop in which something always waits.

use std::mem::replace;
use std::time::Duration;

use holdfast_ledger::command::Service;
use holdfast_ledger::entities::{ConsumerId, Payment, PaymentStep};
use holdfast_ledger::event::{Event, EventType};
use holdfast_ledger::id::PaymentId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::ProblemKind;

use crate::app::observations::RESTART_MAX;
use crate::app::{App, Ledger};

/// Work may wait this long. The known causes are found sooner, and are then listed in place of the result.
const WAIT_MAX: Duration = Duration::from_secs(60);
/// The types of events that are known to cause an email.
const EMAILED: [EventType; 3] =
    [EventType::OrderCompleted, EventType::UserResetRequested, EventType::UserVerificationRequested];

const WRITES_FAIL: &str = "Nobody can buy, because the leader has a quorum, but commits no write. Read its log, and \
    move leadership to another node with `holdfast cluster transfer`.";
const PAYMENTS_WAIT: &str = "Buyers cannot pay: payments wait, and none has finished for a minute. Read in the log of \
    the payments service why, and check the provider's status page.";
const EMAILS_WAIT: &str = "Buyers get no tickets by email: emails wait, and none has got through for a minute.";
const EMAILS_REJECTED: &str = "The log of the notifications service has the reason, such as a quota that is used up.";
const EMAILS_UNREAD: &str = "The notifications service finishes no events. Read its log, and check that it has the \
    same broker as the leader.";

/// What waited at the last check.
#[derive(Default)]
pub(super) struct Waiting {
    /// The last applied entry, which waits for a successor.
    applied: u64,
    payment: Option<PaymentId>,
    emails: Option<Emails>,
}

/// Two unfinished events about different entities. One alone may wait for its recipient's sake.
#[derive(Clone, Copy)]
struct Emails {
    seqs: [u64; 2],
    /// Whether the service has finished a later event, and so gets the events.
    are_read: bool,
}

pub(super) fn check(app: &App, waiting: &mut Waiting) {
    let status = app.node.status();
    // Even an idle leader writes a tick at this interval.
    let tick_interval = Duration::from_millis(app.node.settings().cleanup_interval_ms);
    let is_still = replace(&mut waiting.applied, status.applied_index) == status.applied_index && status.ready;
    app.observe(ProblemKind::WritesFail, tick_interval + RESTART_MAX, is_still.then(|| WRITES_FAIL.into()));

    // Without a quorum everything waits, which is one problem.
    let decides = status.ready && status.leader == Some(status.node_id);
    let read = |state: &Ledger| Ok((waiting_payment(state, waiting.payment)?, waiting_emails(state, waiting.emails)?));
    let (payment, emails) = if decides { app.node.read_now(read).unwrap_or_default() } else { (None, None) };
    let still_waits = replace(&mut waiting.payment, payment) == payment && payment.is_some();
    app.observe(ProblemKind::PaymentsWait, WAIT_MAX, still_waits.then(|| PAYMENTS_WAIT.into()));
    let before = replace(&mut waiting.emails, emails).map(|before| before.seqs);
    let message = emails
        .filter(|emails| Some(emails.seqs) == before)
        .map(|emails| format!("{EMAILS_WAIT} {}", if emails.are_read { EMAILS_REJECTED } else { EMAILS_UNREAD }));
    app.observe(ProblemKind::EmailsWait, WAIT_MAX, message);
}

/// Returns whether a payment waits for the service. A challenge waits for its buyer, a refund may take days, and a fault
/// is a problem of its own.
fn waits(payment: &Payment) -> bool {
    match payment.next.filter(|_| payment.fault.is_none()) {
        Some(PaymentStep::Authorize) => payment.action_url.is_none(),
        Some(PaymentStep::Capture | PaymentStep::Void) => true,
        Some(PaymentStep::Refund) | None => false,
    }
}

/// Returns a payment that waits, and after which none has finished: the `followed` one, as long as that holds for it.
fn waiting_payment(state: &Ledger, followed: Option<PaymentId>) -> Result<Option<PaymentId>, StoreError> {
    let last = |count| query::last_payments_upto(state, state.meta().lineage, count);
    if last(1)?.iter().any(|(_, payment)| payment.next.is_none()) {
        return Ok(None);
    }
    let newest = last(PAGE_ROWS_MAX)?;
    let finished = newest.iter().find(|(_, payment)| payment.next.is_none()).map(|(id, _)| *id);
    if let Some(id) = followed.filter(|id| Some(*id) > finished)
        && query::payment(state, id)?.is_some_and(|payment| waits(&payment))
    {
        return Ok(followed);
    }
    Ok(newest.iter().rfind(|(id, payment)| Some(*id) > finished && waits(payment)).map(|(id, _)| *id))
}

/// Returns events that wait for the notifications service, and after which no email is known to have got through: the
/// `followed` ones, as long as that holds for them.
fn waiting_emails(state: &Ledger, followed: Option<Emails>) -> Result<Option<Emails>, StoreError> {
    let is_expected = state.deployment()?.relays_events
        && query::service_keys(state)?.iter().any(|(_, key)| key.service == Service::Notifications);
    if !is_expected {
        return Ok(None);
    }
    let progress = query::progress(state)?.into_iter().find(|(consumer, _)| *consumer == ConsumerId::Emails);
    let progress = progress.map(|(_, progress)| progress).unwrap_or_default();
    let is_done = |seq: u64| progress.covers(seq, seq);
    // One page on either side of the last finished event.
    let end = progress.done.last().map_or(0, |(_, last)| *last);
    let start = end.saturating_sub(PAGE_ROWS_MAX as u64);
    // Usually nothing waits before it, so the earlier page decides nothing.
    let is_settled = followed.is_none() && (end == 0 || progress.covers(start + 1, end));
    let mut events = if is_settled { Vec::new() } else { query::events(state, start, PAGE_ROWS_MAX)?.events };
    events.retain(|event| event.seq <= end);
    events.extend(query::events(state, end, PAGE_ROWS_MAX)?.events);
    events.retain(|event| event.lineage == state.meta().lineage);

    let emailed = events.iter().rfind(|event| is_done(event.seq) && EMAILED.contains(&event.event_type));
    let through = emailed.map(|event| event.seq).max(progress.emails.last().map(|(seq, _)| *seq));
    let waits = |seq: u64| Some(seq) > through && !is_done(seq);
    let seqs = followed.map(|followed| followed.seqs).filter(|seqs| seqs.iter().all(|seq| waits(*seq))).or_else(|| {
        let mut waiting = events.iter().filter(|event| waits(event.seq));
        let first: &Event = waiting.next()?;
        Some([first.seq, waiting.find(|event| event.entity != first.entity)?.seq])
    });
    Ok(seqs.map(|seqs| Emails { seqs, are_read: seqs[1] < end }))
}

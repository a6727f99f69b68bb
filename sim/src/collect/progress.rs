//! Finds work that is still in progress, for which the end of a run waits.

use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::State;
use holdfast_ledger::entities::{
    ConsumerId, Dispute, Journal, LostChargeStatus, PaymentStatus, RefundChannel, RefundHold, RefundStatus,
    RepaymentState,
};
use holdfast_ledger::id::{OrderId, RefundId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, BalanceFilter, SellerBalance};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::state::StateStore;
use holdfast_services::payments::provider::Refund;

use super::queries::{all, captured_payment, long_locks};
use crate::schedule::Program;
use crate::world::World;
use crate::world::archive::peek;
use crate::world::bank::Line;
use crate::world::services::{LISTENER, durables};

/// Returns whether no work is in progress any more, and all machines are voters with the same log.
pub fn is_settled(world: &World) -> bool {
    world.is_level() && world.has_expected_members() && work_in_progress(world).is_none()
}

/// Describes events that are still in flight.
fn events_in_flight(world: &World, lineage: u16, emitted: u64) -> Option<String> {
    let published = world.env.broker.published(lineage);
    if published < emitted {
        let live = world.env.live.lock();
        let relays = world.env.relays.lock();
        let trouble = live.keys().find_map(|number| relays.get(number)?.status().trouble);
        let trouble = trouble.map_or(String::new(), |trouble| format!(": {trouble}"));
        return Some(format!("of {emitted} events {published} are published{trouble}"));
    }
    let known = world.leader().and_then(|leader| Some(world.env.relays.lock().get(&leader)?.status().published));
    if let Some(known) = known.filter(|known| *known < emitted) {
        return Some(format!("of {emitted} published events the leader's relay reports {known}"));
    }
    let open = unacknowledged(world, lineage);
    (open > 0).then(|| format!("{open} messages are not acknowledged"))
}

/// Returns the number of messages that the consumers have yet to handle.
pub fn unacknowledged(world: &World, lineage: u16) -> u64 {
    // The listener reads the streams of earlier lineages to their ends.
    let earlier = |lineage| world.env.broker.unacknowledged(lineage, &[LISTENER]);
    world.env.broker.unacknowledged(lineage, &durables(&world.env)) + (0..lineage).map(earlier).sum::<u64>()
}

/// Describes work that is still in progress.
pub fn work_in_progress(world: &World) -> Option<String> {
    let live = world.env.live.lock();
    if let Some((number, node)) = live.iter().find(|(_, node)| !node.readiness().is_ready()) {
        return Some(format!("n{number} is not ready: {:?}", node.readiness()));
    }
    let (number, node) = live.iter().next()?;
    let payout_work = peek(node, payout_work)?;
    let meta = peek(node, |state| Ok(state.meta().clone()))?;
    let is_reconciled = peek(node, is_reconciled)?;
    let unheard = peek(node, |state| unheard_money(state, world))?;
    let is_servable = node.is_servable();
    let for_people = peek(node, refunds_for_people)?;
    let has_failed_capture = peek(node, has_failed_capture)?;
    let first_open = peek(node, first_open_payment)?;
    let awaited = peek(node, long_locks)?.len() as u64;
    let (number, locks, payments) = (*number, meta.orders_live.saturating_sub(awaited), meta.payments_open);
    drop(live);
    if locks + payments > 0 {
        return Some(format!("n{number} has {locks} live orders and {payments} open payments{first_open}"));
    }
    let (jobs, refunds) = (meta.shows.jobs_due, meta.shows.refunds);
    if jobs > 0 || refunds.owed + refunds.requested + refunds.pending > for_people {
        return Some(format!("n{number} has {jobs} jobs of shows, and the refunds {refunds:?}"));
    }
    if has_failed_capture {
        return Some("a capture has failed, and is not retried".into());
    }
    if let Some(work) = payout_work {
        return Some(work.into());
    }
    if world.env.bank.is_busy() {
        return Some("a request to the bank is on its way".into());
    }
    if world.awaits_raise() {
        return Some("all members know a higher version, and the raise is not done".into());
    }
    if world.env.archive_interval.is_some() {
        let (end, last) = (world.env.store.archive_end(meta.lineage), world.env.archive.last_event_index());
        if end < Some(last) {
            return Some(format!("the archive ends at {end:?}, before the last event at index {last}"));
        }
        world.env.observed.lock().judge("archives", None);
    }
    if !is_reconciled && world.env.services.contains(&Program::Payments) {
        return Some("the restored ledger is not reconciled with the bank".into());
    }
    if let Some(intent) = unheard {
        return Some(format!("the ledger has not followed the refunds and disputes of {intent}"));
    }
    if !is_servable {
        return Some(format!("the migration is at {:?}", meta.shows.migration));
    }
    if let Some(user) = meta.guests_upto {
        return Some(format!("the addresses of guests are indexed only up to {user}"));
    }
    events_in_flight(world, meta.lineage, meta.event_seq).or_else(|| {
        let node = world.env.live.lock().get(&number)?.clone();
        peek(&node, |state| undelivered(state, world))?
    })
}

/// Describes events of the outbox that their consumers are still owed, although the stream has its end.
fn undelivered(state: &State<StateStore>, world: &World) -> Result<Option<String>, StoreError> {
    let (lineage, first) = (state.meta().lineage, query::events(state, 0, 1)?.first_kept);
    let restored = world.env.ended_lineages.all().last().map_or(0, |ended| ended.event_seq);
    let lacked = world.env.broker.before_first(lineage);
    if lacked > restored && lacked >= first {
        return Ok(Some(format!("the stream begins after event {lacked}, which the outbox has")));
    }
    if restored < first.max(1) || !world.env.services.contains(&Program::Notifications) {
        return Ok(None);
    }
    // The email about an unpaid lock waits longer than a run lasts.
    let progress = query::progress(state)?;
    let open = |(consumer, durable): (ConsumerId, &str)| {
        let is_recorded = |seq| progress.iter().any(|(it, done)| *it == consumer && done.covers(seq, seq));
        let seq = (first.max(1)..=restored).find(|seq| !is_recorded(*seq))?;
        Some(format!("{durable} has not finished event {seq}, which is from before the restore"))
    };
    Ok([(ConsumerId::Emails, "notifications"), (ConsumerId::Notices, "notifications-notices")]
        .into_iter()
        .find_map(open))
}

/// Describes what sellers wait for.
fn payout_work(state: &State<StateStore>) -> Result<Option<&'static str>, StoreError> {
    let control = state.payout_control()?;
    let requested = query::balances(state, BalanceFilter::Requested, None, PAGE_ROWS_MAX)?.rows;
    let mut has_void = false;
    for row in &requested {
        let is_restored = row.balance.request.as_ref().is_some_and(|it| it.id.0.lineage() != state.meta().lineage);
        has_void |= is_restored || query::is_request_stale(state, row)?;
    }
    let work = [
        (control.may_transfer() && !requested.is_empty(), "a seller waits for a requested transfer"),
        (has_void, "a void request for a transfer is open"),
        (!query::payout_account_tasks(state, 1)?.is_empty(), "a seller waits for their account"),
        (query::has_payouts(state) && control.compare_since_ms().is_some(), "the restored payouts are not compared"),
    ];
    Ok(work.into_iter().find_map(|(is_open, what)| is_open.then_some(what)))
}

fn has_failed_capture(state: &State<StateStore>) -> Result<bool, StoreError> {
    let troubled = all(|after| query::payments_troubled(state, after, PAGE_ROWS_MAX))?;
    Ok(troubled.iter().any(|(_, payment)| payment.status == PaymentStatus::CaptureFailed))
}

/// Describes the oldest open payment, as the end of a sentence.
fn first_open_payment(state: &State<StateStore>) -> Result<String, StoreError> {
    let open = query::payments_open(state, None, 1)?;
    Ok(open.rows.first().map_or(String::new(), |(id, payment)| {
        format!(", such as {id}: {:?} with {:?}, next {:?}", payment.status, payment.intent_id, payment.next)
    }))
}

/// Returns whether the charges that restores have lost are found, and their refunds are done.
fn is_reconciled(state: &State<StateStore>) -> Result<bool, StoreError> {
    let unsettled = all(|after| query::lost_charges_unsettled(state, after, PAGE_ROWS_MAX))?;
    let is_refunding =
        unsettled.iter().any(|(_, charge)| charge.status == LostChargeStatus::Refunding || charge.is_in_transit());
    Ok(!is_refunding && state.deployment()?.unreconciled_from.is_none())
}

/// Returns a charge whose refunds or dispute the ledger has not followed yet: those of a mishap, or of an earlier lineage.
fn unheard_money(state: &State<StateStore>, world: &World) -> Result<Option<String>, StoreError> {
    let is_restored = state.meta().lineage > 0;
    if !world.env.has_mishaps && !is_restored {
        return Ok(None);
    }
    let may_be_news = |line: &Line| line.mishap_ns.is_some() || is_restored && !line.refunds.is_empty();
    for (intent, line) in world.env.bank.lines().into_iter().filter(|(_, line)| may_be_news(line)) {
        let Some(payment) = captured_payment(state, &intent, &line.order)? else {
            match query::lost_charge(state, &intent)? {
                Some(lost) if !has_heard(lost.journal(), lost.dispute, &line) => {
                    return Ok(Some(format!("{intent}: {lost:?}")));
                }
                _ => continue,
            }
        };
        if !has_heard(payment.journal(), payment.dispute, &line) {
            return Ok(Some(format!("{intent}: {:?}", payment.journal())));
        }
    }
    Ok(None)
}

/// Returns whether the ledger has the last state of a charge's refunds and dispute. The checks compare the amounts.
fn has_heard(journal: Option<&Journal>, dispute: Option<Dispute>, line: &Line) -> bool {
    let knows_refunds = line.listed_refunds().into_iter().all(|refund| {
        let state = match refund.state {
            Refund::Pending => RepaymentState::Pending,
            Refund::Arrived => RepaymentState::Done,
            Refund::Failed(_) => RepaymentState::Failed,
        };
        journal
            .iter()
            .flat_map(|it| &it.repayments)
            .any(|it| (it.reference.as_ref(), it.state) == (Some(&refund.id), state))
    });
    knows_refunds && dispute.map(DisputeStatus::from) == line.dispute
}

/// Returns the number of refunds that wait for a box office, a dispute or an approval. A quiet cluster keeps them.
fn refunds_for_people(state: &State<StateStore>) -> Result<u64, StoreError> {
    let owed = all(|after| query::refunds_owed(state, after, PAGE_ROWS_MAX))?;
    let is_disputed =
        |order| owed.iter().any(|(other, _, it)| other == order && it.tagged.hold == Some(RefundHold::Dispute));
    let mut waiting = 0;
    for (order, id, refund) in owed.iter().filter(|(.., it)| it.status == RefundStatus::Owed) {
        let needs_approval = refund.is_uncovered() && lacks_cover(state, *order, *id)?;
        waiting += u64::from(refund.channel == RefundChannel::BoxOffice || is_disputed(order) || needs_approval);
    }
    Ok(waiting)
}

/// Returns whether a seller of the order has too little for their waiting refunds, and this one is not approved.
fn lacks_cover(state: &State<StateStore>, order: OrderId, refund: RefundId) -> Result<bool, StoreError> {
    let Some(earnings) = query::earnings(state, order)? else { return Ok(false) };
    let balances = all(|after| query::balances(state, BalanceFilter::Uncovered, after, PAGE_ROWS_MAX))?;
    Ok(balances.iter().any(|SellerBalance { key, balance, .. }| {
        earnings.sales.iter().any(|sale| sale.seller == key.seller)
            && balance.tagged.uncovered_minor > Some(balance.cover_minor())
            && balance.tagged.approved_before <= Some(refund)
    }))
}

//! Reads the final state of all machines, for the checks.
//!
//! Each state is read from its own machine, without asking the cluster, so that a wrong machine shows itself.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::State;
use holdfast_ledger::entities::{
    BookingKind, Dispute, Holding, Journal, LostCharge, LostChargeStatus, OrderStatus, Payment, PaymentStatus,
    RefundAnswer, RefundChannel, RefundHold, RefundRequest, RefundStatus, RepaymentState, Ticket,
};
use holdfast_ledger::id::{OrderId, RefundId, UserId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, BalanceFilter, Cursor, Page, SellerBalance};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Node;
use holdfast_raft::state::StateStore;
use holdfast_services::payments::provider::Refund;

use crate::checks::evidence::{
    ChargeEnd, CopiedTicket, End, EventEvidence, Evidence, HeardEvent, ListingEnd, OrderEnd, Receipt, RequestEnd, Row,
    ShowEvidence, ShowTicket, Subject, TicketEnd, VenueEvidence,
};
use crate::clients::history::Call;
use crate::clients::request::{Listing, Request};
use crate::schedule::Program;
use crate::world::World;
use crate::world::archive::{peek, rows};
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
    let awaits_transfer = peek(node, awaits_transfer)?;
    let meta = peek(node, |state| Ok(state.meta().clone()))?;
    let is_reconciled = peek(node, |state| Ok(is_reconciled(state)? && knows_lost_refunds(state, world)?))?;
    let unheard = peek(node, |state| unheard_mishap(state, world))?;
    let is_servable = node.is_servable();
    let for_people = peek(node, refunds_for_people)?;
    let has_failed_capture = peek(node, has_failed_capture)?;
    let first_open = peek(node, first_open_payment)?;
    let awaited = peek(node, awaited_bank_transfers)?.len() as u64;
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
    if awaits_transfer {
        return Some("a seller waits for a requested transfer".into());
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
        return Some(format!("the ledger has not followed the mishaps of {intent}"));
    }
    if !is_servable {
        return Some(format!("the migration is at {:?}", meta.shows.migration));
    }
    if let Some(user) = meta.guests_upto {
        return Some(format!("the addresses of guests are indexed only up to {user}"));
    }
    events_in_flight(world, meta.lineage, meta.event_seq)
}

fn awaits_transfer(state: &State<StateStore>) -> Result<bool, StoreError> {
    let requested = query::balances(state, query::BalanceFilter::Requested, None, 1)?;
    Ok(state.payout_control()?.may_transfer() && !requested.rows.is_empty())
}

/// Returns the orders that wait for a bank transfer, and still have time. Their locks last longer than any run.
fn awaited_bank_transfers(state: &State<StateStore>) -> Result<BTreeSet<String>, StoreError> {
    let mut locks = all(|after| query::locks_live(state, after, PAGE_ROWS_MAX))?;
    locks.retain(|(_, order)| order.awaits_bank_transfer() && order.deadline_ms > state.meta().now_ms);
    Ok(locks.iter().map(|(id, _)| id.to_string()).collect())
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

/// Returns the payment for which a charge was captured. After a restore it may be another one of the order, or none.
fn captured_payment(state: &State<StateStore>, intent: &str, order: &str) -> Result<Option<Payment>, StoreError> {
    let order = query::order(state, order.parse().expect("a charge names an order by its id"))?;
    for id in order.iter().flat_map(|order| &order.payments) {
        let payment = query::payment(state, *id)?.filter(|it| it.intent_id.as_deref() == Some(intent));
        if payment.as_ref().is_some_and(|it| it.status != PaymentStatus::Voided) {
            return Ok(payment);
        }
    }
    Ok(None)
}

/// Returns whether a restored ledger has found the refunds of its complete orders that the provider paid after the
/// backup.
fn knows_lost_refunds(state: &State<StateStore>, world: &World) -> Result<bool, StoreError> {
    if state.meta().lineage == 0 {
        return Ok(true);
    }
    for (intent, line) in &world.env.bank.lines() {
        // A lost dispute takes the place of the refunds that were pending.
        if line.refunded_minor() == 0 || line.dispute == Some(DisputeStatus::Lost) {
            continue;
        }
        let payment = captured_payment(state, intent, &line.order)?;
        if payment.is_some_and(|it| it.status == PaymentStatus::Captured && it.refunded_minor < line.refunded_minor()) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns a charge whose refunds or dispute the provider has changed, and the ledger has not followed yet.
fn unheard_mishap(state: &State<StateStore>, world: &World) -> Result<Option<String>, StoreError> {
    if !world.env.has_mishaps {
        return Ok(None);
    }
    for (intent, line) in world.env.bank.lines().into_iter().filter(|(_, line)| line.mishap_ns.is_some()) {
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

/// Reads the ledger's record of each captured charge, and what the operators' lists say about it.
fn read_books(state: &State<StateStore>, evidence: &mut Evidence) -> Result<(), StoreError> {
    let owed = all(|after| query::refunds_owed(state, after, PAGE_ROWS_MAX))?;
    let troubled = all(|after| query::payments_troubled(state, after, PAGE_ROWS_MAX))?;
    for (intent, line) in evidence.charges.iter().filter(|(_, line)| line.captures > 0) {
        let end = if let Some(payment) = captured_payment(state, intent, &line.order)? {
            let order = query::order(state, payment.order)?.expect("a payment has an order");
            let Some(account) = query::charge_account(state, &payment, &order)? else { continue };
            let owed = owed.iter().filter(|(order, ..)| *order == payment.order);
            let listed = troubled.iter().filter(|(_, it)| *it == payment).filter_map(|(_, it)| it.journal());
            ChargeEnd {
                journal: payment.journal().cloned(),
                account,
                listed_owed_minor: owed.map(|(.., refund)| refund.amount_minor()).sum(),
                listed_overpaid_minor: listed.map(Journal::overpaid_open_minor).sum(),
            }
        } else {
            let Some(lost) = query::lost_charge(state, intent)? else { continue };
            let (journal, account) = (lost.journal().cloned(), lost.account());
            let listed = if lost.status.is_settled() { Default::default() } else { account };
            ChargeEnd {
                journal,
                account,
                listed_owed_minor: listed.owed_minor,
                listed_overpaid_minor: listed.overpaid_minor,
            }
        };
        evidence.books.insert(intent.clone(), end);
    }
    Ok(())
}

/// Collects everything but the calls.
pub async fn collect(world: &World) -> Evidence {
    let (charges, clocks_misled) = (world.env.bank.lines(), world.env.observed.lock().clocks_misled);
    let mut evidence = Evidence { charges, clocks_misled, ..Evidence::default() };
    world.archive_events(&world.statuses());
    let (archived, lost, clusters) = world.env.archive.all();
    evidence.journals = world.env.archive.journals();
    evidence.payouts = world.env.archive.payouts();
    evidence.payouts.transfers = world.env.bank.transferred();
    evidence.probes = world.env.archive.probes();
    // If ledger time jumps ahead, events may be dropped before all consumers have received them.
    let may_be_dropped = clocks_misled && world.drops_events();
    evidence.events = EventEvidence {
        at_rest: is_settled(world) && !may_be_dropped,
        archived,
        lost,
        absent: Program::ALL.into_iter().filter(|program| !world.env.services.contains(program)).collect(),
        heard: world.env.heard_events.events(),
        mails: world.env.sent_mail.mails(),
        copy: world.env.ticket_copy.tickets(),
        copy_lineage: world.env.ticket_copy.lineage(),
        addresses: addresses(world),
        ..EventEvidence::default()
    };
    let nodes: Vec<(u32, Node)> = world.env.live.lock().iter().map(|(number, node)| (*number, node.clone())).collect();
    for (number, node) in &nodes {
        let end = peek(node, |state| {
            let violations = check_invariants(state).err().unwrap_or_default();
            Ok(End { number: *number, index: state.meta().index, hash: state.state_hash(), violations })
        });
        evidence.ends.extend(end);
    }
    let users = users(world);
    if let Some((_, node)) = nodes.first() {
        let read = peek(node, |state| {
            evidence.events.lineage = state.meta().lineage;
            let kept = rows(state, 0, &clusters)?;
            let first = kept.first().map_or(u64::MAX, |row| row.seq);
            evidence.events.rows = evidence.events.archived.iter().filter(|row| row.seq < first).cloned().collect();
            evidence.events.rows.extend(kept);
            evidence.shows.resale_of = evidence.events.rows.iter().filter_map(listing).collect();
            let stream = world.env.broker.messages(state.meta().lineage);
            evidence.events.stream = stream.iter().map(|kept| (kept.seq, HeardEvent::of(&kept.message))).collect();
            let streamed = stream.first().map_or(u64::MAX, |kept| kept.seq);
            evidence.events.gone = world.env.broker.ended(evidence.events.lineage).min(first.min(streamed) - 1);
            let earlier = (0..evidence.events.lineage).flat_map(|lineage| world.env.broker.messages(lineage));
            evidence.events.earlier = earlier.map(|kept| HeardEvent::of(&kept.message).id).collect();
            read_books(state, &mut evidence)?;
            read_ledger(state, &users, &mut evidence)
        });
        assert!(read.is_some(), "a state that was read a moment ago can be read");
    }
    evidence
}

/// Returns the listing of a resale's event, and the ticket that it replaces.
fn listing(row: &Row) -> Option<(String, String)> {
    let Subject::Resale(resale) = &row.subject else { return None };
    Some((resale.listing.clone(), resale.ticket.clone()))
}

/// Returns the address of each account that clients know.
fn addresses(world: &World) -> BTreeMap<String, String> {
    let calls = world.clients.history.calls();
    let address = |call: &Call| match &call.request {
        Request::SignUp { email } | Request::SignIn { email } => {
            Some((call.answer.as_ref()?.id.clone()?, email.clone()))
        }
        _ => None,
    };
    calls.iter().filter_map(address).collect()
}

/// Returns a ticket as a mirror has to store it.
fn to_copy(ticket: &Ticket) -> CopiedTicket {
    let status = match ticket.holding {
        _ if ticket.withdrawn => "withdrawn",
        Holding::Free => "available",
        Holding::Locked { .. } => "locked",
        Holding::Offered { .. } => "offered",
        Holding::Sold { .. } => "sold",
    };
    CopiedTicket { version: ticket.version, price_minor: ticket.price_minor, status: status.into() }
}

/// Returns all accounts that clients know.
fn users(world: &World) -> Vec<UserId> {
    let calls = world.clients.history.calls();
    let accounts = calls.iter().filter(|call| call.request.opens_session());
    let mut users: Vec<UserId> =
        accounts.filter_map(|call| call.answer.as_ref()?.id.as_deref()?.parse().ok()).collect();
    users.extend(world.clients.errand_users.lock().iter().filter_map(|id| id.parse::<UserId>().ok()));
    users.sort_unstable();
    users.dedup();
    users
}

fn read_ledger(state: &State<StateStore>, users: &[UserId], evidence: &mut Evidence) -> Result<(), StoreError> {
    let text = |order: OrderId| order.to_string();
    let unsettled = all(|after| query::lost_charges_unsettled(state, after, PAGE_ROWS_MAX))?;
    let reported =
        unsettled.into_iter().filter(|(_, charge)| charge.status == LostChargeStatus::Open && !charge.is_in_transit());
    evidence.reported_charges = reported.map(|(intent, _)| intent).collect();
    let lost = all(|after| query::lost_charges(state, after, PAGE_ROWS_MAX))?;
    let is_decided = |charge: &LostCharge| charge.status == LostChargeStatus::Kept || charge.account().manual_minor > 0;
    evidence.reported_charges.extend(lost.iter().filter(|(_, it)| is_decided(it)).map(|(intent, _)| intent.clone()));
    let returned = lost.into_iter().filter(|(_, charge)| charge.status == LostChargeStatus::Refunded);
    evidence.returned_charges = returned.map(|(intent, _)| intent).collect();
    evidence.awaited_bank_transfers = awaited_bank_transfers(state)?;
    // The buyers at the box office are guests whom no client knows.
    let mut users = users.to_vec();
    for (id, order) in
        all(|after| query::orders(state, |it| it.issued.is_some() || it.is_hold(), after, PAGE_ROWS_MAX))?
    {
        evidence.venue.holds.extend(order.is_hold().then(|| text(id)));
        evidence.venue.issued.extend(order.issued.map(|issued| (text(id), issued.staff.to_string())));
        users.push(order.user);
    }
    for user in &users {
        note_bookings(state, *user, &mut evidence.venue)?;
        for (id, ticket) in all(|after| query::tickets_of_seller(state, *user, after, PAGE_ROWS_MAX))? {
            evidence.events.tickets.insert(id.to_string(), to_copy(&ticket));
            let (sold_to, locked_by) = match ticket.holding {
                Holding::Free => (None, None),
                Holding::Locked { order } => (None, Some(text(order))),
                Holding::Offered { .. } => (None, None),
                Holding::Sold { order } => (Some(text(order)), None),
            };
            note_show(id.to_string(), &ticket, &mut evidence.shows);
            let number = Listing::from_title(&ticket.title).map(|listing| listing.number);
            let seat = number.or_else(|| ticket.details.seat.as_deref()?.parse().ok());
            let admitted_for = query::admission(state, id)?.map(|admission| text(admission.order));
            evidence.tickets.insert(id.to_string(), TicketEnd { sold_to, locked_by, seat, admitted_for });
        }
        for (id, order) in all(|after| query::orders_of_user(state, *user, after, PAGE_ROWS_MAX))? {
            let end = OrderEnd {
                user: user.to_string(),
                complete: matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded),
                refunded: order.status == OrderStatus::Refunded,
                live: order.status.holds_tickets(),
                tickets: order.lines.iter().map(|line| line.ticket.to_string()).collect(),
                total_minor: order.total_minor(),
                refund_request: query::refund_request(state, id, &order)?.map(|request| request_end(&request)),
            };
            evidence.orders.insert(id.to_string(), end);
        }
    }
    Ok(())
}

fn note_bookings(state: &State<StateStore>, seller: UserId, venue: &mut VenueEvidence) -> Result<(), StoreError> {
    for (order, booking) in all(|after| query::bookings_of_seller(state, seller, (0, u64::MAX), after, PAGE_ROWS_MAX))?
    {
        let (seller, order, is_sale) = (seller.to_string(), order.to_string(), booking.kind == BookingKind::Sale);
        match booking.receipt {
            Some(it) => {
                venue.receipts.push(Receipt { seller, order, series: it.series_name(), number: it.number, is_sale })
            }
            // A credit note would exceed its receipt.
            None if booking.kind.is_overpayment() => {}
            None => _ = venue.unnumbered.insert((seller, order)),
        }
    }
    Ok(())
}

fn note_show(id: String, ticket: &Ticket, shows: &mut ShowEvidence) {
    if let Some((show, allocation)) = ticket.show.zip(ticket.allocation) {
        let seat = ticket.details.row.clone().zip(ticket.details.seat.clone());
        shows
            .tickets
            .insert(id, ShowTicket { show: show.to_string(), category: allocation.category.to_string(), seat });
    } else if let Some(listing) = Listing::from_title(&ticket.title).filter(|_| !shows.resale_of.contains_key(&id)) {
        let show = ticket.show.map(|show| show.to_string());
        shows.listings.insert(id, ListingEnd { play: listing.place.play, show, version: ticket.version });
    }
}

fn request_end(request: &RefundRequest) -> RequestEnd {
    match request.answer {
        None => RequestEnd::Open,
        Some(RefundAnswer::Refused { .. }) => RequestEnd::Refused,
        Some(RefundAnswer::Granted) => RequestEnd::Granted,
    }
}

/// Returns all rows of a list, from all its pages.
fn all<T>(page: impl Fn(Option<&Cursor>) -> Result<Page<T>, StoreError>) -> Result<Vec<T>, StoreError> {
    let mut rows = Vec::new();
    let mut after = None;
    loop {
        let next = page(after.as_ref())?;
        rows.extend(next.rows);
        match next.next {
            Some(cursor) => after = Some(cursor),
            None => return Ok(rows),
        }
    }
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

//! Checks of locks and offers: no buyer gets a ticket while it is promised to another.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::Evidence;
use super::inside::replaced_orders;
use super::lineages::index_of;
use super::trading::Model;
use crate::clients::history::{Call, CallResult};
use crate::clients::request::Request;

/// The least duration of a lock in real time while clocks drift, as a percentage of its promised duration in ledger
/// time. The clocks' largest error is subtracted from it.
const PACE_PERCENT: u64 = 70;
/// The largest error of the clocks, in milliseconds.
const CLOCKS_APART_MS: u64 = 3_000;

/// A lock on a ticket, as its buyer learned of it.
struct Lock<'a> {
    order: &'a str,
    index: u64,
    created_ms: u64,
    /// The time from the call to its response.
    span_ns: (u64, u64),
}

/// All locks and their promised ends.
#[derive(Default)]
struct Locks<'a> {
    by_ticket: BTreeMap<&'a str, Vec<Lock<'a>>>,
    /// The ends that responses promised for each order, in milliseconds of ledger time, each with its log index.
    ends: BTreeMap<&'a str, Vec<(u64, u64)>>,
}

impl<'a> Locks<'a> {
    fn of(evidence: &'a Evidence) -> Locks<'a> {
        let mut locks = Locks::default();
        for (call, response) in evidence.answered() {
            let Some(index) = response.log_index else { continue };
            let order = match &call.request {
                Request::PlaceOrder { .. } | Request::PlaceTogether { .. } if response.status == 201 => {
                    response.id.as_deref()
                }
                Request::ExtendLock { order } | Request::ReadOrder { order } if response.status == 200 => {
                    Some(order.as_str())
                }
                _ => None,
            };
            let (Some(order), Some(expires_ms)) = (order, response.expires_ms) else { continue };
            locks.ends.entry(order).or_default().push((index, expires_ms));
            for (ticket, _) in call.request.wants() {
                let Some(created_ms) = response.created_ms else { continue };
                let span_ns = (call.invoked_ns, call.returned_ns.unwrap_or(u64::MAX));
                let index = began_at(response).unwrap_or(index);
                locks.by_ticket.entry(ticket).or_default().push(Lock { order, index, created_ms, span_ns });
            }
        }
        locks.by_ticket.values_mut().for_each(|locks| locks.sort_by_key(|lock| lock.index));
        locks
    }

    /// Returns the latest end that was promised for a lock before the entry `index`, or 0.
    fn end_ms(&self, lock: &Lock, index: u64) -> u64 {
        let ends = self.ends.get(lock.order).into_iter().flatten().filter(|(at, _)| *at < index);
        ends.map(|(_, expires_ms)| *expires_ms).max().unwrap_or(0)
    }
}

/// Returns the orders whose locks may end before their promised end. Their buyer cancelled or replaced them or was banned, an
/// operator released them, the provider declined, a seat or a show moved while they were being paid, or one of their
/// tickets went off sale.
fn may_end_early(evidence: &Evidence) -> BTreeSet<&str> {
    let ended = evidence.calls.iter().filter_map(|call| match &call.request {
        Request::CancelOrder { order } | Request::ReleaseLock { order } | Request::Pay { order, declined: true } => {
            Some(order.as_str())
        }
        _ => evidence.voided_by_a_move(call).or(evidence.failed_at_bank(call)),
    });
    let banned = evidence.banned();
    let of_banned = evidence.orders.iter().filter(|(_, end)| banned.contains(end.user.as_str()));
    ended
        .chain(Model::of(evidence).withdrawn_orders(evidence))
        .chain(replaced_orders(evidence))
        .chain(of_banned.map(|(order, _)| order.as_str()))
        .collect()
}

/// Checks that two locks on a ticket never overlap in ledger time. It compares the expiry promised to one buyer with
/// the start of the next buyer's lock. Ledger time must also keep pace with real time, as far as drifting clocks allow.
/// A long lock must not end at once, not even when ledger time catches up after an outage.
pub fn leases(evidence: &Evidence) -> Vec<String> {
    let locks = Locks::of(evidence);
    let may_end_early = may_end_early(evidence);
    let mut wrong = Vec::new();
    for (ticket, of_ticket) in &locks.by_ticket {
        for (at, next) in of_ticket.iter().enumerate() {
            for before in of_ticket[..at].iter().filter(|before| !may_end_early.contains(before.order)) {
                let until_ms = locks.end_ms(before, next.index);
                if next.created_ms < until_ms {
                    let early_ms = until_ms - next.created_ms;
                    let (one, other) = (before.order, next.order);
                    wrong.push(format!(
                        "ticket {ticket}: order {other} began {early_ms} ms before the lock of order {one} was over"
                    ));
                }
                let lasted_ms = next.span_ns.1.saturating_sub(before.span_ns.0) / 1_000_000;
                let promised_ms = until_ms.saturating_sub(before.created_ms);
                let lost_time = lasted_ms + CLOCKS_APART_MS < promised_ms * PACE_PERCENT / 100;
                if lost_time && !evidence.clocks_misled {
                    let order = before.order;
                    wrong.push(format!(
                        "ticket {ticket}: order {order} had {promised_ms} ms and lost it after {lasted_ms} ms"
                    ));
                }
            }
        }
    }
    wrong
}

/// Returns the log index at which the lock of an order began. A repeated response shows a newer state than that, but
/// the order's id has the index.
fn began_at(response: &CallResult) -> Option<u64> {
    let id = response.id.as_deref().filter(|_| response.replayed);
    id.map_or(response.log_index, index_of)
}

/// Checks that nobody else locks a ticket while it is offered to one buyer. The offer ends early if the buyer releases
/// or takes it, or is banned.
pub fn offers(evidence: &Evidence) -> Vec<String> {
    let (users, banned) = (evidence.users(), evidence.banned());
    let user = |call: &Call| users.get(&call.client).copied();
    let wants = |call: &Call, ticket: &str| call.request.wants().iter().any(|(wanted, _)| *wanted == ticket);
    let mut wrong = Vec::new();
    for (look, seen) in evidence.answered().filter(|(look, _)| user(look).is_none_or(|user| !banned.contains(user))) {
        let (Request::ReadPlace { ticket }, Some(until_ms), Some(at)) =
            (&look.request, seen.offered_until_ms, seen.log_index)
        else {
            continue;
        };
        let moves = |call: &&Call| match &call.request {
            Request::LeaveLine { ticket: left } => left == ticket,
            _ => wants(call, ticket),
        };
        // Any later call of the buyer about this ticket may end the offer.
        let mut own = evidence.calls.iter().filter(moves).filter(|call| user(call) == user(look));
        if own.any(|call| call.returned_ns.is_none_or(|at_ns| at_ns > look.invoked_ns)) {
            continue;
        }
        for (call, response) in evidence.answered() {
            let (201, Some(index), Some(created_ms)) = (response.status, began_at(response), response.created_ms)
            else {
                continue;
            };
            if wants(call, ticket) && index > at && created_ms < until_ms && user(call) != user(look) {
                let early_ms = until_ms - created_ms;
                wrong.push(format!("ticket {ticket} was kept for another when it was locked, {early_ms} ms early"));
            }
        }
    }
    wrong
}

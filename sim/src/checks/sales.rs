//! Checks of sales: purchases, and calls that take effect once.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::Evidence;
use super::lineages;
use super::trading::Model;
use crate::clients::history::Call;
use crate::clients::listings::old_listings;
use crate::clients::office::Office;
use crate::clients::request::Request;
use crate::world::bank::ChargeStatus;

/// Checks that every acknowledged purchase exists, at the price that the buyer saw.
pub fn purchases(evidence: &Evidence) -> Vec<String> {
    let mut seen_prices: BTreeMap<&str, u64> = BTreeMap::new();
    for (call, response) in evidence.answered() {
        let wants = call.request.wants();
        if let (false, 201, Some(order)) = (wants.is_empty(), response.status, &response.id) {
            seen_prices.insert(order, wants.iter().map(|(_, price_minor)| price_minor).sum());
        }
    }
    let mut wrong = Vec::new();
    for (call, response) in evidence.answered() {
        let (Request::Pay { order, .. }, 201) = (&call.request, response.status) else { continue };
        // A lineage that a restore has ended may have asked the provider to release the money, or the authorisation
        // may have ended. The order is then rightly cancelled.
        let mut charges = evidence.charges.values().filter(|line| line.order == *order);
        let has_lapsed = charges.any(|line| {
            let is_of_lost_lineage = lineages::is_before(&evidence.ended_lineages, line.asked_ns);
            line.has_expired || line.standing == ChargeStatus::Voided && is_of_lost_lineage
        });
        if has_lapsed {
            continue;
        }
        match evidence.orders.get(order) {
            None => wrong.push(format!("order {order} was paid and does not exist")),
            Some(end) if !end.complete => wrong.push(format!("order {order} was paid and is not complete")),
            Some(end) if seen_prices.get(order.as_str()).is_some_and(|seen| *seen != end.total_minor) => {
                wrong.push(format!("order {order} costs {}, which its buyer did not see", end.total_minor));
            }
            Some(_) => {}
        }
    }
    for (order, seen) in seen_prices {
        match evidence.orders.get(order) {
            None => wrong.push(format!("order {order} was acknowledged and does not exist")),
            Some(end) if end.total_minor != seen => {
                wrong.push(format!("order {order} was not locked at the price seen"))
            }
            Some(_) => {}
        }
    }
    wrong
}

/// Checks that a ticket is in at most one complete order that has not returned it, and both agree.
pub fn sold_once(evidence: &Evidence) -> Vec<String> {
    let sales = Model::of(evidence);
    let mut buyers: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (id, order) in evidence.orders.iter().filter(|(_, order)| order.complete && !order.refunded) {
        let kept = order.tickets.iter().filter(|ticket| !sales.is_returned(ticket, id));
        kept.for_each(|ticket| buyers.entry(ticket).or_default().push(id));
    }
    let mut wrong = Vec::new();
    for (ticket, orders) in &buyers {
        if orders.len() > 1 {
            wrong.push(format!("ticket {ticket} was sold {} times: {orders:?}", orders.len()));
        }
        let sold_to = evidence.tickets.get(*ticket).and_then(|end| end.sold_to.as_deref());
        if sold_to != orders.first().copied() {
            wrong.push(format!("ticket {ticket} is in complete order {}, but is sold to {sold_to:?}", orders[0]));
        }
    }
    // The model takes a withdrawn refund for one that has returned its ticket. Only walkers withdraw one.
    let is_complete = |order: &String| evidence.orders.get(order).is_some_and(|end| end.complete);
    let is_excused = |order: &String| evidence.has_walkers() && is_complete(order);
    let sold = evidence.tickets.iter().filter(|(_, end)| end.sold_to.as_ref().is_some_and(|order| !is_excused(order)));
    for (ticket, end) in sold.filter(|(id, _)| !buyers.contains_key(id.as_str())) {
        wrong.push(format!("ticket {ticket} is sold to {:?}, which is not complete", end.sold_to));
    }
    wrong
}

/// Checks that a call took effect at most once, however often it was sent.
pub fn at_most_once(evidence: &Evidence) -> Vec<String> {
    let users = evidence.users();
    let mut requested: BTreeMap<(&str, &str), i64> = BTreeMap::new();
    let mut orders = BTreeSet::new();
    let mut wrong = Vec::new();
    for call in &evidence.calls {
        let wants = call.request.wants();
        let Some(user) = users.get(&call.client).filter(|_| !wants.is_empty()) else { continue };
        let answer = call.answer.as_ref();
        if call.may_have_happened() || answer.is_some_and(|answer| answer.status == 201) {
            wants.iter().for_each(|(ticket, _)| *requested.entry((user, *ticket)).or_default() += 1);
        }
        let order = answer.filter(|answer| answer.status == 201).and_then(|answer| answer.id.as_deref());
        if let Some(order) = order.filter(|order| !orders.insert(order.to_string())) {
            wrong.push(format!("two calls returned order {order}"));
        }
    }
    wrong.extend(tickets_at_most_once(evidence));
    let repeated = evidence.answered().filter(|(call, answer)| answer.replayed && call.attempts == 1);
    wrong.extend(
        repeated.map(|(call, _)| format!("{:?} was sent once, and its response is that of a repetition", call.request)),
    );
    let mut parties = parties(evidence);
    // The check `box office` judges issued orders, and `holds` the held ones.
    for (id, order) in evidence.orders.iter().filter(|(id, _)| !evidence.venue.is_of_staff(id)) {
        let is_of_show = order.tickets.iter().all(|ticket| evidence.shows.tickets.contains_key(ticket));
        let is_party = parties.answered.contains(id.as_str());
        let user = order.user.as_str();
        let is_by_id = !is_party && order.tickets.iter().all(|ticket| take_one(&mut requested, (user, ticket)));
        if !(is_party || is_by_id || is_of_show && take_one(&mut parties.open, (user, order.tickets.len()))) {
            wrong.push(format!("order {id} for tickets {:?} was never requested", order.tickets));
        }
    }
    wrong
}

/// Takes one from a count, and returns whether there was one.
fn take_one<K: Ord>(counts: &mut BTreeMap<K, i64>, key: K) -> bool {
    let Some(left) = counts.get_mut(&key).filter(|left| **left > 0) else { return false };
    *left -= 1;
    true
}

/// The requests for best available tickets.
#[derive(Default)]
struct Parties<'a> {
    /// The orders that responses named.
    answered: BTreeSet<&'a str>,
    /// The number of other requests that may have had an effect, by user and quantity.
    open: BTreeMap<(&'a str, usize), i64>,
}

fn parties(evidence: &Evidence) -> Parties<'_> {
    let users = evidence.users();
    let mut parties = Parties::default();
    for call in &evidence.calls {
        let quantity: u32 = match &call.request {
            Request::PlaceBest { quantity, .. } | Request::JoinWaitingList { quantity, .. } => *quantity,
            Request::Office(Office::PlaceParts { parts, .. }) => parts.iter().map(|part| part.quantity).sum(),
            _ => continue,
        };
        let Some(user) = users.get(&call.client) else { continue };
        parties
            .answered
            .extend(call.answer.iter().filter(|answer| answer.status == 201).flat_map(|answer| answer.id.as_deref()));
        // A waiting list places its order later.
        let waits = matches!(call.request, Request::JoinWaitingList { .. })
            && call.answer.as_ref().is_some_and(|answer| answer.status == 201);
        *parties.open.entry((user, quantity as usize)).or_default() += i64::from(waits || call.may_have_happened());
    }
    parties
}

/// Checks that every ticket has a requested seat, and no two have the same.
fn tickets_at_most_once(evidence: &Evidence) -> Vec<String> {
    let seats = |call: &Call| match &call.request {
        Request::CreateTicket { seat, .. }
            if call.answer.as_ref().map_or(call.may_have_happened(), |answer| answer.status == 201) =>
        {
            *seat..seat + 1
        }
        Request::CreateTickets { prices_minor, first_seat } if call.answer.is_some() || call.may_have_happened() => {
            *first_seat..first_seat + prices_minor.len() as u64
        }
        Request::ListSeat { listing } => listing.number..listing.number + 1,
        Request::ListSeats { listings } => {
            listings.first().map_or(0..0, |first| first.number..first.number + listings.len() as u64)
        }
        _ => 0..0,
    };
    let mut requested: BTreeSet<u64> = evidence.calls.iter().flat_map(seats).collect();
    requested.extend(old_listings().map(|listing| listing.number));
    let loose = evidence
        .tickets
        .iter()
        .filter(|(id, _)| !evidence.shows.tickets.contains_key(*id) && !evidence.shows.resale_of.contains_key(*id));
    let surplus = loose.filter(|(_, end)| !end.seat.is_some_and(|seat| requested.remove(&seat)));
    surplus.map(|(id, end)| format!("ticket {id} for seat {:?} was requested once less", end.seat)).collect()
}

/// Checks that a buyer was rejected for a sold ticket only if it was sold.
pub fn refusals(evidence: &Evidence) -> Vec<String> {
    let sales = Model::of(evidence);
    let mut wrong = Vec::new();
    for (call, response) in evidence.answered() {
        let wants = call.request.wants();
        // A refund takes the ticket from its buyer.
        let was_sold = |ticket: &str| {
            evidence.orders.values().any(|order| order.refunded && order.tickets.iter().any(|own| own == ticket))
                || sales.sales_of(ticket).any(|sale| sale.returned_by().is_some())
        };
        let is_sold =
            |ticket: &str| evidence.tickets.get(ticket).is_some_and(|end| end.sold_to.is_some()) || was_sold(ticket);
        let said_so = response.code.as_deref() == Some("ticket_sold");
        if said_so && !wants.is_empty() && !wants.iter().any(|(ticket, _)| is_sold(ticket)) {
            wrong.push(format!("one of {wants:?} was refused as sold, and none is"));
        }
    }
    wrong
}

/// Checks that an order whose lock an operator has released is not complete, whatever the provider responded later.
pub fn releases(evidence: &Evidence) -> Vec<String> {
    let mut wrong = Vec::new();
    for (call, response) in evidence.answered() {
        if let (Request::ReleaseLock { order }, 200) = (&call.request, response.status)
            && evidence.orders.get(order).is_some_and(|end| end.complete || end.live)
        {
            wrong.push(format!("order {order} was released by an operator and continued"));
        }
    }
    wrong
}

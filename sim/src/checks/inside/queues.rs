//! Checks that queues are fair: nobody is served before one who has waited longer.

use std::collections::BTreeMap;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::PlaceStatus;
use holdfast_ledger::id::{CategoryId, OrderId, PlaceId, TicketId, UserId};
use holdfast_ledger::outcome::Reply;

use super::evidence::{Committed, WaitingList};
use super::final_log;
use crate::checks::evidence::Evidence;

/// Checks that a ticket is offered to the buyer who joined its line first.
pub fn lines(evidence: &Evidence) -> Vec<String> {
    let mut lines: BTreeMap<TicketId, Vec<PlaceId>> = BTreeMap::new();
    let mut wrong = Vec::new();
    for entry in final_log(evidence) {
        for (ticket, place, status) in &entry.places {
            let line = lines.entry(*ticket).or_default();
            match status {
                PlaceStatus::Waiting => line.push(*place),
                PlaceStatus::Offered { .. } => {
                    let passed = line.first().filter(|first| *first != place);
                    let index = entry.index;
                    wrong.extend(
                        passed.map(|first| format!("place {place} was offered before {first} at index {index}")),
                    );
                }
                _ => line.retain(|other| other != place),
            }
        }
    }
    wrong
}

/// A party on a waiting list.
#[derive(Clone, Copy)]
struct Party {
    user: UserId,
    quantity: u32,
    /// The entry in which it joined.
    index: u64,
}

/// Checks that freed stock goes to the oldest party that it fits, and to no other buyer while a party fits.
pub fn waiting_lists(evidence: &Evidence) -> Vec<String> {
    let mut wrong = Vec::new();
    visit_lists(evidence, |entry, _, list, parties| {
        for (order, Party { user, quantity, .. }) in passed_over(entry, list, parties) {
            let index = entry.index;
            wrong.push(format!("order {order} passed the waiting party of {quantity} of {user} at index {index}"));
        }
    });
    wrong
}

/// Returns the sizes of the parties that wait at some time during an entry, by its index and their category.
pub fn waiting_sizes(evidence: &Evidence) -> BTreeMap<(u64, String), Vec<u32>> {
    let mut sizes = BTreeMap::new();
    visit_lists(evidence, |entry, category, _, parties| {
        if !parties.is_empty() {
            sizes.insert((entry.index, category.to_string()), parties.iter().map(|party| party.quantity).collect());
        }
    });
    sizes
}

/// Visits each list after each entry, with the parties that were on it during that entry, the oldest first.
fn visit_lists(evidence: &Evidence, mut visit: impl FnMut(&Committed, CategoryId, &WaitingList, &[Party])) {
    let mut lists: BTreeMap<CategoryId, Vec<Party>> = BTreeMap::new();
    for entry in final_log(evidence) {
        for (submitted, outcome) in entry.decisions.iter().filter(|(_, outcome)| !outcome.replayed) {
            if let (Command::JoinWaitingList { category, quantity }, Some(user), Ok(Reply::Done)) =
                (&submitted.command, submitted.actor.user(), &outcome.settled)
            {
                let parties = lists.entry(*category).or_default();
                parties.retain(|party| party.user != user);
                parties.push(Party { user, quantity: *quantity, index: entry.index });
            }
        }
        for (category, list) in &entry.lists {
            let parties = lists.entry(*category).or_default();
            visit(entry, *category, list, parties);
            parties.retain(|party| list.waiting.contains(&party.user));
        }
    }
}

/// Returns the entry's orders that took stock which an older party fitted, each with that party. The list is served
/// last in an entry, so the stock only shrinks from then on, unless a party's turn ends its own expired locks.
fn passed_over(entry: &Committed, list: &WaitingList, parties: &[Party]) -> Vec<(OrderId, Party)> {
    let may_have_grown = parties.iter().any(|it| !list.waiting.contains(&it.user) && entry.expired.contains(&it.user));
    let mut passed = Vec::new();
    for (at, order) in list.orders.iter().enumerate() {
        let later = &list.orders[at + 1..];
        let waits =
            |it: &&Party| list.waiting.contains(&it.user) || later.iter().any(|to| to.is_served && to.user == it.user);
        let found = if order.is_served {
            let taken: u32 = list.orders[at..].iter().map(|order| order.quantity).sum();
            let largest = later.iter().map(|order| order.quantity).fold(order.quantity, u32::max);
            let room = match (may_have_grown, list.is_standing) {
                (true, _) => order.quantity,
                (false, true) => list.room + taken,
                (false, false) => list.room.max(largest),
            };
            let older = parties.iter().take_while(|party| party.user != order.user);
            older.filter(waits).find(|party| party.quantity <= room)
        } else if is_best_available(entry, order.id) {
            parties.iter().filter(waits).find(|party| party.index < entry.index && party.quantity <= order.quantity)
        } else {
            None
        };
        passed.extend(found.map(|party| (order.id, *party)));
    }
    passed
}

/// Returns whether a buyer has ordered these tickets as one party, so that a party of that size fitted.
fn is_best_available(entry: &Committed, id: OrderId) -> bool {
    entry.decisions.iter().any(|(submitted, outcome)| {
        matches!(submitted.command, Command::PlaceBestOrder(_))
            && matches!(outcome.settled, Ok(Reply::Order { order, .. }) if order == id)
    })
}

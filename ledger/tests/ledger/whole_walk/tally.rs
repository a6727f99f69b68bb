//! Counts what the walks have met, and which steps were accepted one after the other on the same order or ticket.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use holdfast_ledger::command::Command;
use holdfast_ledger::id::{Id, OrderId, PaymentId, TicketId, UserId};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;

use super::failure::Line;
use super::world::World;

/// The steps that change orders without naming them. The events of other steps may be those of the sweep.
const INDIRECT: [&str; 12] = [
    "AcceptTransfer",
    "BanUser",
    "CancelShow",
    "CancelTransfer",
    "ChangeShow",
    "ClaimGuest",
    "ImportOrders",
    "MergeShows",
    "MoveSeats",
    "PostponeOpenShow",
    "Tick",
    "UndoImport",
];

#[derive(Default)]
pub struct Tally {
    pub entries: u64,
    /// How often each command was accepted, and each refusal, event and case has occurred.
    met: BTreeMap<String, u64>,
    pairs: BTreeMap<(&'static str, &'static str), u64>,
    /// The last accepted step of each order and ticket in the present walk.
    last: BTreeMap<Id, &'static str>,
}

pub fn name_of(command: &Command) -> String {
    format!("{command:?}").chars().take_while(char::is_ascii_alphanumeric).collect()
}

/// Returns the ids in a text.
pub fn ids_in(text: &str) -> impl Iterator<Item = Id> {
    text.split(|it: char| !it.is_ascii_alphanumeric()).filter_map(|word| word.parse().ok())
}

/// Returns the order or ticket with this id, the order of a payment or a ticket, or the orders of an erased user.
fn subjects(world: &World, id: Id) -> Vec<Id> {
    if query::user(&world.state, UserId(id)).unwrap().is_some_and(|user| user.erased) {
        let orders = query::orders_of_user(&world.state, UserId(id), None, 100).unwrap().rows;
        return orders.into_iter().map(|(order, _)| order.0).collect();
    }
    if let Some(ticket) = query::ticket(&world.state, TicketId(id)).unwrap() {
        return [id].into_iter().chain(ticket.bought_by().map(|order| order.0)).collect();
    }
    let order = query::payment(&world.state, PaymentId(id)).unwrap().map_or(OrderId(id), |it| it.order);
    query::order(&world.state, order).unwrap().map(|_| order.0).into_iter().collect()
}

impl Tally {
    pub fn begin_walk(&mut self) {
        self.last.clear();
    }

    pub fn meet(&mut self, name: &str) {
        *self.met.entry(name.into()).or_default() += 1;
    }

    pub fn has_met(&self, name: &str) -> bool {
        self.met.contains_key(name)
    }

    /// Counts an entry whose events follow `seq`. Commands without a step are left out.
    pub fn count_entry(&mut self, world: &World, seq: u64, steps: &[&'static str], lines: &[Line]) {
        self.entries += 1;
        let events = query::events(&world.state, seq, 100).unwrap().events;
        events.iter().for_each(|event| self.meet(event.event_type.name()));
        for (step, line) in steps.iter().zip(lines).filter(|(step, _)| !step.is_empty()) {
            let name = name_of(&line.submitted.command);
            let Some(Ok(reply)) = line.settled.as_ref().filter(|it| **it != Ok(Reply::Unchanged)) else {
                let refusal = line.settled.as_ref().and_then(|it| it.as_ref().err());
                let code = refusal.map_or("unchanged", |refusal| refusal.code());
                self.meet(code);
                self.meet(&format!("{name} {code}"));
                continue;
            };
            self.meet(&name);
            if matches!(&line.submitted.command, Command::IssueOrHold { tagged, .. } if tagged.replaces.is_some()) {
                self.meet("a hold is replaced");
            }
            let text = format!("{:?} {reply:?}", line.submitted.command);
            let changed = events.iter().filter(|_| INDIRECT.contains(step)).map(|event| event.entity);
            let concerned: BTreeSet<Id> = ids_in(&text).chain(changed).flat_map(|id| subjects(world, id)).collect();
            let earlier: BTreeSet<_> = concerned.into_iter().filter_map(|id| self.last.insert(id, step)).collect();
            earlier.into_iter().for_each(|earlier| *self.pairs.entry((earlier, step)).or_default() += 1);
        }
    }

    pub fn report(&self) -> String {
        let mut text = String::from("# Accepted commands, refusals, events and cases\n");
        self.met.iter().for_each(|(name, count)| writeln!(text, "{count:8} {name}").unwrap());
        let steps: BTreeSet<&str> = self.pairs.keys().flat_map(|(first, second)| [*first, *second]).collect();
        writeln!(text, "\n# {} pairs of {} steps have occurred", self.pairs.len(), steps.len()).unwrap();
        for first in &steps {
            let (seen, missing): (Vec<&str>, Vec<&str>) =
                steps.iter().partition(|second| self.pairs.contains_key(&(first, second)));
            let counts: Vec<_> = seen.iter().map(|it| format!("{it} {}", self.pairs[&(*first, *it)])).collect();
            writeln!(text, "\n{first}\n  then: {}\n  never: {}", counts.join(", "), missing.join(" ")).unwrap();
        }
        text
    }
}

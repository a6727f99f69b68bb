//! Checks new locks against the rules of their listings, from the tickets before and after an entry.

use std::collections::BTreeMap;

use holdfast_ledger::entities::{Holding, Split, Ticket};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::storage::tables::Table;

use super::checks::{Checked, ensure};
use super::tally::Tally;
use super::world::World;

/// The tickets of listings, after the last entry.
#[derive(Clone, Default)]
pub struct Listings(BTreeMap<TicketId, Ticket>);

impl Listings {
    pub fn check(&mut self, world: &World, tally: &mut Tally) -> Checked {
        let grouped = world.rows::<Ticket>(Table::Tickets).into_iter().filter(|(_, it)| it.tagged.group.is_some());
        let before = std::mem::replace(&mut self.0, grouped.map(|(key, it)| (TicketId(key.last()), it)).collect());
        for (id, ticket) in self.0.iter().filter(|(_, it)| matches!(it.holding, Holding::Locked { .. })) {
            let is_new = before.get(id).is_some_and(|it| it.holding == Holding::Free && it.split() == ticket.split());
            let mut others = ticket.listed_with(*id);
            others.retain(|other| self.0[other].holding != ticket.holding);
            // Another command of the entry may have come before or after the lock.
            if !is_new || others.iter().any(|other| before.get(other) != self.0.get(other)) {
                continue;
            }
            let has_ended = |it: &Ticket| {
                it.sale_ends_ms(world.state.meta().version).is_some_and(|ms| ms <= world.state.meta().now_ms)
            };
            let is_free = |it: &&Ticket| it.holding == Holding::Free && !it.withdrawn && it.show == ticket.show;
            let left = others.iter().map(|other| &self.0[other]).filter(is_free).filter(|it| !has_ended(it)).count();
            let obeys = !matches!((ticket.split(), left), (Split::NoSingle, 1) | (Split::Whole, 1..));
            ensure!(obeys, "a lock breaks the rule of its listing: {id} leaves {left} of {:?}", ticket.split());
            if left > 0 && ticket.split() == Split::NoSingle {
                tally.meet("a part of a listing is locked");
            }
        }
        Ok(())
    }
}

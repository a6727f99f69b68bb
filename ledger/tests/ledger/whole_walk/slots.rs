//! Checks slots and sets from the orders and the tickets.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::entities::{Category, Order, Show};
use holdfast_ledger::id::{CategoryId, OrderId, ShowId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;

use super::checks::{Checked, ensure};
use super::steps::{FAMILY, FAMILY_SIZE};
use super::tally::Tally;
use super::world::World;

#[derive(Clone, Default)]
pub struct ClosedSlots {
    /// The version and the taken tickets of each closed slot, after the last entry.
    closed: BTreeMap<CategoryId, (u64, u32)>,
    /// The orders of resold tickets. After a refund, their tickets no longer show that.
    resales: BTreeSet<OrderId>,
}

impl ClosedSlots {
    /// Checks that no order has a part of a set, and that a slot which is closed or over sells and offers nothing.
    pub fn check(&mut self, world: &World, tally: &mut Tally) -> Checked {
        for (key, order) in world.rows::<Order>(Table::Orders) {
            let count = order.terms.iter().filter(|terms| terms.price_name.as_deref() == Some(FAMILY)).count() as u32;
            if order.lines.iter().any(|line| world.ticket_of(line.ticket).resale_of.is_some()) {
                self.resales.insert(OrderId(key.last()));
            }
            let is_resale = self.resales.contains(&OrderId(key.last()));
            ensure!(count.is_multiple_of(FAMILY_SIZE) || is_resale, "an order has a part of a set: {order:?}");
            if count > 0 && !order.exchanged().is_empty() {
                tally.meet("a set is exchanged");
            }
        }
        let closed = world.rows::<Category>(Table::Categories).into_iter().filter(|(_, it)| it.is_closed());
        let closed = closed.map(|(key, it)| (CategoryId(key.last()), (it.version, it.taken()))).collect();
        for (id, (version, taken)) in std::mem::replace(&mut self.closed, closed) {
            let has_grown = self.closed.get(&id).is_some_and(|now| now.0 == version && now.1 > taken);
            ensure!(!has_grown, "a closed slot has sold a ticket: {id}");
        }
        for (key, show) in world.rows::<Show>(Table::Shows).into_iter().filter(|(_, it)| it.is_timed()) {
            let offers = query::resale_offers(&world.state, ShowId(key.last()), world.now_ms(), None, 100).unwrap();
            for (id, (slot, span)) in offers.rows.into_iter().filter_map(|(id, it)| Some((id, it.slot?))) {
                let is_open = !slot.is_closed && world.now_ms() < span.end && span == show.slot_span(slot);
                ensure!(is_open, "a slot that is closed or over is offered: {id}");
            }
        }
        Ok(())
    }
}

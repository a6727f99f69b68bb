//! Checks the limits of add-ons and the resale of day tickets, from the tickets and without their counters.

use std::collections::BTreeMap;

use holdfast_ledger::entities::{Category, Order, Show, Ticket};
use holdfast_ledger::id::{CategoryId, ShowId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;

use super::checks::{Checked, ensure};
use super::world::World;

/// Each add-on's limit for a buyer, after the last entry.
#[derive(Clone, Default)]
pub struct Limits(BTreeMap<CategoryId, u32>);

impl Limits {
    /// Checks that the buyers of the `new` locks are within the limits of their add-ons.
    pub fn check<'a>(&mut self, world: &World, new: impl Iterator<Item = &'a (UserId, Order)>) -> Checked {
        let limit = |category: &Category| Some(category.add_on.limit_in(&world.show_of(category.show)?));
        let add_ons = world.rows::<Category>(Table::Categories).into_iter().filter(|(_, it)| it.is_add_on());
        let limits = add_ons.filter_map(|(key, it)| Some((CategoryId(key.last()), limit(&it)?))).collect();
        let earlier = std::mem::replace(&mut self.0, limits);
        let limited = |ticket: &Ticket| ticket.tagged.limited_add_on.and(ticket.allocation);
        for (buyer, order) in new {
            for own in order.lines.iter().filter_map(|line| limited(&world.ticket_of(line.ticket))) {
                let is_same = |it: &Ticket| limited(it).is_some_and(|it| it == own && it.buyer == Some(*buyer));
                let held = world.count(Table::Tickets, is_same) as u32;
                let max = self.0.get(&own.category).max(earlier.get(&own.category)).copied().unwrap_or(0);
                ensure!(held <= max, "a buyer exceeds the limit of an add-on: {buyer} has {held}, not {max}");
            }
        }
        Ok(())
    }
}

/// Checks that no ticket is offered for resale after its last day.
pub fn check_offers(world: &World) -> Checked {
    for (key, show) in world.rows::<Show>(Table::Shows).into_iter().filter(|_| world.has(Feature::DayResales)) {
        let offers = query::resale_offers(&world.state, ShowId(key.last()), world.now_ms(), None, 100).unwrap();
        for (id, ticket) in offers.rows {
            ensure!(!show.is_after_days(ticket.tagged.days, world.now_ms()), "a past day is offered: {id}");
        }
    }
    Ok(())
}

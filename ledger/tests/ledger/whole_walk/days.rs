//! Checks the days of shows from their tickets, without the counters of their categories.

use holdfast_ledger::entities::{Admission, Category, Holding, Show, Ticket, WaitingParty};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;

use super::checks::{Checked, ensure};
use super::tally::Tally;
use super::world::World;

/// Checks that no day exceeds its show's capacity, and that no waiting party fits once the sweep has nothing left to do.
pub fn check(world: &World, tally: &mut Tally) -> Checked {
    if world.count(Table::Admissions, |it: &Admission| it.tagged.days.is_some()) > 0 {
        tally.meet("a ticket is admitted on several days");
    }
    for (key, show) in world.rows::<Show>(Table::Shows) {
        let (id, Some(capacity)) = (ShowId(key.last()), show.capacity()) else { continue };
        let is_taken = |it: &Ticket| it.show == Some(id) && it.is_standing() && it.holding != Holding::Free;
        let taken: Vec<_> = world.rows(Table::Tickets).into_iter().map(|(_, it)| it).filter(is_taken).collect();
        let on_day =
            |day| taken.iter().filter(|it| it.tagged.days.is_none_or(|days| days.contains(day))).count() as u32;
        let days = 1..=show.day_count();
        for day in days.clone() {
            ensure!(on_day(day) <= capacity, "a day exceeds its capacity: day {day} of {id} has {}", on_day(day));
        }
        for (key, party) in world.rows::<WaitingParty>(Table::WaitingByUser) {
            let awaited = CategoryId(key.last());
            let category: Category = query::category(&world.state, awaited).unwrap().expect("a category");
            let Some(own_capacity) = category.capacity().filter(|_| category.show == id) else { continue };
            let own = taken.iter().filter(|it| it.allocation.is_some_and(|it| it.category == awaited)).count() as u32;
            let mut its_days = days.clone().filter(|day| category.days.is_none_or(|days| days.contains(*day)));
            if own + party.quantity <= own_capacity {
                tally.meet("a party waits for a shared capacity");
                let fits = its_days.all(|day| on_day(day) + party.quantity <= capacity);
                ensure!(!fits || world.state.has_due(), "a place stays free while a party waits: for {category:?}");
            }
        }
    }
    Ok(())
}

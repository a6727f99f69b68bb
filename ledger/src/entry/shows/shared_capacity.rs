//! Keeps the standing categories of a show within its capacity on each day. Since version 11 of the cluster.
//!
//! Each category's `free` is capped at what its fullest day has left, so every check of one category respects the
//! capacity. Only an order of several categories needs [`Entry::check_days`].
//!
//! Stories: "categories share a capacity", "a shared capacity serves its waiting lists", "staff keep within a shared
//! capacity".

use crate::entities::{Category, Days, Occupancy, Share};
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, ShowId};
use crate::limits::PARTY_MAX;
use crate::outcome::Refusal;
use crate::planted::{Bug, at_work};
use crate::storage::store::{StoreError, Write};

impl<S: Write> Entry<'_, S> {
    /// Returns the standing categories of a show, with its add-ons.
    pub fn standing_categories(&mut self, show: ShowId) -> Result<Vec<(CategoryId, &Category)>, StoreError> {
        let ids = &self.cached.shows.required(self.state, *show.as_bytes())?.categories;
        for id in ids {
            self.cached.categories.required(self.state, *id.as_bytes())?;
        }
        let all = ids.iter().filter_map(|id| Some((*id, self.cached.categories.peek(*id.as_bytes())?)));
        Ok(all.filter(|(_, category)| category.capacity().is_some()).collect())
    }

    /// Lets the other categories follow a change of this one's tickets or waiting list. It reads no further row unless
    /// the category shares a capacity.
    pub fn follow_share(&mut self, id: CategoryId) -> Result<(), StoreError> {
        let category = self.cached.categories.required(self.state, *id.as_bytes())?;
        let show = category.share.map(|_| category.show);
        show.map_or(Ok(()), |show| self.share_capacity(show))
    }

    /// Derives the free tickets and the share of each standing category of a show.
    pub fn share_capacity(&mut self, show: ShowId) -> Result<(), StoreError> {
        let capacity = self.show_required(show)?.capacity();
        let categories = self.standing_categories(show)?;
        let rows = || categories.iter().map(|(_, category)| *category);
        let taken = Occupancy::new(capacity, rows());
        let sold = Occupancy::counting(capacity, rows(), |category| category.stock.sold);
        let free = |category: &Category| {
            if category.counted_days().count() > 1 && at_work(Bug::CapacityIgnoresDay) {
                let days = Days::of(category.counted_days().numbers().filter(|number| *number != 2));
                return taken.allows(&Category { days, ..category.clone() }, category.own_free());
            }
            taken.allows(category, category.own_free())
        };
        let promised: Vec<Days> =
            rows().filter(|it| it.has_party_within(free(it))).map(Category::counted_days).collect();
        let mut changes = Vec::new();
        for (id, category) in &categories {
            let share = capacity.filter(|_| !category.is_add_on()).map(|_| Share {
                unsold: sold.allows(category, category.own_free() + category.stock.locked),
                is_promised: promised.iter().any(|days| days.overlap(category.counted_days())),
            });
            if (free(category), share) != (category.stock.free, category.share) {
                changes.push((*id, free(category), share));
            }
        }
        for (id, free, share) in changes {
            let category = self.category_counters(id)?;
            (category.stock.free, category.share) = (free, share);
        }
        Ok(())
    }

    /// Checks that the `wanted` numbers of tickets together fit the capacity of a show, once the `gone` ones have left
    /// it. Categories of other shows are ignored.
    pub fn check_days(
        &mut self,
        show: ShowId,
        wanted: impl IntoIterator<Item = (CategoryId, u32)>,
        gone: &[CategoryId],
    ) -> Result<(), Stop> {
        let capacity @ Some(_) = self.show_required(show)?.capacity() else { return Ok(()) };
        let categories = self.standing_categories(show)?;
        let find = |id: CategoryId| categories.iter().find(|(other, _)| *other == id).map(|(_, category)| *category);
        let wanted: Vec<_> = wanted.into_iter().filter_map(|(id, quantity)| Some((find(id)?, quantity))).collect();
        // Returns what is left for the first of them that does not fit.
        let shortfall = |tickets: fn(&Category) -> u32| {
            let mut occupancy = Occupancy::counting(capacity, categories.iter().map(|(_, it)| *it), tickets);
            gone.iter().filter_map(|id| find(*id)).for_each(|category| occupancy.remove(category, 1));
            wanted.iter().find_map(|(category, quantity)| {
                let allowed = occupancy.allows(category, *quantity);
                occupancy.add(category, allowed);
                (allowed < *quantity).then_some(allowed.min(PARTY_MAX as u32))
            })
        };
        let Some(largest) = shortfall(Category::taken) else { return Ok(()) };
        Err(match shortfall(|category| category.stock.sold) {
            Some(_) => Refusal::SoldOut { largest }.into(),
            None => Refusal::AllHeld { largest }.into(),
        })
    }
}

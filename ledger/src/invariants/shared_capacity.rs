//! Checks the days of shows: none exceeds the capacity, and each category has the share that follows from the others.
//!
//! It counts without [`Occupancy`](crate::entities::Occupancy), so that a fault there shows.

use super::Scan;
use crate::entities::{Category, Share, Show};
use crate::id::ShowId;
use crate::limits::{DAYS_MAX, SHARING_CATEGORIES_MAX};
use crate::query;
use crate::storage::store::{Read, StoreError};

fn admits_on(category: &Category, day: u32) -> bool {
    category.capacity().is_some() && category.days.is_none_or(|days| days.contains(day))
}

impl<S: Read> Scan<'_, S> {
    /// Checks the standing categories of a show. Their locked and sold tickets are checked elsewhere.
    pub(super) fn check_days(&mut self, id: ShowId, show: &Show) -> Result<(), StoreError> {
        let categories = query::categories(self.state, show)?;
        let all = || categories.iter().map(|(_, category)| category);
        let on_day =
            |day, tickets: fn(&Category) -> u32| all().filter(|it| admits_on(it, day)).map(tickets).sum::<u32>();
        let days: Vec<_> = (1..=show.day_count().min(DAYS_MAX))
            .map(|day| (day, on_day(day, Category::taken), on_day(day, |it| it.stock.sold)))
            .collect();
        let capacity = show.capacity().unwrap_or(u32::MAX);
        for (day, taken, _) in &days {
            self.holds(*taken <= capacity, || format!("day {day} of show {id} has {taken} tickets, not {capacity}"));
        }
        let sharing = all().filter(|category| category.share.is_some()).count();
        self.holds(sharing <= SHARING_CATEGORIES_MAX, || format!("{sharing} categories share show {id}"));
        for category in all() {
            let are_days_valid = |last| category.capacity().is_some() && last <= show.day_count();
            self.holds(category.days.is_none_or(|days| are_days_valid(days.last())), || {
                format!("show {id} lacks a day of {category:?}")
            });
            let own_days = || days.iter().filter(|(day, ..)| admits_on(category, *day));
            let free =
                own_days().map(|(_, taken, _)| capacity.saturating_sub(*taken)).fold(category.own_free(), u32::min);
            let unsold = own_days().map(|(.., sold)| capacity.saturating_sub(*sold));
            let is_awaited = |day| all().any(|other| admits_on(other, day) && other.has_fitting_party());
            let share = show.capacity().and(own_days().next()).map(|_| Share {
                unsold: unsold.fold(category.own_free() + category.stock.locked, u32::min),
                is_promised: own_days().any(|(day, ..)| is_awaited(*day)),
            });
            self.holds((category.stock.free, category.share) == (free, share), || {
                format!("show {id} has {category:?}, a scan finds {free} free and {share:?}")
            });
        }
        Ok(())
    }
}

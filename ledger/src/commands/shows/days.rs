//! The rules for the days of a category and the capacity of a show. Since version 11 of the cluster.
//!
//! - Only a standing category names days, and only days that its show has. A show cannot lose a named day.
//! - Days stay as they are while a ticket is locked or sold, or a party waits. Staff exchange such tickets.
//! - Since version 12, days follow only a move of the whole show, which keeps their number. With another first day and
//!   another length, categories keep their dates and get new numbers, so they must have no tickets.
//! - A capacity cannot be set below the tickets of the fullest day. It bounds the number of standing categories.
//!
//! Stories: "categories share a capacity", "days follow their show", "a new first day moves no ticket".

use std::collections::BTreeMap;

use super::put_category::check_unused;
use crate::command::DateDetails;
use crate::entities::{Category, Days, Occupancy, Show};
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, ShowId};
use crate::limits::{CAPACITY_MAX, SHARING_CATEGORIES_MAX};
use crate::outcome::{Bound, Field, Refusal};
use crate::storage::store::Write;
use crate::version::Feature;

pub(super) fn check_capacity(capacity: Option<u32>) -> Result<(), Refusal> {
    if capacity > Some(CAPACITY_MAX) { Err(Refusal::Invalid { field: Field::Capacity }) } else { Ok(()) }
}

fn check_sharing(count: usize) -> Result<(), Stop> {
    if count > SHARING_CATEGORIES_MAX {
        return Err(Refusal::TooMany { what: Bound::SharingCategories, max: SHARING_CATEGORIES_MAX as u32 }.into());
    }
    Ok(())
}

/// Checks a new or changed category of a show. `id` is that of a changed one.
pub(super) fn check_category<S: Write>(
    entry: &mut Entry<S>,
    show: &Show,
    id: Option<CategoryId>,
    category: &Category,
) -> Result<(), Stop> {
    if category.days.is_some_and(|days| category.capacity().is_none() || days.last() > show.day_count()) {
        return Err(Refusal::Invalid { field: Field::Days }.into());
    }
    if show.capacity().is_none() || category.counted_days() == Days::NONE {
        return Ok(());
    }
    let standing = entry.standing_categories(category.show)?;
    check_sharing(1 + standing.iter().filter(|(other, it)| Some(*other) != id && !it.is_add_on()).count())
}

/// The new numbers of the days that categories name.
pub(super) type Renumbered = BTreeMap<CategoryId, Days>;

/// Returns a category's days in its show with other times.
fn days_in(changed: &Show, show: &Show, category: &Category, days: Days) -> Result<Days, Refusal> {
    let (old_count, new_count) = (i64::from(show.day_count()), i64::from(changed.day_count()));
    let later = show.days_until_start_of(changed);
    if later == 0 || old_count == new_count || days == Days::NONE {
        return Ok(days);
    }
    check_unused(category).map_err(|_| Refusal::Invalid { field: Field::FirstDay })?;
    let has_no_common_date = later >= old_count || -later >= new_count;
    if has_no_common_date {
        Ok(days)
    } else {
        days.counted_from(later).ok_or(Refusal::Invalid { field: Field::NamedDay })
    }
}

/// Checks a show's new times, and its new `capacity` if it gets one, against its categories.
pub(super) fn check_show<S: Write>(
    entry: &mut Entry<S>,
    (id, show): (ShowId, &Show),
    date: &DateDetails,
    capacity: Option<u32>,
) -> Result<Renumbered, Stop> {
    let mut renumbered = Renumbered::new();
    if !entry.has(Feature::DayTickets) {
        return Ok(renumbered);
    }
    check_capacity(capacity)?;
    let changed = Show { details: date.details.clone(), extras: date.extras.clone(), ..show.clone() };
    let keeps_dates = entry.has(Feature::KeptDays);
    let standing = entry.standing_categories(id)?;
    for (id, category) in &standing {
        let Some(old) = category.days else { continue };
        let days = if keeps_dates { days_in(&changed, show, category, old)? } else { old };
        if days.last() > changed.day_count() {
            return Err(Refusal::Invalid { field: Field::NamedDay }.into());
        }
        renumbered.extend((days != old).then_some((*id, days)));
    }
    let Some(capacity) = capacity else { return Ok(renumbered) };
    let categories = || standing.iter().map(|(_, category)| *category);
    let taken = Occupancy::new(None, categories()).fullest(Days::ALL).unwrap_or(0);
    if capacity < taken {
        return Err(Refusal::CapacityTooLow { taken }.into());
    }
    check_sharing(categories().filter(|category| !category.is_add_on()).count())?;
    Ok(renumbered)
}

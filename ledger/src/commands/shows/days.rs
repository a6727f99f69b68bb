//! The rules for the days of a category and the capacity of a show. Since version 11 of the cluster.
//!
//! - Only a standing category names days, and only days that its show has. A show cannot lose a named day.
//! - Days stay as they are while a ticket is locked or sold, or a party waits. Staff exchange such tickets.
//! - A capacity cannot be set below the tickets of the fullest day. It bounds the number of standing categories.
//!
//! Stories: "categories share a capacity", "days follow their show".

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

/// Checks a show's new times, and its new `capacity` if it gets one, against its categories.
pub(super) fn check_show<S: Write>(
    entry: &mut Entry<S>,
    (id, show): (ShowId, &Show),
    date: &DateDetails,
    capacity: Option<u32>,
) -> Result<(), Stop> {
    if !entry.has(Feature::DayTickets) {
        return Ok(());
    }
    check_capacity(capacity)?;
    let day_count = Show { details: date.details.clone(), extras: date.extras.clone(), ..show.clone() }.day_count();
    let standing = entry.standing_categories(id)?;
    let categories = || standing.iter().map(|(_, category)| *category);
    if categories().filter_map(|category| category.days).any(|days| days.last() > day_count) {
        return Err(Refusal::Invalid { field: Field::NamedDay }.into());
    }
    let Some(capacity) = capacity else { return Ok(()) };
    let taken = Occupancy::new(None, categories()).fullest(Days::ALL).unwrap_or(0);
    if capacity < taken {
        return Err(Refusal::CapacityTooLow { taken }.into());
    }
    check_sharing(categories().filter(|category| !category.is_add_on()).count())
}

//! The rules for the slots of a show. Since version 12 of the cluster.
//!
//! - Only a standing category without days, in a show of one day, is a slot. It ends within a day of the start.
//! - Its time stays as it is while a ticket is locked or sold, or a party waits. It can be closed at any time.
//! - A new start on the same day keeps each slot's time on the clock, or is rejected. It is no move for buyers who all
//!   have a slot. On another day, slots keep their distance to the start, and those named by their time are renamed.
//!
//! Stories: "a slot sells until it ends", "a closed slot sells nothing", "slots keep their time on the clock".

use std::collections::{BTreeMap, BTreeSet};

use crate::command::DateDetails;
use crate::entities::{Category, NewClock, Show, Slot};
use crate::entry::{Entry, Stop};
use crate::id::CategoryId;
use crate::identity::{keeps_tickets, normalised};
use crate::outcome::{Field, Refusal};
use crate::show_times::lasts_several_days;
use crate::storage::store::Write;

/// Checks a new or changed category of a show.
pub(super) fn check_category(show: &Show, category: &Category) -> Result<(), Refusal> {
    let may_be_slot = category.capacity().is_some() && category.days.is_none() && show.day_count() == 1;
    category.slot.is_none_or(|slot| may_be_slot && slot.is_valid()).ok_or(Refusal::Invalid { field: Field::Slot })
}

/// The slots of a show that gets new details.
#[derive(Default)]
pub(super) struct Retimed {
    /// The slots that have another distance to the start.
    pub slots: BTreeMap<CategoryId, Slot>,
    /// The new names of slots, in an order in which no two have the same one.
    pub names: Vec<(CategoryId, String)>,
    /// Whether every ticket keeps its time and its place.
    pub keeps_tickets: bool,
}

/// Checks a show's new times against its slots. Without `clock`, the venue's clocks are those of UTC.
pub(super) fn check_show<S: Write>(
    entry: &mut Entry<S>,
    show: &Show,
    date: &DateDetails,
    clock: Option<NewClock>,
) -> Result<Retimed, Stop> {
    let Some(slots) = &show.tagged.slots else { return Ok(Retimed::default()) };
    let (clock, version, starts_ms) = (clock.unwrap_or_default(), entry.state.meta.version, date.details.starts_ms);
    if date.extras.ends_ms.is_some_and(|ends_ms| lasts_several_days(starts_ms, ends_ms)) {
        return Err(Refusal::Invalid { field: Field::SlotDays }.into());
    }
    show.categories.iter().try_for_each(|id| entry.category_required(*id).map(drop))?;
    let cached = |id: &CategoryId| Some((*id, entry.cached.categories.peek(*id.as_bytes())?));
    let categories: Vec<_> = show.categories.iter().filter_map(cached).collect();
    let Some(later) = clock.later_on_same_day(show.details.starts_ms, starts_ms) else {
        let names = new_names(&categories, clock.minutes(show.details.starts_ms, starts_ms));
        return Ok(Retimed { names, ..Retimed::default() });
    };
    let retimed = slots.iter().map(|(id, slot)| Some((*id, slot.with_later_start(later)?)));
    let slots = retimed.collect::<Option<_>>().ok_or(Refusal::Invalid { field: Field::SlotStart })?;
    let (details, address) = (&date.details, &date.extras.address);
    let keeps_tickets = keeps_tickets(show, categories.iter().map(|(_, it)| *it), (details, address), clock, version);
    Ok(Retimed { slots, names: Vec::new(), keeps_tickets })
}

/// Returns the new names of the slots that are named by their time, or none if two categories would have the same.
/// `starts` are the old and the new start on the clock, in minutes.
fn new_names(categories: &[(CategoryId, &Category)], starts: [i64; 2]) -> Vec<(CategoryId, String)> {
    let [from, to] = starts.map(|minutes| minutes.rem_euclid(Slot::END_MAX.into()) as u32);
    let name = |minutes: u32| format!("{:02}:{:02}", minutes / 60 % 24, minutes % 60);
    let (mut renamed, mut names) = (Vec::new(), BTreeSet::new());
    for (id, category) in categories {
        let slot = category.slot.filter(|slot| from != to && category.name == name(from + slot.after));
        renamed.extend(slot.map(|slot| (slot.after, *id)));
        if !names.insert(slot.map_or_else(|| normalised(&category.name), |slot| normalised(&name(to + slot.after)))) {
            return Vec::new();
        }
    }
    renamed.sort_unstable();
    if to > from {
        renamed.reverse();
    }
    renamed.into_iter().map(|(after, id)| (id, name(to + after))).collect()
}

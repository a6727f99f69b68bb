//! The rules for the slots of a show. Since version 12 of the cluster.
//!
//! - Only a standing category without days, in a show of one day, is a slot. It ends within a day of the start.
//! - Its time stays as it is while a ticket is locked or sold, or a party waits. It can be closed at any time.
//! - A new start on the same day keeps each slot's time on the clock, or is rejected. It is no move for buyers who all
//!   have a slot. On another day, slots keep their distance to the start.
//!
//! Stories: "a slot sells until it ends", "a closed slot sells nothing", "slots keep their time on the clock".

use std::collections::BTreeMap;

use crate::command::DateDetails;
use crate::entities::{Category, NewClock, Show, ShowDetails, Slot};
use crate::entry::{Entry, Stop};
use crate::id::CategoryId;
use crate::identity;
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
    /// Whether every ticket keeps its time and its place.
    pub keeps_tickets: bool,
}

/// Checks a show's new times against its slots. Without `clock`, the venue's clocks are those of UTC.
pub(super) fn check_show<S: Write>(
    entry: &mut Entry<S>,
    show: &Show,
    DateDetails { details, extras, .. }: &DateDetails,
    clock: Option<NewClock>,
) -> Result<Retimed, Stop> {
    let Some(slots) = &show.tagged.slots else { return Ok(Retimed::default()) };
    if extras.ends_ms.is_some_and(|ends_ms| lasts_several_days(details.starts_ms, ends_ms)) {
        return Err(Refusal::Invalid { field: Field::SlotDays }.into());
    }
    let starts_ms = show.details.starts_ms;
    let Some(later) = clock.unwrap_or_default().later_on_same_day(starts_ms, details.starts_ms).filter(|it| *it != 0)
    else {
        return Ok(Retimed::default());
    };
    let retimed = slots.iter().map(|(id, slot)| Some((*id, slot.with_later_start(later)?)));
    let slots = retimed.collect::<Option<_>>().ok_or(Refusal::Invalid { field: Field::SlotStart })?;
    let at_old_start = ShowDetails { starts_ms, ..details.clone() };
    let mut keeps_tickets = details.zone == show.details.zone
        && !identity::is_move(show, &at_old_start, &extras.address, entry.state.meta.version);
    for id in &show.categories {
        let category = entry.category_required(*id)?;
        keeps_tickets &= category.slot.is_some() || category.is_add_on();
    }
    Ok(Retimed { slots, keeps_tickets })
}

//! `DeleteCategory`: deletes a category of a show, or of all coming dates of its production. By its organiser. Since
//! version 7 of the cluster.
//!
//! - Rejected while a ticket of it is locked or sold, or a party waits for it.
//! - Its rows stay, because ended orders refer to them. Its name and its seats can be used again.
//!
//! Stories: "a draft and a category are deleted", "a seat of a deleted category is not given out".

use super::create_show::own_show;
use super::put_category::check_unused;
use crate::entities::Show;
use crate::entry::emit::category_event;
use crate::entry::shows::productions::on_date;
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::{CategoryId, ShowId};
use crate::limits::CATEGORIES_PER_SHOW_MAX;
use crate::outcome::{Bound, Refusal, Reply};
use crate::storage::store::{StoreError, Write};

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    show_id: ShowId,
    id: CategoryId,
    all_dates: bool,
) -> Decided {
    let show = own_show(entry, caller, show_id)?;
    entry.check_not_cancelled(Some(show_id))?;
    if !show.categories.contains(&id) {
        return Err(Refusal::CategoryNotFound.into());
    }
    check(entry, &show, id)?;
    let (name, mut ids) = (entry.category_required(id)?.name.clone(), vec![id]);
    for (other_id, other) in entry.other_dates(show_id, &show, all_dates)? {
        if let Some(namesake) = entry.category_named(&other, &name)? {
            on_date(other_id, &other, check(entry, &other, namesake))?;
            ids.push(namesake);
        }
    }
    ids.into_iter().try_for_each(|id| delete(entry, id))?;
    Ok(Reply::Category { category: id, version: entry.category_required(id)?.version })
}

fn check<S: Write>(entry: &mut Entry<S>, show: &Show, id: CategoryId) -> Result<(), Stop> {
    check_unused(entry.category_required(id)?)?;
    let max = CATEGORIES_PER_SHOW_MAX as u32;
    if show.past.categories_deleted >= max {
        return Err(Refusal::TooMany { what: Bound::Categories, max }.into());
    }
    Ok(())
}

fn delete<S: Write>(entry: &mut Entry<S>, id: CategoryId) -> Result<(), StoreError> {
    let mut category = entry.category_required(id)?.clone();
    category.version = entry.next_version(id.0, category.version);
    entry.category_counters(id)?.version = category.version;
    entry.follow_section(Some((category.show, category.name.as_str())), None)?;
    let show = entry.show_counters(category.show)?;
    show.categories.retain(|other| *other != id);
    show.past.categories_deleted += 1;
    let deleted = category_event(EventType::CategoryDeleted, id, &category, show.currency);
    entry.emit(deleted)?;
    entry.follow_slot(category.show, id, None)
}

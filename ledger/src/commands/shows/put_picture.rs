//! `PutPicture`: sets or removes the picture of a show. By its organiser. Since version 6 of the cluster.
//!
//! Since version 12, an operator does so for an open show, and that is audited.
//!
//! Stories: "a show is drafted and published", "an operator gives an open show pictures".

use super::create_show::own_show;
use crate::command::NewPicture;
use crate::entities::{AuditAction, PictureSize, Show};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::ShowId;
use crate::limits::{PICTURE_LARGE_BYTES_MAX, PICTURE_SMALL_BYTES_MAX};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    picture: Option<&NewPicture>,
) -> Decided {
    let show = pictured_show(entry, caller, id)?;
    let (large, small) = (keys::picture(id, PictureSize::Large), keys::picture(id, PictureSize::Small));
    match picture {
        Some(picture) if !fits(picture) => return Err(Refusal::Invalid { field: Field::Picture }.into()),
        Some(picture) => {
            entry.state.put(Table::Pictures, &large, &picture.large)?;
            entry.state.put(Table::Pictures, &small, &picture.small)?;
        }
        None if show.picture_version.is_none() => return Ok(Reply::Show { show: id, version: show.version }),
        None => {
            entry.state.remove(Table::Pictures, &large)?;
            entry.state.remove(Table::Pictures, &small)?;
        }
    }
    // Browsers keep a picture under its version for good, and an open show has no versions.
    let time_ms = entry.now_ms().max(show.picture_version.map_or(0, |earlier| earlier + 1));
    change_picture(entry, caller, id, |show| {
        show.picture_version = picture.map(|_| if show.organiser.is_some() { show.version } else { time_ms });
    })
}

/// Returns a show whose pictures the caller may change.
pub(super) fn pictured_show<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId) -> Result<Show, Stop> {
    let is_operator = caller.operator().is_ok() && entry.has(Feature::Listings);
    match entry.show(id)?.filter(|show| is_operator && show.organiser.is_none()) {
        Some(show) => Ok(show.clone()),
        None => own_show(entry, caller, id),
    }
}

/// Changes a show that has got or lost a picture.
pub(super) fn change_picture<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    change: impl FnOnce(&mut Show),
) -> Decided {
    let version = entry.update_show(id, EventType::ShowUpdated, change)?;
    if entry.show_required(id)?.organiser.is_none() {
        entry.audit_show(caller, AuditAction::SetPicture, id)?;
    }
    Ok(Reply::Show { show: id, version })
}

fn fits(picture: &NewPicture) -> bool {
    (1..=PICTURE_LARGE_BYTES_MAX).contains(&picture.large.0.len())
        && (1..=PICTURE_SMALL_BYTES_MAX).contains(&picture.small.0.len())
}

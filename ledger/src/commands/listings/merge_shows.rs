//! `MergeShows`: gives the tickets of an open show the name, venue and start of another. By an operator. Since version 12
//! of the cluster.
//!
//! - Both shows are open, and neither is cancelled, suspended or has begun. The target is not merged itself, and its
//!   tickets have not all moved away.
//! - From the first command on, the old show is not listed, takes no ticket, and grants no lock or offer.
//! - One command moves a batch, as `entry/listings/relocation.rs` describes, and is repeated until it changes nothing.
//!   Withdrawn tickets and their sellers' gates move too. A ticket stays if the target has its seat, and so do the rest
//!   of its order, and of its listing if that has a rule.
//! - The target gets the old show's picture and that of its venue, unless it has its own.
//! - `LiftMerge` lets the old show sell again, and moves nothing back. A seller who sends a sold ticket may correct it to
//!   the show that it has come from, although it otherwise keeps the name of its event.
//!
//! Stories: "an operator merges two open shows", "a merge needs two coming open shows", "a batch of a merge parts no
//! order", "a ticket that a merge leaves behind is offered to nobody", "a wrong merge is lifted".

use crate::entities::{Picture, PictureSize, Show, VenuePicture};
use crate::entry::listings::relocation::Destination;
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::event::EventType;
use crate::id::ShowId;
use crate::outcome::{Refusal, Reply};
use crate::query::check_merge;
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn merge<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId, into: ShowId) -> Decided {
    caller.operator()?;
    let (show, target) = (found(entry, id)?, found(entry, into)?);
    check_merge(entry.state, (id, &show), (into, &target), entry.now_ms())?;
    let begins = show.tagged.merged_into.is_none();
    if begins {
        entry.update_show(id, EventType::ShowUpdated, |show| show.tagged.merged_into = Some(into))?;
        copy_missing_pictures(entry, id, into)?;
    }
    let batch = entry.relocate(id, &Destination::Show(into, Box::new(target.details)))?;
    match batch.refusal {
        _ if begins || batch.moved > 0 => Ok(Reply::Done),
        None | Some(Refusal::SeatTaken { .. }) => unchanged(),
        Some(refusal) => Err(refusal.into()),
    }
}

pub(crate) fn lift<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId) -> Decided {
    caller.operator()?;
    if found(entry, id)?.tagged.merged_into.is_none() {
        return unchanged();
    }
    // Without tickets, a successor would still lead its visitors to the target.
    entry.update_show(id, EventType::ShowUpdated, |show| (show.tagged.merged_into, show.successor) = (None, None))?;
    Ok(Reply::Done)
}

fn copy_missing_pictures<S: Write>(entry: &mut Entry<S>, from: ShowId, to: ShowId) -> Result<(), Stop> {
    if found(entry, from)?.picture_version.is_some() && found(entry, to)?.picture_version.is_none() {
        for size in [PictureSize::Large, PictureSize::Small] {
            let picture: Picture = entry.state.row_required(Table::Pictures, &keys::picture(from, size))?;
            entry.state.put(Table::Pictures, &keys::picture(to, size), &picture)?;
        }
        let now_ms = entry.now_ms();
        entry.update_show(to, EventType::ShowUpdated, |show| show.picture_version = Some(now_ms))?;
    }
    let venue = |show: ShowId| entry.state.row::<VenuePicture>(Table::VenuePictures, show.as_bytes());
    if let (Some(picture), None) = (venue(from)?, venue(to)?) {
        entry.state.put(Table::VenuePictures, to.as_bytes(), &picture)?;
    }
    Ok(())
}

fn found<S: Write>(entry: &mut Entry<S>, id: ShowId) -> Result<Show, Stop> {
    Ok(entry.show(id)?.ok_or(Refusal::ShowNotFound)?.clone())
}

//! `PutPicture`: sets or removes the picture of a show. By its organiser. Since version 6 of the cluster.
//!
//! Story: "a show is drafted and published".

use super::create_show::own_show;
use crate::command::NewPicture;
use crate::entities::PictureSize;
use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::ShowId;
use crate::limits::{PICTURE_LARGE_BYTES_MAX, PICTURE_SMALL_BYTES_MAX};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    picture: Option<&NewPicture>,
) -> Decided {
    let show = own_show(entry, caller, id)?;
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
    let version =
        entry.update_show(id, EventType::ShowUpdated, |show| show.picture_version = picture.map(|_| show.version))?;
    Ok(Reply::Show { show: id, version })
}

fn fits(picture: &NewPicture) -> bool {
    (1..=PICTURE_LARGE_BYTES_MAX).contains(&picture.large.0.len())
        && (1..=PICTURE_SMALL_BYTES_MAX).contains(&picture.small.0.len())
}

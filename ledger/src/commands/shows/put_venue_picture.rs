//! `PutVenuePicture`: sets or removes the picture of a show's venue. By its organiser. Since version 7 of the cluster.
//!
//! Since version 12, an operator does so for an open show.
//!
//! Stories: "positions are corrected", "an operator gives an open show pictures".

use super::put_picture::{change_picture, pictured_show};
use crate::entities::VenuePicture;
use crate::entry::{Caller, Decided, Entry};
use crate::id::ShowId;
use crate::limits::PICTURE_LARGE_BYTES_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    picture: Option<&VenuePicture>,
) -> Decided {
    let show = pictured_show(entry, caller, id)?;
    if picture.is_some_and(|picture| !fits(picture)) {
        return Err(Refusal::Invalid { field: Field::Picture }.into());
    }
    let old: Option<VenuePicture> = entry.state.row(Table::VenuePictures, id.as_bytes())?;
    match picture {
        _ if old.as_ref() == picture => return Ok(Reply::Show { show: id, version: show.version }),
        Some(picture) => entry.state.put(Table::VenuePictures, id.as_bytes(), picture)?,
        None => entry.state.remove(Table::VenuePictures, id.as_bytes())?,
    }
    change_picture(entry, caller, id, |_| {})
}

fn fits(venue: &VenuePicture) -> bool {
    (1..=PICTURE_LARGE_BYTES_MAX).contains(&venue.picture.0.len()) && venue.width > 0 && venue.height > 0
}

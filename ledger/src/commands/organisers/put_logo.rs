//! `PutOrganiserLogo`: sets or removes an organiser's logo. By the organiser or a manager. Since version 9 of the
//! cluster.
//!
//! Story: "an organiser has a logo".

use xxhash_rust::xxh3::xxh3_64;

use crate::command::NewLogo;
use crate::entities::{LogoInfo, Permission};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::limits::PICTURE_SMALL_BYTES_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::query;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, logo: Option<&NewLogo>) -> Decided {
    caller.seller()?;
    let organiser = entry.workplace(caller, Permission::Shows)?;
    let key = organiser.as_bytes();
    match logo {
        Some(NewLogo { picture, width, height }) => {
            entry.check_may_sell(organiser)?;
            if !(1..=PICTURE_SMALL_BYTES_MAX).contains(&picture.0.len()) {
                return Err(Refusal::Invalid { field: Field::Picture }.into());
            }
            let info = LogoInfo { version: xxh3_64(&picture.0), width: *width, height: *height };
            entry.state.put(Table::OrganiserLogos, key, &info)?;
            entry.state.put(Table::OrganiserLogoFiles, key, picture)?;
        }
        None if query::organiser_logo(entry.state, organiser)?.is_none() => return unchanged(),
        None => {
            entry.state.remove(Table::OrganiserLogos, key)?;
            entry.state.remove(Table::OrganiserLogoFiles, key)?;
        }
    }
    Ok(Reply::Organiser { organiser })
}

//! `DeleteShow`: deletes a draft. By its organiser. Since version 7 of the cluster.
//!
//! A draft may have more seats than one entry can remove. So its rows stay, and count against the organiser's limits,
//! but no command or query finds them. Its pictures are removed, and its waiting room closes.
//! A draft with imported tickets is rejected, and so is a date of a season.
//!
//! Story: "a draft and a category are deleted".

use super::create_show::own_show;
use crate::entities::{PictureSize, ShowStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::ShowId;
use crate::outcome::{Refusal, Reply, SeasonRefusal};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId) -> Decided {
    let show = own_show(entry, caller, id)?;
    if show.status != ShowStatus::Draft {
        return Err(Refusal::NotDraft.into());
    }
    if !show.seasons().is_empty() {
        return Err(SeasonRefusal::HasDate.into());
    }
    let has_imports = entry.has(Feature::ImportedOrders);
    for category in show.categories.iter().filter(|_| has_imports) {
        let sold = entry.category_required(*category)?.stock.sold;
        if sold > 0 {
            return Err(Refusal::CategoryInUse { locked: 0, sold }.into());
        }
    }
    for size in [PictureSize::Large, PictureSize::Small].into_iter().filter(|_| show.picture_version.is_some()) {
        entry.state.remove(Table::Pictures, &keys::picture(id, size))?;
    }
    entry.remove_venue_map(id)?;
    entry.state.set_mark(Table::RoomsActive, id.as_bytes(), false)?;
    let version = entry.update_show(id, EventType::ShowDeleted, |show| {
        (show.past.is_deleted, show.picture_version, show.room_active) = (true, None, false);
    })?;
    Ok(Reply::Show { show: id, version })
}

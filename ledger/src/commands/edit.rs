//! `Edit`: changes some fields of an entity, and keeps the others as they are at this entry. Since version 9 of the
//! cluster.
//!
//! An edit has no rules of its own. It becomes the command that replaces the whole entity, with that command's actors,
//! refusals and audit.
//!
//! Stories: "concurrent edits all stay", "edits of an account and a room all stay".

use super::rooms::put_room::check_manager;
use super::shows::create_show::own_show;
use crate::command::{Command, Edit};
use crate::entities::Permission;
use crate::entry::{Caller, Entry, Stop, settle};
use crate::query::{self, CachedEntities};
use crate::storage::store::Write;
use crate::version::Feature;

/// Returns the command that takes the place of an edit, or `None` for any other command.
pub(crate) fn merged<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    command: &Command,
) -> Result<Option<Command>, Stop> {
    let Command::Edit { edit, tagged } = command else { return Ok(None) };
    let has_remarks = tagged.note.is_some() || tagged.face_value_minor.is_some();
    let has_timed = tagged.slot.is_some() || tagged.is_closed.is_some() || tagged.sets.is_some();
    let is_too_new = has_remarks && !entry.has(Feature::Listings) || has_timed && !entry.has(Feature::TimedEntry);
    if !entry.has(edit.feature()) || is_too_new {
        return Ok(None);
    }
    let mut cached = CachedEntities::default();
    match &**edit {
        Edit::Category { show, category, .. } => {
            let show = own_show(entry, caller, *show)?;
            if show.categories.contains(category) {
                cached.category = Some((entry.category_required(*category)?.clone(), show.currency));
            }
        }
        Edit::Ticket(edit) => {
            caller.user()?;
            cached.ticket = entry.ticket_seen(edit.ticket)?;
            if let Some(saved) = &cached.ticket {
                cached.is_own_ticket = settle(entry.permit(caller, saved.seller, Permission::Shows))?.is_ok();
            }
        }
        Edit::NextPrice(ticket) => cached.ticket = entry.ticket_seen(*ticket)?,
        Edit::Room(edit) => cached.room = entry.cached.rooms.get(entry.state, *edit.show.as_bytes())?.map(|it| it.mode),
        Edit::RoomCutOff { show, .. } => {
            caller.operator().or_else(|_| caller.seller().map(drop))?;
            // A stranger learns nothing of a draft's room.
            if settle(check_manager(entry, caller, *show))?.unwrap_or(false) {
                cached.room = entry.cached.rooms.get(entry.state, *show.as_bytes())?.map(|it| it.mode);
            }
        }
        _ => {}
    }
    Ok(Some(query::merged(entry.state, caller.principal().ok(), &edit.with_fields(tagged), cached)??))
}

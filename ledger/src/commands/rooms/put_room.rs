//! `PutRoom` and `CloseRoom`: activate a show's waiting room or change its mode, and close it. By the organiser or an
//! operator. Since version 6 of the cluster.
//!
//! - The first `PutRoom` fixes the secrets. Later ones keep them, and the frontier too.
//! - The room opens with the sale, or at once if that has begun.
//! - A closed room keeps its record, and the show is sold without passes.
//!
//! Story: "a waiting room guards every lock".

use crate::entities::{Room, RoomMode, RoomSecrets};
use crate::entry::rooms::draws::opening_ms;
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::id::ShowId;
use crate::outcome::{Refusal, Reply, RoomRefusal};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    mode: RoomMode,
    secrets: RoomSecrets,
) -> Decided {
    let is_active = check_manager(entry, caller, id)?;
    entry.check_not_cancelled(Some(id))?;
    let now_ms = entry.now_ms();
    match entry.cached.rooms.get(entry.state, *id.as_bytes())?.map(|room| room.mode) {
        Some(current) if current == mode && is_active => return unchanged(),
        Some(_) => entry.change_room(id, |room| room.mode = mode)?,
        None => {
            let room = Room::new(mode, secrets, opening_ms(entry.show_required(id)?, now_ms), now_ms);
            entry.cached.rooms.insert(*id.as_bytes(), room);
        }
    }
    entry.show_counters(id)?.room_active = true;
    entry.state.set_mark(Table::RoomsActive, id.as_bytes(), true)?;
    Ok(Reply::Done)
}

pub(crate) fn close<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId) -> Decided {
    if !check_manager(entry, caller, id)? {
        entry.cached.rooms.get(entry.state, *id.as_bytes())?.ok_or(RoomRefusal::NotFound)?;
        return unchanged();
    }
    entry.change_room(id, |room| room.counts.closures = room.counts.closures.saturating_add(1))?;
    entry.show_counters(id)?.room_active = false;
    entry.state.unmark(Table::RoomsActive, id.as_bytes())?;
    Ok(Reply::Done)
}

/// Checks that the caller may manage the room of this organised show. Returns whether it is active.
pub(crate) fn check_manager<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId) -> Result<bool, Stop> {
    if caller.operator().is_err() {
        caller.seller()?;
        entry.permitted_show(caller, id, crate::entities::Permission::Shows)?;
    }
    let show = entry.show(id)?.ok_or(Refusal::ShowNotFound)?;
    if show.organiser.is_some() { Ok(show.room_active) } else { Err(Refusal::NotOwner.into()) }
}

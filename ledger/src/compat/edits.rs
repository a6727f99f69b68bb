//! Edits in a cluster below version 9, where the node merges them with the stored entity.

use crate::command::{Command, Edit};
use crate::entities::{Permission, Principal};
use crate::outcome::Refusal;
use crate::query::{CachedEntities, category, may, merged, room, show, ticket};
use crate::state::State;
use crate::storage::store::{Read, StoreError};

/// Returns the command that replaces the whole entity, for a cluster that is too old for edits. A change that comes
/// between this read and that command is lost.
pub fn whole_command<S: Read>(
    state: &State<S>,
    principal: Principal,
    edit: &Edit,
) -> Result<Result<Command, Refusal>, StoreError> {
    let mut stored = CachedEntities::default();
    match edit {
        Edit::Category { show: id, category: category_id, .. } => {
            let show = show(state, *id)?.filter(|show| show.categories.contains(category_id));
            stored.category = category(state, *category_id)?.zip(show.map(|show| show.currency));
        }
        Edit::Ticket(edit) => {
            stored.ticket = ticket(state, edit.ticket)?;
            if let Some(saved) = &stored.ticket {
                stored.is_own_ticket = may(state, principal, saved.seller, Permission::Shows)?;
            }
        }
        Edit::NextPrice(id) => stored.ticket = ticket(state, *id)?,
        Edit::Room(edit) => stored.room = room(state, edit.show)?.map(|room| room.mode),
        _ => {}
    }
    merged(state, Some(principal), edit, stored)
}

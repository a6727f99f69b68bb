//! `ChooseWorkplace`: chooses the organiser for whom a user works: themselves, or one on whose staff they are. By the
//! user. Since version 7 of the cluster.
//!
//! The choice decides only about requests that name no organiser, show or ticket. It gives no rights.
//!
//! Story: "staff work for an organiser".

use crate::entities::Permission;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::UserId;
use crate::outcome::Reply;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, organiser: UserId) -> Decided {
    let user = caller.user()?;
    entry.permit(caller, organiser, Permission::View)?;
    if entry.state.chosen_workplace(user)? == organiser {
        return unchanged();
    }
    match organiser == user {
        true => entry.state.remove(Table::Workplaces, user.as_bytes())?,
        false => entry.state.put(Table::Workplaces, user.as_bytes(), &organiser)?,
    }
    entry.announce_account(user)?;
    Ok(Reply::Done)
}

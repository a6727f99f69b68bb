//! `SetRoles`: sets the rights of a user beyond buying. By an operator or the cluster.
//!
//! The epoch rises and the sessions end, so authentications with the old roles no longer count.
//!
//! Story: "demoted operator is refused".

use crate::entities::Roles;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::UserId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: UserId, roles: Roles) -> Decided {
    caller.operator()?;
    let mut user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    if user.roles == roles {
        return unchanged();
    }
    if !roles.operator_admin {
        entry.check_administrator_remains(caller, id)?;
    }
    entry.list_administrator(id, roles.operator_admin)?;
    entry.close_sessions(id, &mut user)?;
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| {
        user.roles = roles;
        user.epoch += 1;
    })?;
    Ok(Reply::Done)
}

//! `SignOut`: ends one of the user's own sessions. If it has already ended, nothing changes.
//!
//! Story: "signed out is signed out".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::SessionId;
use crate::outcome::Reply;
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, session: SessionId) -> Decided {
    let id = caller.user()?;
    let key = keys::pair(id.0, session.0);
    if entry.state.store.get(Table::Sessions, &key)?.is_none() {
        return unchanged();
    }
    let mut user = entry.user_required(id)?;
    entry.close_session(&key, &mut user)?;
    entry.put_user(id, &user);
    Ok(Reply::Done)
}

//! `RefreshSession`: extends a session in use to its full lifetime from now. By its user.
//!
//! At most once a minute. More frequent commands change nothing.
//!
//! Story: "sessions are listed refreshed and ended".

use crate::entities::Session;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

const REFRESH_INTERVAL_MS: u64 = 60_000;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Decided {
    let (user, id) = caller.session()?;
    let key = keys::pair(user.0, id.0);
    let session: Session = entry.state.row_required(Table::Sessions, &key)?;
    let refreshed_ms = entry.now_ms();
    if refreshed_ms < session.refreshed_ms + REFRESH_INTERVAL_MS {
        return unchanged();
    }
    let expires_ms = refreshed_ms + entry.state.meta.policy.session_ttl_ms;
    let row = entry.user_required(user)?;
    let mut holders = entry.state.holders((user, &row), id)?;
    holders.extend(entry.state.linked_by_owner(row.linked(), id)?.into_iter().map(|(owner, _)| owner));
    for holder in holders {
        let key = keys::pair(holder.0, id.0);
        let copy: Session = entry.state.row_required(Table::Sessions, &key)?;
        entry.state.put(Table::Sessions, &key, &Session { refreshed_ms, expires_ms, ..copy })?;
    }
    Ok(Reply::Done)
}

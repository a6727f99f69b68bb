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
    let session = Session { refreshed_ms, expires_ms, ..session };
    let row = entry.user_required(user)?;
    for holder in entry.state.holders((user, &row), id)? {
        entry.state.put(Table::Sessions, &keys::pair(holder.0, id.0), &session)?;
    }
    Ok(Reply::Done)
}

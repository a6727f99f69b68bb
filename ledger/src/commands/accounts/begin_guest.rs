//! `BeginGuest`: creates a user without a password or an address, and their first session. By anybody. Since version 6
//! of the cluster.
//!
//! A guest may only buy. The sweep deletes one who has not ordered within a day.
//!
//! Story: "a guest buys and claims an account".

use crate::entities::{Guest, Personal, User};
use crate::entry::{Decided, Entry};
use crate::id::{SessionId, UserId};
use crate::limits::GUEST_TTL_MS;
use crate::outcome::Reply;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, agent: &str) -> Decided {
    let (user, session) = create(entry, agent)?;
    Ok(Reply::SignedIn { user, session, epoch: 0 })
}

pub(super) fn create<S: Write>(entry: &mut Entry<S>, agent: &str) -> Result<(UserId, SessionId), StoreError> {
    let id = UserId(entry.mint());
    let personal = Personal { email: String::new(), password_hash: String::new() };
    entry.state.insert(Table::Personal, id.as_bytes(), &personal)?;
    let mut guest = Guest { expires_ms: None, orders: 0, received: 0, proven: None };
    entry.set_guest_end(id, &mut guest, Some(entry.now_ms() + GUEST_TTL_MS))?;
    let mut user = User::new(entry.now_ms());
    (user.roles.seller, user.guest) = (false, Some(guest));
    let session = entry.open_session(id, &mut user, agent)?;
    entry.create_user(id, &user)?;
    Ok((id, session))
}

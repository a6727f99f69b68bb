//! `SignIn`: opens a session for a user whose password the proposer has checked. By anybody.
//!
//! - The password was checked under an epoch. If a ban, a change of roles or an erasure came since, the check does not
//!   count.
//! - If there are too many sessions, the oldest one ends.
//! - Since version 7, a verified account receives the guest orders of its address.
//!
//! Story: "banned after authentication".

use super::collect_guest_orders::collect;
use crate::entry::{Decided, Entry};
use crate::id::UserId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, id: UserId, epoch: u32, agent: &str) -> Decided {
    let mut user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    if user.banned {
        return Err(Refusal::Banned.into());
    }
    if user.epoch != epoch {
        return Err(Refusal::NotSignedIn.into());
    }
    let session = entry.open_session(id, &mut user, agent)?;
    entry.put_user(id, &user);
    collect(entry, id)?;
    Ok(Reply::SignedIn { user: id, session, epoch })
}

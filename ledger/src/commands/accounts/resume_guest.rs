//! `ResumeGuest`: opens a session for a guest with an emailed link, which the proposer has checked. By anybody. Since
//! version 6 of the cluster.
//!
//! The link is valid while the user is a guest with the address to which it was sent. Only the new session has proved
//! the address: whoever typed it may be somebody else.
//!
//! Since version 7, the guest receives the purchases of the address's other guests. Their other sessions then end, or
//! anybody could get those purchases by typing the address.
//!
//! Stories: "a guest buys and claims an account", "a link opens all orders of its address".

use super::collect_guest_orders::collect;
use crate::email;
use crate::entities::{Guest, Personal};
use crate::entry::{Decided, Entry};
use crate::event::EventType;
use crate::id::UserId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, id: UserId, email: &str, agent: &str) -> Decided {
    let mut user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::RequestNotFound)?;
    let guest = user.guest.ok_or(Refusal::RequestNotFound)?;
    let personal: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    if personal.email.is_empty() || email::folded(&personal.email) != email::folded(email) {
        return Err(Refusal::RequestNotFound.into());
    }
    if user.banned {
        return Err(Refusal::Banned.into());
    }
    let session = entry.open_session(id, &mut user, agent)?;
    user.guest = Some(Guest { proven: Some(session), ..guest });
    match user.verified {
        true => entry.put_user(id, &user),
        false => entry.update_user(id, &mut user, EventType::UserUpdated, |user| user.verified = true)?,
    }
    if collect(entry, id)? {
        user = entry.user_required(id)?;
        entry.close_other_sessions(id, &mut user, session)?;
        entry.put_user(id, &user);
    }
    Ok(Reply::SignedIn { user: id, session, epoch: user.epoch })
}

//! `ResumeGuest`: opens a session for a guest with an emailed link, which the proposer has checked. By anybody. Since
//! version 6 of the cluster.
//!
//! The link is valid while the user is a guest with the address to which it was sent. Only the new session has proved
//! the address: whoever typed it may be somebody else.
//!
//! Since version 7, the guest receives the purchases of the address's other guests. Their other sessions then end, or
//! anybody could get those purchases by typing the address.
//!
//! Since version 8, sessions that have proved the address stay. So the link opens the guest who has proved it before,
//! and its own guest joins them.
//!
//! Since version 12, only the fresh link of "Find my tickets" is sent as this command, and the others as `OpenOrders`. A
//! session that proved the address before has ended, because a forwarded ticket may have begun it. The orders of guests
//! who cannot join, as while they pay, are opened as by their own links.
//!
//! Stories: "a guest buys and claims an account", "a link opens all orders of its address", "a links session ends at
//! version 12".

use super::collect_guest_orders::{collect, join};
use crate::email;
use crate::entities::{Guest, Personal};
use crate::entry::{Decided, Entry, settle};
use crate::event::EventType;
use crate::id::{SessionId, UserId};
use crate::limits::LINKED_ORDERS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, id: UserId, email: &str, agent: &str) -> Decided {
    let user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::RequestNotFound)?;
    user.guest.ok_or(Refusal::RequestNotFound)?;
    let personal: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    if personal.email.is_empty() || email::folded(&personal.email) != email::folded(email) {
        return Err(Refusal::RequestNotFound.into());
    }
    if user.banned {
        return Err(Refusal::Banned.into());
    }
    let Some(proven) = proven_namesake(entry, id, email)? else { return open(entry, id, agent, true) };
    entry.reclaim_user(id)?;
    let has_joined = match entry.state.has_purchases(id)? {
        true => settle(join(entry, id, proven))?.is_ok(),
        false => entry.live_order_of(id)?.is_none(),
    };
    if !has_joined {
        return open(entry, id, agent, false);
    }
    let mut user = entry.user_required(proven)?;
    entry.close_unproven_sessions(proven, &mut user)?;
    entry.put_user(proven, &user);
    open(entry, proven, agent, true)
}

/// Returns the oldest guest with purchases who has proved the address, unless that is `id`.
fn proven_namesake<S: Write>(entry: &mut Entry<S>, id: UserId, email: &str) -> Result<Option<UserId>, StoreError> {
    if !entry.has(Feature::OrderAddresses) {
        return Ok(None);
    }
    for guest in entry.state.guests_at(email)?.into_iter().rev() {
        let user = entry.user_required(guest)?;
        if user.verified && user.in_good_standing() && entry.state.has_purchases(guest)? {
            return Ok((guest != id).then_some(guest));
        }
    }
    Ok(None)
}

/// Opens a session that has proved a guest's address.
fn open<S: Write>(entry: &mut Entry<S>, id: UserId, agent: &str, collects: bool) -> Decided {
    let mut user = entry.user_required(id)?;
    if entry.has(Feature::OrderLinks) {
        for session in entry.state.ids_under(Table::Sessions, id.as_bytes(), user.sessions as usize)? {
            if user.has_outdated_proof(SessionId(session), entry.state.meta.version) {
                entry.close_session(&keys::pair(id.0, session), &mut user)?;
            }
        }
        user.tagged.proved_by_request = Some(());
    }
    let session = entry.open_session(id, &mut user, agent)?;
    if entry.has(Feature::OrderAddresses) {
        let sessions = entry.state.ids_under(Table::Sessions, id.as_bytes(), user.sessions as usize)?;
        let earlier: Vec<_> = sessions.into_iter().map(SessionId).filter(|it| user.has_proved(*it)).collect();
        user.tagged.proven_earlier = Some(earlier).filter(|earlier| !earlier.is_empty());
    }
    user.guest = user.guest.map(|guest| Guest { proven: Some(session), ..guest });
    match user.verified {
        true => entry.put_user(id, &user),
        false => entry.update_user(id, &mut user, EventType::UserUpdated, |user| user.verified = true)?,
    }
    if collects && collect(entry, id)? {
        user = entry.user_required(id)?;
        entry.close_unproven_sessions(id, &mut user)?;
        entry.put_user(id, &user);
    }
    if entry.has(Feature::OrderLinks) {
        link_namesakes(entry, (id, session))?;
    }
    Ok(Reply::SignedIn { user: id, session, epoch: user.epoch })
}

fn link_namesakes<S: Write>(entry: &mut Entry<S>, (id, session): (UserId, SessionId)) -> Result<(), StoreError> {
    for guest in entry.state.guests_at(&entry.state.address_of(id)?)?.into_iter().take(LINKED_ORDERS_MAX) {
        let orders = entry.state.findable_orders(guest)?;
        if guest != id && !orders.is_empty() && entry.user_required(guest)?.in_good_standing() {
            entry.link_orders((id, session), guest, &orders)?;
        }
    }
    Ok(())
}

//! `CollectGuestOrders`: moves the purchases of an address's guests to its verified account. By that account. Since
//! version 7 of the cluster.
//!
//! Every command that proves an address, or signs in to a verified account, does the same. A purchase alone does not: a
//! buyer who has typed somebody else's address must still be able to correct it.
//!
//! - Each guest is erased, so their sessions end. Their tickets keep their codes, and keep counting against the guest's
//!   limit.
//! - A guest who is banned, has a live order, or does not fit the user's limits is left as they are.
//!
//! Stories: "an account receives the guest orders of its address", "a link opens all orders of its address".

use super::erase_user::erase;
use crate::entities::{Guest, Personal};
use crate::entry::{Caller, Decided, Entry, Stop, settle, unchanged};
use crate::id::{OrderId, UserId};
use crate::limits::{GUEST_ORDERS_MAX, GUEST_RECEIVED_MAX, JOINED_TICKETS_MAX, REFUND_REQUESTS_PER_USER_MAX};
use crate::outcome::{Bound, Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Decided {
    let id = caller.user()?;
    let user = entry.user_required(id)?;
    if !user.verified || user.guest.is_some() {
        return Err(Refusal::VerifiedAccountRequired.into());
    }
    if collect(entry, id)? { Ok(Reply::Done) } else { unchanged() }
}

/// Joins the other guests of a user's address to them, if they have verified it. Returns whether there were any. The
/// caller has written the user, and reads them again.
pub(super) fn collect<S: Write>(entry: &mut Entry<S>, id: UserId) -> Result<bool, StoreError> {
    let user = entry.user_required(id)?;
    if !Feature::GuestAddresses.enabled(entry.state.meta.version) || !user.verified || !user.in_good_standing() {
        return Ok(false);
    }
    let personal: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    let mut moved = 0;
    for guest in entry.state.guests_at(&personal.email)?.into_iter().filter(|guest| *guest != id) {
        let orders = entry.state.purchases(guest)?;
        let tickets =
            orders.iter().map(|(_, order)| order.lines.len()).sum::<usize>() + entry.state.received(guest)?.len();
        if tickets == 0 || entry.user_required(guest)?.banned {
            continue;
        }
        entry.reclaim_user(guest)?;
        moved += settle(join(entry, guest, id))?.map_or(0, |()| tickets);
        if moved >= JOINED_TICKETS_MAX {
            break;
        }
    }
    Ok(moved > 0)
}

/// Moves a guest's purchases to an account or to another guest, and erases the guest.
pub(super) fn join<S: Write>(entry: &mut Entry<S>, guest: UserId, to: UserId) -> Result<(), Stop> {
    if let Some(order) = entry.live_order_of(guest)? {
        return Err(Refusal::GuestHasOrder { order }.into());
    }
    let max = REFUND_REQUESTS_PER_USER_MAX;
    let requests = |user: UserId| entry.state.keys(Table::RefundRequests, user.as_bytes(), max).map(|keys| keys.len());
    if requests(guest)? + requests(to)? > max {
        return Err(Refusal::TooMany { what: Bound::Requests, max: max as u32 }.into());
    }
    let counted = counts_after_join(entry, guest, to)?;
    entry.move_custody(guest, to)?;
    for order in entry.state.ids_under(Table::OrdersByUser, guest.as_bytes(), GUEST_ORDERS_MAX as usize)? {
        if entry.order_required(OrderId(order))?.is_sold() {
            entry.move_order(OrderId(order), to)?;
        }
    }
    if let Some(mut counted) = counted {
        entry.set_guest_end(to, &mut counted, None)?;
        let mut user = entry.user_required(to)?;
        user.guest = Some(counted);
        entry.put_user(to, &user);
    }
    if Feature::GuestAddresses.enabled(entry.state.meta.version) {
        entry.state.insert(Table::GuestsJoined, guest.as_bytes(), &to)?;
    }
    erase(entry, guest).map(drop)
}

/// Returns the counters of `to` with the purchases of `guest`, if they are a guest too. They must stay within the limits
/// of one guest.
fn counts_after_join<S: Write>(entry: &mut Entry<S>, guest: UserId, to: UserId) -> Result<Option<Guest>, Stop> {
    let Some(mut counted) = entry.user_required(to)?.guest else { return Ok(None) };
    counted.orders += entry.state.purchases(guest)?.len() as u32;
    counted.received += entry.state.received(guest)?.len() as u32;
    if counted.orders > GUEST_ORDERS_MAX || counted.received > GUEST_RECEIVED_MAX {
        return Err(Refusal::AccountRequired.into());
    }
    Ok(Some(counted))
}

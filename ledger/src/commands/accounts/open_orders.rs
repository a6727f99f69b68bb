//! `OpenOrders`: opens orders for the holder of an emailed link, which the proposer has checked. By anybody. Since
//! version 12 of the cluster.
//!
//! - A guest stays who they are, and their session gains the orders. Anybody else becomes a new guest.
//! - An order opens as far as guests with the link's address have bought it or hold its tickets. Each of them gets a
//!   copy of the session that names the orders, so whatever ends their sessions also closes the orders again.
//! - The address counts as verified, but the session has not proved it: emails with tickets get forwarded.
//!
//! Story: "an orders link opens only that order".

use std::collections::BTreeMap;

use super::begin_guest;
use crate::email;
use crate::entities::SignedIn;
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::{OrderId, UserId};
use crate::limits::LINKED_ORDERS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::query;
use crate::storage::store::{StoreError, Write};

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (address, orders): (&str, &[OrderId]),
    agent: &str,
) -> Decided {
    let by_owner = orders_by_owner(entry, address, orders)?;
    if by_owner.is_empty() {
        return Err(Refusal::RequestNotFound.into());
    }
    let SignedIn { user, session, epoch } = visitor(entry, caller, agent)?;
    for (owner, orders) in by_owner {
        let mut row = entry.user_required(owner)?;
        if !row.verified {
            entry.update_user(owner, &mut row, EventType::UserUpdated, |row| row.verified = true)?;
        }
        entry.link_orders((user, session), owner, &orders)?;
    }
    Ok(Reply::SignedIn { user, session, epoch })
}

/// Returns the guests of an address who have any of these orders, each with theirs.
fn orders_by_owner<S: Write>(
    entry: &mut Entry<S>,
    address: &str,
    orders: &[OrderId],
) -> Result<BTreeMap<UserId, Vec<OrderId>>, StoreError> {
    let mut by_owner = BTreeMap::<_, Vec<_>>::new();
    if address.is_empty() || orders.len() > LINKED_ORDERS_MAX {
        return Ok(by_owner);
    }
    for &id in orders {
        let Some(order) = entry.order(id)? else { continue };
        for owner in query::owners_of_order(entry.state, &order)? {
            let is_guest = entry.user(owner)?.is_some_and(|user| user.guest.is_some() && user.in_good_standing());
            if is_guest && email::folded(&entry.state.address_of(owner)?) == email::folded(address) {
                by_owner.entry(owner).or_default().push(id);
            }
        }
    }
    Ok(by_owner)
}

/// Returns the session that gains the orders. The sweep leaves a guest without orders for the lifetime of a session.
fn visitor<S: Write>(entry: &mut Entry<S>, caller: &Caller, agent: &str) -> Result<SignedIn, Stop> {
    let (id, session) = match caller.session() {
        Ok((id, session)) if entry.user_required(id)?.guest.is_some() && entry.linked_orders(caller)?.is_none() => {
            (id, session)
        }
        _ => begin_guest::create(entry, agent)?,
    };
    let mut user = entry.user_required(id)?;
    if let Some(guest) = &mut user.guest
        && let Some(end_ms) = guest.expires_ms
    {
        let end_ms = end_ms.max(entry.now_ms() + entry.state.meta.policy.session_ttl_ms);
        entry.set_guest_end(id, guest, Some(end_ms))?;
        entry.put_user(id, &user);
    }
    Ok(SignedIn { user: id, session, epoch: user.epoch })
}

//! Queries about guests' emailed links: the orders that a link is for, and those that links have opened for a session.

use super::guests::{holders, of_holders, owners, owners_of_order};
use super::pages::{Cursor, Page};
use super::{accounts, orders, record, tickets};
use crate::email::folded;
use crate::entities::{Purpose, SignedIn, Transfer};
use crate::id::{Id, OrderId, PaymentId, TicketId, UserId};
use crate::limits::{GUEST_ORDERS_MAX, LINKED_ORDERS_MAX, PAGE_ROWS_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

fn linked<S: Read>(state: &State<S>, signed_in: SignedIn) -> Result<Vec<(UserId, Vec<OrderId>)>, StoreError> {
    let Some(user) = accounts::user(state, signed_in.user)? else { return Ok(Vec::new()) };
    state.linked_by_owner(user.linked(), signed_in.session)
}

/// Returns the session's copy by which it acts on an order, payment, ticket or transfer that a link has opened.
pub fn linked_session<S: Read>(state: &State<S>, signed_in: SignedIn, id: Id) -> Result<Option<SignedIn>, StoreError> {
    let linked = linked(state, signed_in)?;
    if linked.is_empty() {
        return Ok(None);
    }
    let needed = orders_about(state, id)?;
    for user in owners(state, id)? {
        let opens = |orders: &[OrderId]| !needed.is_empty() && needed.iter().all(|order| orders.contains(order));
        if linked.iter().any(|(owner, orders)| *owner == user && opens(orders)) {
            return Ok(accounts::user(state, user)?.map(|row| SignedIn { user, epoch: row.epoch, ..signed_in }));
        }
    }
    Ok(None)
}

/// Returns the orders to which an order, payment, ticket or transfer belongs.
fn orders_about<S: Read>(state: &State<S>, id: Id) -> Result<Vec<OrderId>, StoreError> {
    if orders::order(state, OrderId(id))?.is_some() {
        return Ok(vec![OrderId(id)]);
    }
    if let Some(payment) = orders::payment(state, PaymentId(id))? {
        return Ok(vec![payment.order]);
    }
    let transfer: Option<Transfer> = state.row(Table::Transfers, id.as_bytes())?;
    let mut found = Vec::new();
    for (ticket, _) in transfer.map_or(vec![(TicketId(id), 0)], |transfer| transfer.tickets) {
        found.extend(tickets::ticket(state, ticket)?.and_then(|ticket| ticket.bought_by()));
    }
    Ok(found)
}

/// Returns a page of a list by order, the newest first, with all that a session opens. `list` reads the page of a user
/// for whom the session acts, and `one` the row of an order that a link has opened.
pub fn of_session<S: Read, T>(
    state: &State<S>,
    signed_in: SignedIn,
    (after, limit): (Option<&Cursor>, usize),
    order_of: impl Fn(&T) -> OrderId,
    list: impl Fn(UserId, Option<&Cursor>) -> Result<Page<T>, StoreError>,
    one: impl Fn(UserId, OrderId) -> Result<Option<T>, StoreError>,
) -> Result<Page<T>, StoreError> {
    let (mut users, linked) = (holders(state, signed_in)?, linked(state, signed_in)?);
    users.extend(linked.iter().map(|(owner, _)| *owner));
    of_holders(&users, (after, limit), order_of, |user, after| {
        let Some((_, orders)) = linked.iter().find(|(owner, _)| *owner == user) else { return list(user, after) };
        let mut rows = Vec::new();
        for &order in orders {
            if after.is_none_or(|cursor| keys::pair(user.0, order.0)[..] < *cursor.key()) {
                rows.extend(one(user, order)?);
            }
        }
        Ok(Page { rows, next: None })
    })
}

/// Returns the orders of these orders and tickets that a user has bought or holds tickets of.
pub fn orders_named<S: Read>(state: &State<S>, user: UserId, ids: &[Id]) -> Result<Vec<OrderId>, StoreError> {
    let mut named = Vec::new();
    for &id in ids {
        named.extend(orders_about(state, id)?);
    }
    let mut found = Vec::new();
    for id in newest(named) {
        let Some(order) = orders::order(state, id)? else { continue };
        found.extend((order.user == user || owners_of_order(state, &order)?.contains(&user)).then_some(id));
    }
    Ok(found)
}

/// Returns the newest orders that a guest had placed, or accepted tickets of, before a ledger time.
pub fn orders_before<S: Read>(state: &State<S>, guest: UserId, time_ms: u64) -> Result<Vec<OrderId>, StoreError> {
    let placed = orders::orders_of_user(state, guest, None, GUEST_ORDERS_MAX as usize)?.rows;
    let mut found: Vec<_> = placed.iter().filter(|(_, order)| order.created_ms < time_ms).map(|(id, _)| *id).collect();
    for id in state.received(guest)? {
        let Some(ticket) = tickets::ticket(state, id)? else { continue };
        // A transfer has no time of its acceptance, which is the ticket's next change after the offer.
        let offered_at = ticket.custody.accepted.map_or(0, |transfer| transfer.0.log_index());
        let changes = record::history(state, id.0, None, PAGE_ROWS_MAX)?.rows;
        if changes.iter().any(|(_, change)| change.index > offered_at && change.time_ms < time_ms) {
            found.extend(ticket.bought_by());
        }
    }
    Ok(newest(found))
}

/// Returns the newest orders that the other guests of a guest's address had before a ledger time.
pub fn namesakes_orders_before<S: Read>(
    state: &State<S>,
    (guest, address): (UserId, &str),
    time_ms: u64,
) -> Result<Vec<OrderId>, StoreError> {
    let mut found = Vec::new();
    for other in state.guests_at(address)? {
        if found.len() >= LINKED_ORDERS_MAX {
            break;
        }
        if other != guest && accounts::user(state, other)?.is_some_and(|user| user.created_ms < time_ms) {
            found.extend(orders_before(state, other, time_ms)?);
        }
    }
    Ok(newest(found))
}

/// Returns whether a guest's tickets have come from another address after a link was signed.
pub fn is_readdressed_after<S: Read>(state: &State<S>, guest: UserId, signed_s: u64) -> Result<bool, StoreError> {
    let readdressed_ms = accounts::user(state, guest)?.and_then(|user| user.tagged.readdressed_ms);
    Ok(readdressed_ms.is_some_and(|ms| ms / 1_000 > signed_s))
}

/// Leaves out the orders that have come to `address` after a link was signed.
pub fn orders_addressed_before<S: Read>(
    state: &State<S>,
    (ids, address): (Vec<OrderId>, &str),
    signed_s: u64,
) -> Result<Vec<OrderId>, StoreError> {
    let mut kept = Vec::new();
    for id in ids {
        let Some(order) = orders::order(state, id)? else { continue };
        let mut is_later = false;
        for owner in owners_of_order(state, &order)? {
            let is_there = accounts::personal(state, owner)?.is_some_and(|it| folded(&it.email) == folded(address));
            is_later |= is_there && is_readdressed_after(state, owner, signed_s)?;
        }
        kept.extend((!is_later).then_some(id));
    }
    Ok(kept)
}

/// Returns a guest's orders that have tickets for them, or that wait for a bank transfer.
pub fn findable_orders<S: Read>(state: &State<S>, guest: UserId) -> Result<Vec<OrderId>, StoreError> {
    state.findable_orders(guest).map(newest)
}

/// Returns the guests of an address who have tickets, or else those whose order waits for a bank transfer.
pub fn guests_to_find<S: Read>(state: &State<S>, address: &str) -> Result<Vec<UserId>, StoreError> {
    let mut guests = super::guests::guests_with_purchases(state, address)?;
    if guests.is_empty() {
        for guest in state.guests_at(address)? {
            guests.extend((!state.findable_orders(guest)?.is_empty()).then_some(guest));
        }
    }
    Ok(guests)
}

/// Returns as many of the newest orders as one link opens.
fn newest(mut orders: Vec<OrderId>) -> Vec<OrderId> {
    orders.sort_by_key(|order| std::cmp::Reverse(*order));
    orders.dedup();
    orders.truncate(LINKED_ORDERS_MAX);
    orders
}

/// Returns whether "Find my tickets" was sent for a user's present address within the last day.
pub fn has_asked_for_tickets<S: Read>(state: &State<S>, id: UserId) -> Result<bool, StoreError> {
    let Some(user) = accounts::user(state, id)? else { return Ok(false) };
    let requests = state.requests_of(id, &user)?;
    Ok(requests.iter().any(|(_, it)| it.purpose == Purpose::Tickets && state.meta().now_ms < it.expires_ms))
}

//! `CorrectBuyerEmail`: corrects or adds the address of an order's buyer, and sends the tickets there. By staff who may
//! find orders. Since version 7 of the cluster.
//!
//! The order must have been bought as a guest, and from this organiser alone. An account may have received it since.
//! The rest is as in `set_order_email.rs`: a correction replaces the codes. A first address keeps them, so printed
//! tickets stay valid.
//!
//! Below version 8, all that the buyer has gets the address. So they must be a guest who has nothing but orders of this
//! organiser. Since version 9, the same holds for a first address, because staff confirm the orders of guests without one.
//!
//! Stories: "staff correct an address", "an address belongs to an order", "a server hears what staff do".

use crate::commands::accounts::{set_guest_email, set_order_email};
use crate::entities::{Order, Permission, Personal};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{OrderId, ShowId, UserId};
use crate::limits::GUEST_ORDERS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (show, id): (ShowId, OrderId),
    email: &str,
) -> Decided {
    let order = entry.order_of_show(caller, (show, id), Permission::FindOrders)?;
    let buyer = order.user;
    let user = entry.user_required(buyer)?;
    if !user.in_good_standing() {
        return Err(Refusal::UserNotFound.into());
    }
    let organiser = entry.show_required(show)?.organiser;
    let is_for_all = entry.has(Feature::Holds) && entry.state.address_of(buyer)?.is_empty();
    let is_correctable = match entry.has(Feature::OrderAddresses) && !is_for_all {
        true => is_only_from(entry, &order, organiser)? && was_bought_as_guest(entry, &order)?,
        false => is_guest_of_only(entry, buyer, organiser)?,
    };
    if !is_correctable {
        return Err(Refusal::AddressNotCorrectable.into());
    }
    let before: Personal = entry.state.row_required(Table::Personal, buyer.as_bytes())?;
    let reply = match entry.has(Feature::OrderAddresses) {
        true => set_order_email::change(entry, (id, &order), None, email)?,
        false => set_guest_email::change(entry, buyer, None, email)?,
    };
    if before.email.is_empty() && reply != Reply::Unchanged {
        entry.send_tickets(buyer)?;
    }
    Ok(reply)
}

/// Returns whether a user is a guest who has nothing but orders of one seller.
pub(crate) fn is_guest_of_only<S: Write>(
    entry: &mut Entry<S>,
    guest: UserId,
    seller: Option<UserId>,
) -> Result<bool, StoreError> {
    if entry.user_required(guest)?.guest.is_none_or(|guest| guest.received > 0) {
        return Ok(false);
    }
    for id in entry.state.ids_under(Table::OrdersByUser, guest.as_bytes(), GUEST_ORDERS_MAX as usize)? {
        let order = entry.order_required(OrderId(id))?;
        if (order.is_sold() || order.status.holds_tickets()) && !is_only_from(entry, &order, seller)? {
            return Ok(false);
        }
    }
    Ok(true)
}

fn is_only_from<S: Write>(entry: &Entry<S>, order: &Order, seller: Option<UserId>) -> Result<bool, StoreError> {
    order.lines.iter().try_fold(true, |all, line| Ok(all && Some(entry.ticket_required(line.ticket)?.seller) == seller))
}

/// A ticket keeps counting against the limit of the user who has bought it, wherever its order goes.
fn was_bought_as_guest<S: Write>(entry: &mut Entry<S>, order: &Order) -> Result<bool, StoreError> {
    let mut buyer = order.user;
    for line in order.kept_lines() {
        buyer = entry.ticket_required(line.ticket)?.allocation.and_then(|it| it.buyer).unwrap_or(buyer);
    }
    let user = entry.user_required(buyer)?;
    Ok(user.guest.is_some() || user.tagged.claimed_at.is_some_and(|index| order.fence.index < index))
}

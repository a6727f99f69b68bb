//! `SetOrderEmail`: sets the address of an unpaid order, or corrects that of a sold one. By the guest who has it. Since
//! version 8 of the cluster.
//!
//! - The guest's other tickets keep their address, codes and link.
//! - A correction sends the tickets to the new address. Unless the session has proved the old one, it replaces their
//!   codes, and the old address is told.
//! - The order's link cannot change the address at which it has arrived.
//!
//! Story: "an address belongs to an order".

use super::set_guest_email;
use crate::email;
use crate::entities::{Order, OrderStatus, Purpose};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, SessionId};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, address: &str) -> Decided {
    let (user, session) = caller.session()?;
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.user != user {
        return Err(Refusal::NotOwner.into());
    }
    entry.user_required(user)?.guest.ok_or(Refusal::NotAGuest)?;
    if order.status != OrderStatus::Created && !order.is_sold() {
        return Err(order.status.refusal(id).into());
    }
    let is_linked = entry.linked_orders(caller)?.is_some();
    if is_linked && email::folded(&entry.state.address_of(user)?) != email::folded(address) {
        return Err(Refusal::EmailNotProven.into());
    }
    change(entry, (id, &order), Some(session), address)
}

/// Changes an order's address, in a session of its guest or else for staff.
pub(crate) fn change<S: Write>(
    entry: &mut Entry<S>,
    (id, order): (OrderId, &Order),
    session: Option<SessionId>,
    address: &str,
) -> Decided {
    if !email::is_plausible(address) {
        return Err(Refusal::Invalid { field: Field::Email }.into());
    }
    if email::folded(&entry.state.address_of(order.user)?) == email::folded(address) {
        return unchanged();
    }
    entry.reclaim_user(order.user)?;
    let mut user = entry.user_required(order.user)?;
    if user.guest.is_some() && !entry.has_other_tickets(order.user, Some(id))? {
        set_guest_email::change(entry, order.user, session, address)?;
        return Ok(Reply::Holder { user: order.user });
    }
    if order.is_sold() && session.is_some() {
        entry.open_request(order.user, &mut user, Purpose::Correction)?;
        entry.put_user(order.user, &user);
    }
    let holder = match session {
        Some(session) => entry.create_companion((order.user, session), address)?,
        None => entry.create_guest(address)?,
    };
    entry.split_off(id, holder)?;
    if order.is_sold() {
        entry.end_links(holder)?;
        if session.is_none_or(|session| !user.has_proved(session)) {
            entry.replace_codes(holder)?;
            entry.report_moved(order.user, Some(id))?;
        }
        entry.send_tickets(holder)?;
        entry.readdress_deliveries(holder)?;
    }
    Ok(Reply::Holder { user: holder })
}

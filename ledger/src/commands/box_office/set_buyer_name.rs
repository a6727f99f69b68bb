//! `SetBuyerName`: sets the name under which an order of an organised show is found. By its buyer. Since version 7 of
//! the cluster. Since version 8, also by staff who may find the orders of all its shows.
//!
//! An empty name removes it. The name is personal data: it raises no version, and an erasure removes it. A show that
//! asks for names sells without one too, because a name admits nobody.
//!
//! Since version 10, the order of an erased buyer gets no name. One from before is never shown, and the raise to 12
//! removes it.
//! Staff who may issue also name a live hold, and remove the name from one that has ended.
//!
//! Stories: "orders are found by name", "an erased buyer gets no name".

use crate::entry::box_office::buyer_names::checked_name;
use crate::entry::{Caller, Decided, Entry, settle, unchanged};
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, name: &str) -> Decided {
    let user = caller.user()?;
    let name = checked_name(name)?;
    let is_of_hold = entry.has(Feature::HoldChanges) && settle(entry.permitted_hold(caller, id))?.is_ok();
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.user != user && !is_of_hold && !entry.is_staff_of_order(caller, id, &order)? {
        return Err(Refusal::NotOwner.into());
    }
    if order.shows.is_empty() {
        return Err(Refusal::ShowNotFound.into());
    }
    let may_change = order.status.holds_tickets() || order.is_sold() || (is_of_hold && name.is_empty());
    if !may_change {
        return Err(order.status.refusal(id).into());
    }
    if !name.is_empty() && !entry.may_have_name(order.user)? {
        return Err(Refusal::UserNotFound.into());
    }
    if entry.state.buyer_name(order.user, id)?.unwrap_or_default() == name {
        return unchanged();
    }
    entry.keeping_customers(id, &order, |entry| entry.set_buyer_name(order.user, id, &name))?;
    Ok(Reply::Done)
}

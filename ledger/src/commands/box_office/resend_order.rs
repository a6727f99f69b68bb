//! `ResendOrder`: requests an email with their tickets for the buyer of an order. By staff who may find orders. Since
//! version 7 of the cluster.
//!
//! The email goes to the buyer's own address, and is that of `ResendTickets`. Since version 12, it has only this order.
//! `ResendAnyOrder` does the same for an operator, since version 12.
//!
//! Stories: "staff correct an address", "an operator sends one order again".

use crate::entities::{Order, Permission};
use crate::entry::{Caller, Decided, Entry};
use crate::event::{EventType, More, News};
use crate::id::{OrderId, ShowId, UserId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, (show, id): (ShowId, OrderId)) -> Decided {
    let buyer = entry.order_of_show(caller, (show, id), Permission::FindOrders)?.user;
    resend(entry, buyer, id)
}

pub(crate) fn as_operator<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId) -> Decided {
    caller.operator()?;
    let buyer = entry.order(id)?.filter(Order::is_sold).ok_or(Refusal::OrderNotFound)?.user;
    resend(entry, buyer, id)
}

fn resend<S: Write>(entry: &mut Entry<S>, buyer: UserId, id: OrderId) -> Decided {
    if !entry.user_required(buyer)?.in_good_standing() {
        return Err(Refusal::UserNotFound.into());
    }
    entry.check_has_email(buyer)?;
    match entry.has(Feature::OrderLinks) {
        true => entry.tell_user(buyer, EventType::UserTicketsRequested, More::News(News::OrderResent(id)))?,
        false => entry.send_tickets(buyer)?,
    }
    Ok(Reply::Done)
}

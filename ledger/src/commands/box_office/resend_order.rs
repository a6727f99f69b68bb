//! `ResendOrder`: requests an email with their tickets for the buyer of an order. By staff who may find orders. Since
//! version 7 of the cluster.
//!
//! The email goes to the buyer's own address, and is that of `ResendTickets`. Since version 12, it has only this order.
//!
//! Story: "staff correct an address".

use crate::entities::Permission;
use crate::entry::{Caller, Decided, Entry};
use crate::event::{EventType, More, News};
use crate::id::{OrderId, ShowId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, (show, id): (ShowId, OrderId)) -> Decided {
    let buyer = entry.order_of_show(caller, (show, id), Permission::FindOrders)?.user;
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

//! `ReplaceOrder`: places an order in place of the buyer's unpaid ones for the same production, or for the same open
//! show. By a user. Since version 9 of the cluster.
//!
//! - The old orders are cancelled first. So the new one can have their seats, and they count against no limit.
//! - If the new order is rejected, the old ones stay as they were.
//! - An order stays if its payment is in progress, if it awaits a bank transfer, if staff hold it, or if it is an offer
//!   from a waiting list.
//!
//! Story: "a new choice replaces the unpaid order".

use crate::compat::OrderItems;
use crate::entities::{CancelReason, Order};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{Id, OrderId, ShowId, TicketId, UserId};
use crate::query::is_replaceable;
use crate::storage::store::{StoreError, Write};

/// `place` places the new order, which has these items.
pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    items: &OrderItems,
    place: impl FnOnce(&mut Entry<S>) -> Decided,
) -> Decided {
    let user = caller.user()?;
    let production = match items {
        OrderItems::Parties(parties) => production_of(entry, parties.first().map(|party| party.show))?,
        OrderItems::Seats(seats) | OrderItems::Mixed(seats, _) => {
            production_of_ticket(entry, seats.first().map(|seat| seat.wanted.ticket))?
        }
    };
    let replaced = production.map_or(Ok(Vec::new()), |production| unpaid_orders(entry, user, production))?;
    if replaced.is_empty() {
        return place(entry);
    }
    entry.all_or_nothing(|entry| {
        for (id, mut order) in replaced {
            entry.cancel_order(id, &mut order, CancelReason::Buyer)?;
        }
        place(entry)
    })
}

/// Returns the id of an organised show's production, or that of an open show.
fn production_of<S: Write>(entry: &mut Entry<S>, show: Option<ShowId>) -> Result<Option<Id>, StoreError> {
    let Some(id) = show else { return Ok(None) };
    Ok(entry.show(id)?.map(|show| show.production().map_or(id.0, |production| production.0)))
}

fn production_of_ticket<S: Write>(entry: &mut Entry<S>, id: Option<TicketId>) -> Result<Option<Id>, StoreError> {
    let ticket = id.map_or(Ok(None), |id| entry.ticket(id))?;
    production_of(entry, ticket.and_then(|ticket| ticket.show))
}

/// Returns the orders to replace. A guest who has given another address has theirs with a companion.
fn unpaid_orders<S: Write>(
    entry: &mut Entry<S>,
    user: UserId,
    production: Id,
) -> Result<Vec<(OrderId, Order)>, StoreError> {
    let mut live = entry.locks_of(user)?;
    live.extend(entry.live_order_of(user)?.filter(|id| !live.contains(id)));
    let mut orders = Vec::new();
    for id in live {
        let order = entry.order_required(id)?;
        let mut is_replaced = is_replaceable(entry.state, id, &order)?;
        for line in &order.lines {
            is_replaced = is_replaced && production_of_ticket(entry, Some(line.ticket))? == Some(production);
        }
        orders.extend(is_replaced.then_some((id, order)));
    }
    Ok(orders)
}

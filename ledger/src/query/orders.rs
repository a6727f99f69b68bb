//! Queries about orders and their payments.

use super::pages::{Cursor, List, Page, id_at_end, page};
use super::tickets::{LastShow, ticket_required};
use crate::entities::{Order, OrderStatus, Payment, Show, Ticket, TicketChange};
use crate::entry::tickets::ticket_changes::unseen_in;
use crate::id::{OrderId, PaymentId, UserId};
use crate::state::State;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

pub fn order<S: Read>(state: &State<S>, id: OrderId) -> Result<Option<Order>, StoreError> {
    state.row(Table::Orders, id.as_bytes())
}

/// Returns a user's orders of every status, newest first.
pub fn orders_of_user<S: Read>(
    state: &State<S>,
    user: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let list = List { table: Table::OrdersByUser, prefix: user.as_bytes(), order: Direction::Descending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        Ok(Some((id, state.row_required(Table::Orders, id.as_bytes())?)))
    })
}

/// Returns whether an order is of the kind that its buyer's next one for the same production replaces.
pub(crate) fn is_replaceable<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<bool, StoreError> {
    Ok(order.status == OrderStatus::Created && !order.is_hold() && !super::is_from_waiting_list(state, id)?)
}

/// Returns the tickets that a user gives up if they order in an organised show with `ReplaceOrder`.
pub fn tickets_to_replace<S: Read>(state: &State<S>, id: UserId, show: &Show) -> Result<Vec<Ticket>, StoreError> {
    let Some((user, production)) = super::user(state, id)?.zip(show.production()) else { return Ok(Vec::new()) };
    let mut replaced = Vec::new();
    for order_id in super::visitors::live_orders(state, id, &user)? {
        let order: Order = state.row_required(Table::Orders, order_id.as_bytes())?;
        // The reader of a companion's address places orders of their own later.
        let is_own = order.user == id || order_id.0 < order.user.0;
        let mut is_replaced = is_own && is_replaceable(state, order_id, &order)?;
        let mut tickets = Vec::new();
        for line in &order.lines {
            let ticket = ticket_required(state, line.ticket)?;
            let date = ticket.show.map_or(Ok(None), |date| super::show(state, date))?;
            is_replaced &= date.and_then(|date| date.production()) == Some(production);
            tickets.push(ticket);
        }
        if is_replaced {
            replaced.append(&mut tickets);
        }
    }
    Ok(replaced)
}

/// Returns the changes with which the next payment of a live order will be rejected.
pub fn unseen_changes<S: Read>(
    state: &State<S>,
    last_show: &mut LastShow,
    id: OrderId,
    order: &Order,
) -> Result<Vec<TicketChange>, StoreError> {
    let mut shows = Vec::new();
    for show in &order.shows {
        let row = last_show.required(state, *show)?;
        shows.extend(row.moved.is_some().then(|| (*show, row.clone())));
    }
    unseen_in(id, order, &shows, |ticket| ticket_required(state, ticket))
}

pub fn payment<S: Read>(state: &State<S>, id: PaymentId) -> Result<Option<Payment>, StoreError> {
    state.row(Table::Payments, id.as_bytes())
}

/// Returns the payments with a step for the payments service, oldest first.
pub fn payments_open<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(PaymentId, Payment)>, StoreError> {
    let list = List { table: Table::PaymentsOpen, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = PaymentId(id_at_end(list.table, key)?);
        Ok(Some((id, state.row_required(Table::Payments, id.as_bytes())?)))
    })
}

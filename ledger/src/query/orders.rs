//! Queries about orders and their payments.

use super::pages::{Cursor, List, Page, id_at_end, page};
use super::tickets::ticket_required;
use crate::entities::{Order, OrderStatus, Payment, Ticket, TicketChange};
use crate::entry::ticket_changes::unseen_in;
use crate::id::{OrderId, PaymentId, TicketId, UserId};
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

/// The tickets that a user has bought with one order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldTickets {
    pub order: OrderId,
    pub row: Order,
    /// In the order of the order's lines.
    pub tickets: Vec<(TicketId, Ticket)>,
}

/// Returns the tickets that a user holds, by order, newest first. `limit` counts orders.
pub fn tickets_held<S: Read>(
    state: &State<S>,
    user: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<HeldTickets>, StoreError> {
    let list = List { table: Table::OrdersByUser, prefix: user.as_bytes(), order: Direction::Descending };
    page(state, &list, after, limit, |key| {
        let order = OrderId(id_at_end(list.table, key)?);
        let row: Order = state.row_required(Table::Orders, order.as_bytes())?;
        if row.status != OrderStatus::Complete {
            return Ok(None);
        }
        let tickets = row.lines.iter().map(|line| Ok((line.ticket, ticket_required(state, line.ticket)?)));
        Ok(Some(HeldTickets { order, tickets: tickets.collect::<Result<_, StoreError>>()?, row }))
    })
}

/// Returns the changes with which the next payment of a live order will be refused.
pub fn unseen_changes<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Vec<TicketChange>, StoreError> {
    let mut shows = Vec::new();
    for show in &order.shows {
        shows.push((*show, state.row_required(Table::Shows, show.as_bytes())?));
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

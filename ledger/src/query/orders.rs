//! Queries about orders and their payments.

use super::order_rows::OrderRows;
use super::pages::{Cursor, List, Page, id_at_end, page};
use super::tickets::ticket_required;
use crate::entities::{Order, Payment, Show, TicketChange};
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

/// Returns the changes with which the next payment of a live order will be rejected.
pub fn unseen_changes<S: Read>(state: &State<S>, rows: &OrderRows) -> Result<Vec<TicketChange>, StoreError> {
    let mut shows = Vec::new();
    for show in &rows.order.shows {
        let row = rows.show(state, *show)?;
        shows.extend(row.moved.is_some().then(|| (*show, Show::clone(&row))));
    }
    unseen_in(rows.id, rows.order, &shows, |ticket| ticket_required(state, ticket))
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

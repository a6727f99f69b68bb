//! Queries about the tickets that their sellers send.

use super::pages::{Cursor, List, Page, id_at_end, page, page_between, step};
use crate::entities::{Delivery, Order, User};
use crate::id::{OrderId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// An order with some of its deliveries.
pub type OrderDeliveries = (OrderId, Order, Vec<Delivery>);

/// Returns a page of the orders that wait for a seller's tickets, the oldest first.
pub fn awaited_deliveries<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<OrderDeliveries>, StoreError> {
    let list = List { table: Table::DeliveriesBySeller, prefix: seller.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        let (order, mut own): (Order, Vec<Delivery>) = (state.row_required(Table::Orders, id.as_bytes())?, Vec::new());
        for delivery in order.open_deliveries().filter(|it| it.seller == seller) {
            // A failed refund leaves the ticket with its buyer, who is still owed the money.
            own.extend(state.is_paid_for(id, &order, delivery.ticket)?.then_some(*delivery));
        }
        Ok((!own.is_empty()).then_some((id, order, own)))
    })
}

/// Returns a step of the orders that wait for the tickets of a seller who is banned or erased, seller by seller.
pub fn stranded_deliveries<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<OrderDeliveries>, StoreError> {
    let list = List { table: Table::DeliveriesBySeller, prefix: &[], order: Direction::Ascending };
    step(state, &list, after, limit, |key| {
        let seller = UserId(keys::id_at(key, 0).ok_or_else(|| corrupt(list.table, key, "short key"))?);
        if state.row_required::<User>(Table::Users, seller.as_bytes())?.in_good_standing() {
            return Ok(None);
        }
        let id = OrderId(id_at_end(list.table, key)?);
        let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
        let own: Vec<Delivery> = order.awaited_deliveries().filter(|it| it.seller == seller).copied().collect();
        Ok((!own.is_empty()).then_some((id, order, own)))
    })
}

/// Returns a page of the deliveries whose deadline has passed at `now_ms`, and whose buyers are not refunded yet.
pub fn overdue_deliveries<S: Read>(
    state: &State<S>,
    now_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<OrderDeliveries>, StoreError> {
    let list = List { table: Table::DeliveriesByTime, prefix: &[], order: Direction::Ascending };
    let end = now_ms.saturating_add(1).to_be_bytes();
    page_between(state, &list, (list.prefix, Some(&end[..])), after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
        let is_overdue = |it: &Delivery| it.timer_ms() == keys::time_ms(key) && it.deadline_ms <= now_ms;
        let overdue: Vec<Delivery> = order.awaited_deliveries().copied().filter(is_overdue).collect();
        Ok((!overdue.is_empty()).then_some((id, order, overdue)))
    })
}

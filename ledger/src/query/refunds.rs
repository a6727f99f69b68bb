//! Queries about refunds of single tickets or of an amount, and about the requests that sellers decide.

use super::pages::{Cursor, List, Page, id_at_end, page};
use crate::entities::{Order, OrderRefund, RefundRequest, RefundSums};
use crate::id::{ID_BYTES, OrderId, RefundId, ShowId, TicketId, UserId};
use crate::money::Currency;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::damaged;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// Returns the refunds of an order, oldest first.
pub fn refunds_of_order<S: Read>(
    state: &State<S>,
    id: OrderId,
    order: &Order,
) -> Result<Vec<(RefundId, OrderRefund)>, StoreError> {
    state.refunds_of(id, order)
}

/// Returns the part of a ticket's price that an order has neither refunded nor reserved for a refund.
pub fn refundable<S: Read>(state: &State<S>, order: OrderId, ticket: TicketId) -> Result<u64, StoreError> {
    state.refundable(order, ticket)
}

/// Returns [`refundable`] for each line of an order.
pub fn refundable_lines<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Vec<u64>, StoreError> {
    state.refundable_lines(id, order)
}

/// Returns whether a refund in progress will take a ticket of a complete order back.
pub fn is_being_refunded<S: Read>(state: &State<S>, order: &Order, ticket: TicketId) -> Result<bool, StoreError> {
    state.is_being_refunded(order, ticket)
}

/// Returns the sums of a show's refunds, one for each currency.
pub fn refund_sums<S: Read>(state: &State<S>, show: ShowId) -> Result<Vec<(Currency, RefundSums)>, StoreError> {
    let row = |key: &[u8]| {
        let currency = key.get(ID_BYTES..).and_then(|code| std::str::from_utf8(code).ok()?.parse().ok());
        let currency = currency.ok_or_else(|| damaged(Table::RefundSums, key, "malformed key"))?;
        Ok((currency, state.row_required(Table::RefundSums, key)?))
    };
    state.keys(Table::RefundSums, show.as_bytes(), usize::MAX)?.iter().map(|key| row(key)).collect()
}

/// Returns the requests that wait for a seller's decision, oldest first.
pub fn refund_requests_of_seller<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order, RefundRequest)>, StoreError> {
    let list = List { table: Table::RefundRequestsBySeller, prefix: seller.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
        let request = state.row_required(Table::RefundRequests, &keys::pair(order.user.0, id.0))?;
        Ok(Some((id, order, request)))
    })
}

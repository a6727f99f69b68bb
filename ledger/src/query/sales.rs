//! Queries about what sellers have sold and refunded.

use super::pages::{Cursor, List, Page, id_at_end, page};
use crate::entities::{Sale, SaleRefund};
use crate::id::{ID_BYTES, OrderId, TicketId, UserId};
use crate::limits::PAGE_ROWS_MAX;
use crate::meta::Migration;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// A sale with its refunds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SaleRecord {
    pub order: OrderId,
    pub ticket: TicketId,
    pub sale: Sale,
    /// The last [`PAGE_ROWS_MAX`] refunds, oldest first. The sale has the sum of all.
    pub refunds: Vec<SaleRefund>,
}

/// Returns whether [`sale_records`] has every sale. Before, the cluster is below version 6 or still migrating.
pub fn sales_are_recorded<S: Read>(state: &State<S>) -> bool {
    state.meta().shows.migration == Migration::Done
}

/// Returns a ticket as an order has bought it.
pub fn sale<S: Read>(
    state: &State<S>,
    seller: UserId,
    order: OrderId,
    ticket: TicketId,
) -> Result<Option<Sale>, StoreError> {
    state.row(Table::Sales, &keys::sale(seller, order, ticket))
}

/// Returns everything that a seller has ever sold, by order, oldest first.
pub fn sale_records<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<SaleRecord>, StoreError> {
    let list = List { table: Table::Sales, prefix: seller.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let order = OrderId(keys::id_at(key, ID_BYTES).ok_or_else(|| corrupt(list.table, key, "short key"))?);
        let sale: Sale = state.row_required(list.table, key)?;
        let numbers = sale.refunds.saturating_sub(PAGE_ROWS_MAX as u32)..sale.refunds;
        let refunds = numbers.map(|number| state.row_required(Table::SaleRefunds, &keys::sale_refund(key, number)));
        let refunds = refunds.collect::<Result<_, _>>()?;
        Ok(Some(SaleRecord { order, ticket: TicketId(id_at_end(list.table, key)?), sale, refunds }))
    })
}

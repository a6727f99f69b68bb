//! Queries that decide which emails a user gets.

use crate::entities::{SalesSummary, SummaryChoice};
use crate::entry::payments::sales_summaries::summary_key;
use crate::id::{OrderId, UserId};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// Returns the seller's choice of a daily summary; `None` if they get an email for each sale.
pub fn summary_choice<S: Read>(state: &State<S>, seller: UserId) -> Result<Option<SummaryChoice>, StoreError> {
    state.row(Table::SummaryChoices, seller.as_bytes())
}

/// Returns the summary that the seller's event of this version has announced.
pub fn sales_summary<S: Read>(
    state: &State<S>,
    seller: UserId,
    version: u64,
) -> Result<Option<SalesSummary>, StoreError> {
    state.row(Table::SalesSummaries, &summary_key(seller, version))
}

/// Returns whether the ledger has placed this order for a party on a waiting list.
pub fn is_from_waiting_list<S: Read>(state: &State<S>, order: OrderId) -> Result<bool, StoreError> {
    Ok(state.store().get(Table::WaitingListOrders, order.as_bytes())?.is_some())
}

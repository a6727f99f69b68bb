//! Queries for the reconciliation of a restored ledger with the payment provider.

use super::pages::{Cursor, List, Page, id_at_end, page};
use crate::entities::{LostCharge, Payment};
use crate::id::PaymentId;
use crate::limits::PAGE_ROWS_MAX;
use crate::state::State;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// Returns a lost charge by the provider's id.
pub fn lost_charge<S: Read>(state: &State<S>, intent_id: &str) -> Result<Option<LostCharge>, StoreError> {
    state.row(Table::LostCharges, intent_id.as_bytes())
}

/// Returns all lost charges, by the provider's id.
pub fn lost_charges<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(String, LostCharge)>, StoreError> {
    listed(state, Table::LostCharges, after, limit)
}

/// Returns the lost charges that wait for an operator or for their refund.
pub fn lost_charges_unsettled<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(String, LostCharge)>, StoreError> {
    listed(state, Table::LostChargesUnsettled, after, limit)
}

/// The unsettled lost charges that one check of the shop's problems reads.
pub const WATCHED_CHARGES_MAX: usize = 1_000;

/// Returns the first [`WATCHED_CHARGES_MAX`] unsettled lost charges.
pub fn watched_lost_charges<S: Read>(state: &State<S>) -> Result<Vec<LostCharge>, StoreError> {
    let keys = state.keys(Table::LostChargesUnsettled, &[], WATCHED_CHARGES_MAX)?;
    keys.iter().map(|key| state.row_required(Table::LostCharges, key)).collect()
}

fn listed<S: Read>(
    state: &State<S>,
    table: Table,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(String, LostCharge)>, StoreError> {
    page(state, &List { table, prefix: &[], order: Direction::Ascending }, after, limit, |key| {
        let intent_id = String::from_utf8(key.to_vec()).map_err(|error| corrupt(table, key, error))?;
        Ok(Some((intent_id, state.row_required(Table::LostCharges, key)?)))
    })
}

/// Returns the last payments that were begun under `lineage` or an earlier one, newest first.
pub fn last_payments_upto<S: Read>(
    state: &State<S>,
    lineage: u16,
    limit: usize,
) -> Result<Vec<(PaymentId, Payment)>, StoreError> {
    let (table, to) = (Table::Payments, prefix_end(&lineage.to_be_bytes()));
    let rows = state.store().range(table, &[], to.as_deref(), Direction::Descending, limit.min(PAGE_ROWS_MAX))?;
    rows.iter().map(|(key, row)| Ok((PaymentId(id_at_end(table, key)?), decode(table, key, row)?))).collect()
}

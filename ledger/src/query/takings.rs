//! Queries about the running totals of sales and refunds. They are complete once [`super::sales_are_recorded`].

use super::pages::{Cursor, List, Page, page_between};
use crate::entities::{ResaleTotals, Takings};
use crate::id::{ID_BYTES, ShowId, UserId};
use crate::money::Currency;
use crate::state::State;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;
use crate::takings::{Scope, key_parts};

/// The takings in one currency.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TakingsRow {
    /// `None` for tickets without a show, and for totals of several shows.
    pub show: Option<ShowId>,
    /// The start of the day, hour or quarter of an hour. 0 for totals of all time.
    pub from_ms: u64,
    pub currency: Currency,
    pub takings: Takings,
    /// Zero below version 7 of the cluster.
    pub resales: ResaleTotals,
}

/// Returns a seller's totals, one for each currency.
pub fn takings_of_seller<S: Read>(state: &State<S>, seller: UserId) -> Result<Vec<TakingsRow>, StoreError> {
    totals(state, Scope::Seller(seller))
}

/// Returns a seller's totals in a show, one for each currency.
pub fn takings_of_show<S: Read>(state: &State<S>, seller: UserId, show: ShowId) -> Result<Vec<TakingsRow>, StoreError> {
    totals(state, Scope::Show(seller, show))
}

/// Returns a seller's totals for each show, the newest show first.
pub fn takings_by_show<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<TakingsRow>, StoreError> {
    let prefix = &Scope::Show(seller, ShowId::default()).prefix()[..1 + ID_BYTES];
    rows(state, (prefix, prefix), Direction::Descending, after, limit)
}

/// Returns a seller's takings in a show for each hour that has any, oldest first.
pub fn takings_by_hour<S: Read>(
    state: &State<S>,
    seller: UserId,
    show: ShowId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<TakingsRow>, StoreError> {
    let prefix = Scope::ShowOverTime(seller, show).prefix();
    rows(state, (&prefix, &prefix), Direction::Ascending, after, limit)
}

/// Returns a seller's takings for each day in UTC that has any, newest first.
pub fn takings_by_day<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<TakingsRow>, StoreError> {
    let prefix = Scope::SellerOverTime(seller).prefix();
    rows(state, (&prefix, &prefix), Direction::Descending, after, limit)
}

/// Returns the takings of all sellers for each quarter of an hour, from the one that contains `since_ms`.
pub fn takings_of_shop<S: Read>(
    state: &State<S>,
    since_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<TakingsRow>, StoreError> {
    rows(state, (&Scope::Shop.prefix(), &Scope::Shop.bucket(since_ms)), Direction::Ascending, after, limit)
}

/// A scope without time has one row for each currency, so there are few.
fn totals<S: Read>(state: &State<S>, scope: Scope) -> Result<Vec<TakingsRow>, StoreError> {
    state.keys(Table::Takings, &scope.prefix(), usize::MAX)?.iter().map(|key| row(state, key)).collect()
}

fn rows<S: Read>(
    state: &State<S>,
    (prefix, from): (&[u8], &[u8]),
    order: Direction,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<TakingsRow>, StoreError> {
    let list = List { table: Table::Takings, prefix, order };
    page_between(state, &list, (from, prefix_end(prefix).as_deref()), after, limit, |key| row(state, key).map(Some))
}

fn row<S: Read>(state: &State<S>, key: &[u8]) -> Result<TakingsRow, StoreError> {
    let (show, from_ms, currency) = key_parts(key).ok_or_else(|| corrupt(Table::Takings, key, "malformed key"))?;
    let resales = state.row(Table::ResaleTotals, key)?.unwrap_or_default();
    Ok(TakingsRow { show, from_ms, currency, takings: state.row_required(Table::Takings, key)?, resales })
}

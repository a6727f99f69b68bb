//! Queries about the money of a box office. Empty below version 7 of the cluster.

use super::pages::{Cursor, List, Page, id_at_end, page, page_between};
use crate::entities::{IssueMethod, Order, Till};
use crate::entry::box_office::tills::{till_parts, till_prefix};
use crate::id::{OrderId, ShowId, UserId};
use crate::state::State;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// Returns the tills of a show from the quarter of an hour that contains `from_ms` on. A member of staff has one row
/// for each method and quarter of an hour, which the caller adds up.
pub fn tills<S: Read>(
    state: &State<S>,
    show: ShowId,
    from_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(UserId, IssueMethod, Till)>, StoreError> {
    let list = List { table: Table::Tills, prefix: show.as_bytes(), order: Direction::Ascending };
    let (from, to) = (till_prefix(show, from_ms), prefix_end(list.prefix));
    page_between(state, &list, (&from, to.as_deref()), after, limit, |key| {
        let (staff, method) = till_parts(key).ok_or_else(|| corrupt(list.table, key, "malformed key"))?;
        Ok(Some((staff, method, state.row_required(list.table, key)?)))
    })
}

/// Returns the issued orders and bank transfers of a show whose buyers staff have to repay, the oldest first.
pub fn repayments_due<S: Read>(
    state: &State<S>,
    show: ShowId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let list = List { table: Table::RepaymentsDue, prefix: show.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        Ok(Some((id, state.row_required(Table::Orders, id.as_bytes())?)))
    })
}

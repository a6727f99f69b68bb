//! Queries about the money of a box office. Empty below version 7 of the cluster.

use super::pages::{Cursor, List, Page, id_at_end, page, page_between};
use super::show_orders::Dates;
use crate::entities::{IssueMethod, Order, Till};
use crate::entry::box_office::tills::{till_parts, till_prefix};
use crate::id::{OrderId, ShowId, UserId};
use crate::money::Currency;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// The money that a member of staff has handled by one method, in one quarter of an hour. The caller adds such rows up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TillRow {
    pub currency: Currency,
    pub staff: UserId,
    pub method: IssueMethod,
    pub till: Till,
}

/// Returns the tills from the quarter of an hour that contains `from_ms` on. Those of an organiser need
/// [`State::is_filled`].
pub fn tills<S: Read>(
    state: &State<S>,
    dates: Dates,
    from_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<TillRow>, StoreError> {
    let (table, of_show) = match dates {
        Dates::Show(show) => (Table::Tills, super::shows::show(state, show)?.map(|show| show.currency)),
        Dates::Organiser(_) => (Table::OrganiserTills, None),
    };
    let owner = dates.owner();
    let list = List { table, prefix: owner.as_bytes(), order: Direction::Ascending };
    let (from, to) = (till_prefix(owner, from_ms), prefix_end(list.prefix));
    page_between(state, &list, (&from, to.as_deref()), after, limit, |key| {
        let parts = till_parts(key).zip(of_show.or_else(|| keys::currency_at_end(key)));
        let ((staff, method), currency) = parts.ok_or_else(|| corrupt(table, key, "malformed key"))?;
        Ok(Some(TillRow { currency, staff, method, till: state.row_required(table, key)? }))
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

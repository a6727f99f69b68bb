//! Queries about requests for a refund, and about admissions. Before version 3 of the cluster there are none.

use super::pages::{Cursor, List, Page, id_at_end, page};
use crate::entities::{Admission, DayAdmission, Order, RefundRequest};
use crate::id::{OrderId, TicketId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// Returns the buyer's request for the money of an order, if there is one.
pub fn refund_request<S: Read>(
    state: &State<S>,
    id: OrderId,
    order: &Order,
) -> Result<Option<RefundRequest>, StoreError> {
    state.refund_request(order.user, id)
}

/// Returns the requests without a decision, oldest first.
pub fn refund_requests_open<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, RefundRequest)>, StoreError> {
    let list = List { table: Table::RefundRequestsOpen, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
        Ok(Some((id, state.row_required(Table::RefundRequests, &keys::pair(order.user.0, id.0))?)))
    })
}

/// Returns the admission of a ticket's holder, if they were let in for its present date.
pub fn admission<S: Read>(state: &State<S>, ticket: TicketId) -> Result<Option<Admission>, StoreError> {
    state.admission(ticket)
}

/// Returns a ticket's admissions on all days of its present date, the oldest first.
pub fn admitted_days<S: Read>(state: &State<S>, ticket: TicketId) -> Result<Vec<DayAdmission>, StoreError> {
    state.admitted_days(ticket, state.admission(ticket)?.as_ref())
}

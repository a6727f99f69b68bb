//! Checks the records that follow a sale: requests for a refund, and admissions.

use super::Scan;
use crate::entities::{Admission, Holding, Order, OrderStatus, RefundAnswer, RefundRequest, Ticket, User};
use crate::id::{ID_BYTES, OrderId, TicketId, UserId};
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    /// Checks that a request is that of the order's buyer. While it is open, the order is paid.
    pub(super) fn check_refund_request(&mut self, key: &[u8], request: &RefundRequest) -> Result<(), StoreError> {
        let buyer = UserId(self.id(Table::RefundRequests, key, 0)?);
        let id = OrderId(self.id(Table::RefundRequests, key, ID_BYTES)?);
        let order: Order = self.state.row_required(Table::Orders, id.as_bytes())?;
        let is_open = request.answer.is_none();
        for (table, key) in crate::entry::refunds::refund_requests::index_keys(id, request) {
            self.index(table, &key, &())?;
        }
        let fits = order.status == OrderStatus::Complete || (order.status == OrderStatus::Refunded && !is_open);
        self.holds(fits && order.user == buyer, || {
            format!("user {buyer} asks for the money of order {id}, which is {:?} for {}", order.status, order.user)
        });
        let user: User = self.state.row_required(Table::Users, buyer.as_bytes())?;
        let answered = matches!(&request.answer, Some(RefundAnswer::Refused { reason, .. }) if !reason.is_empty());
        self.holds(!user.erased || (request.reason.is_empty() && request.refusal.is_empty() && !answered), || {
            format!("user {buyer} is erased and has a reason for a refund of order {id}")
        });
        Ok(())
    }

    /// Checks that an admitted ticket belongs to the order with which it was shown, and that its days ascend.
    pub(super) fn check_admission(&mut self, key: &[u8], admission: &Admission) -> Result<(), StoreError> {
        let id = TicketId(self.id(Table::Admissions, key, 0)?);
        let ticket: Ticket = self.state.row_required(Table::Tickets, id.as_bytes())?;
        let in_the_past = admission.admitted_ms <= self.state.meta().now_ms;
        self.holds(ticket.holding == (Holding::Sold { order: admission.order }) && in_the_past, || {
            format!("ticket {id} is {:?} and was admitted: {admission:?}", ticket.holding)
        });
        if let Some(days) = &admission.tagged.days {
            let ascends = days.is_sorted_by(|one, next| one.admitted_ms < next.admitted_ms);
            let is_derived = Admission::of_days(admission.order, days.clone()).as_ref() == Some(admission);
            self.holds(ascends && is_derived, || format!("the days of ticket {id} are out of order: {admission:?}"));
        }
        Ok(())
    }
}

//! Requests for the money of loose tickets, whose buyers learn only later whether they have got anything.
//!
//! Story: "a refusal bars no later complaint".

use crate::entities::{Delivery, Order, RefundRequest, Ticket};
use crate::id::TicketId;
use crate::state::State;
use crate::storage::store::Read;
use crate::version::Feature;

impl<S: Read> State<S> {
    /// Returns the start of a loose ticket's event, since version 9.
    fn complaints_begin_ms(&self, ticket: &Ticket) -> Option<u64> {
        let applies = ticket.allocation.is_none() && Feature::Complaints.enabled(self.meta.version);
        ticket.details.starts_ms.filter(|_| applies)
    }

    /// Returns the time from which the payer can ask again for a ticket that `request` lists as refused: when it was
    /// sent or its event begins, if that is after the request.
    pub fn refusal_ends_ms(
        &self,
        order: &Order,
        request: &RefundRequest,
        id: TicketId,
        ticket: &Ticket,
    ) -> Option<u64> {
        let sent_ms = order.delivery(id).and_then(Delivery::sent_ms);
        let sent_ms = sent_ms.filter(|_| Feature::Complaints.enabled(self.meta.version));
        [sent_ms, self.complaints_begin_ms(ticket)].into_iter().flatten().filter(|ms| *ms > request.asked_ms).min()
    }

    /// Returns whether only an operator can refuse a ticket of `request`: its seller sends it, or it is a loose ticket
    /// whose event had begun.
    pub fn operator_decides(&self, order: &Order, request: &RefundRequest, id: TicketId, ticket: &Ticket) -> bool {
        order.delivery(id).is_some() || self.complaints_begin_ms(ticket).is_some_and(|ms| ms <= request.asked_ms)
    }
}

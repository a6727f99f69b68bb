//! A transfer ends the payer's request for the money of its tickets, because a refund would void the recipient's code.
//! Since version 7 of the cluster. Since version 12, so does a resale, after which a refund would void nothing.

use crate::entities::{Order, RequestedTicket, TicketAnswer};
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{OrderId, TicketId};
use crate::outcome::{Obstacle, Refusal};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Returns how the payer has passed a ticket on, or `None` if they have it.
    fn passed_on(&self, order: &Order, ticket: TicketId) -> Result<Option<Obstacle>, StoreError> {
        let ticket = self.ticket_required(ticket)?;
        Ok(if self.has(Feature::ResoldRequests) && ticket.is_resold() {
            Some(Obstacle::Resold)
        } else {
            (self.has(Feature::HoldersAdmitted) && ticket.holder(order) != order.user).then_some(Obstacle::Transferred)
        })
    }

    /// Takes the tickets that an order's payer has passed on out of their open request. Drops a request that then
    /// asks for nothing.
    pub fn end_request_for_transferred(&mut self, id: OrderId) -> Result<(), StoreError> {
        let mut order = self.order_required(id)?;
        let Some(mut request) = self.state.refund_request(order.user, id)?.filter(|it| it.answer.is_none()) else {
            return Ok(());
        };
        if request.tickets.is_empty() {
            for line in order.kept_lines() {
                let seller = self.ticket_required(line.ticket)?.seller;
                request.tickets.push(RequestedTicket { ticket: line.ticket, seller, answer: TicketAnswer::Open });
            }
        }
        let mut kept = Vec::new();
        for it in &request.tickets {
            if it.answer != TicketAnswer::Open || self.passed_on(&order, it.ticket)?.is_none() {
                kept.push(*it);
            }
        }
        if kept.len() == request.tickets.len() {
            return Ok(());
        }
        request.tickets = kept;
        if request.tickets.iter().any(|it| it.answer != TicketAnswer::RefusedEarlier) {
            request.conclude(self.now_ms());
            return self.put_refund_request(id, &mut order, &request);
        }
        self.drop_refund_request(id, &order)?;
        if !request.tickets.is_empty() {
            // An earlier refusal stands, and is not reported again.
            request.tickets.iter_mut().for_each(|it| it.answer = TicketAnswer::Refused);
            request.conclude(self.now_ms());
            self.state.insert(Table::RefundRequests, &keys::pair(order.user.0, id.0), &request)?;
        }
        self.update_order(id, &mut order, EventType::OrderUpdated, |_| ())
    }

    /// Rejects the grant of a request whose ticket was transferred before version 7, or resold before version 12.
    pub fn check_not_transferred(&self, order: &Order, tickets: &[TicketId]) -> Result<(), Stop> {
        for ticket in tickets {
            if let Some(obstacle) = self.passed_on(order, *ticket)? {
                return Err(Refusal::of_ticket(*ticket, obstacle).into());
            }
        }
        Ok(())
    }
}

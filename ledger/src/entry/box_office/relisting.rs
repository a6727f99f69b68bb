//! Puts refunded seats on sale again, as soon as their refund has taken them back.

use crate::entities::Order;
use crate::entry::Entry;
use crate::id::{OrderId, TicketId};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    /// Puts one ticket of an order on sale once it has come back.
    pub fn relist_ticket(&mut self, id: OrderId, ticket: TicketId) -> Result<(), StoreError> {
        let mut order = self.order_required(id)?;
        order.relist.push(ticket);
        self.relist_returned(id, &mut order)
    }

    /// Puts those of `order.relist` on sale that have come back, and writes the order with those that still wait. A
    /// seat whose refund has failed is forgotten.
    pub fn relist_returned(&mut self, id: OrderId, order: &mut Order) -> Result<(), StoreError> {
        if order.relist.is_empty() {
            return Ok(());
        }
        for seat in std::mem::take(&mut order.relist) {
            let mut ticket = self.ticket_required(seat)?;
            let is_back = ticket.refunded == Some(id) && ticket.is_in_stock() && !ticket.closing;
            if order.refunds.refunding.contains(&seat) {
                order.relist.push(seat);
            } else if is_back && !self.is_cancelled(ticket.show)? {
                self.change_ticket(seat, &mut ticket, None, |ticket| {
                    (ticket.withdrawn, ticket.refunded) = (false, None)
                })?;
            }
        }
        self.state.put(Table::Orders, id.as_bytes(), order)
    }
}

//! The rows of an order that several parts of one response need.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::orders::payment;
use super::tickets::LastShow;
use crate::entities::{Admission, Order, OrderStatus, Payment, Show, Ticket};
use crate::id::{OrderId, PaymentId, ShowId, TicketId};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// An order with its tickets, their shows and admissions, and its last payment. It is valid for one state only.
pub struct OrderRows<'a> {
    pub id: OrderId,
    pub order: &'a Order,
    /// The tickets of its lines, even if their category was deleted.
    pub tickets: BTreeMap<TicketId, Ticket>,
    /// Empty unless the order is complete. A refund removes the admissions.
    pub admissions: BTreeMap<TicketId, Admission>,
    pub last_payment: Option<Payment>,
    shows: BTreeMap<ShowId, Arc<Show>>,
}

impl<'a> OrderRows<'a> {
    pub fn read<S: Read>(state: &State<S>, id: OrderId, order: &'a Order) -> Result<Self, StoreError> {
        OrderRows::read_after(state, &mut LastShow::default(), id, order)
    }

    /// Like [`OrderRows::read`], for a caller who may have read the show already.
    pub fn read_after<S: Read>(
        state: &State<S>,
        last_show: &mut LastShow,
        id: OrderId,
        order: &'a Order,
    ) -> Result<Self, StoreError> {
        let last_payment = order.payments.last().map_or(Ok(None), |last| payment(state, *last))?;
        let (mut tickets, mut admissions, mut shows) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        for line in &order.lines {
            let Some(ticket) = last_show.ordered_ticket(state, line.ticket)? else { continue };
            // The lock of a loose ticket needs nothing of its show.
            if let Some(show) = ticket.show.filter(|_| ticket.allocation.is_some() || !order.status.holds_tickets()) {
                shows.insert(show, last_show.shared(state, show)?.clone());
            }
            if order.status == OrderStatus::Complete {
                admissions.extend(state.admission(line.ticket)?.map(|admission| (line.ticket, admission)));
            }
            tickets.insert(line.ticket, ticket);
        }
        Ok(OrderRows { id, order, tickets, admissions, last_payment, shows })
    }

    /// Returns a show that another row refers to, even if it was deleted. Only that of another order is read.
    pub fn show<S: Read>(&self, state: &State<S>, id: ShowId) -> Result<Arc<Show>, StoreError> {
        match self.shows.get(&id) {
            Some(show) => Ok(show.clone()),
            None => state.row_required(Table::Shows, id.as_bytes()).map(Arc::new),
        }
    }

    /// Returns the show that all tickets are for.
    pub fn only_show(&self) -> Option<ShowId> {
        let show = self.tickets.values().next()?.show?;
        self.tickets.values().all(|ticket| ticket.show == Some(show)).then_some(show)
    }

    /// Returns one of its shows, for further queries.
    pub fn last_show(&self) -> LastShow {
        LastShow(self.shows.first_key_value().map(|(id, show)| (*id, show.clone())))
    }

    /// Returns the ticket of a line, if it [exists](Show::has_ticket).
    pub fn existing(&self, id: TicketId) -> Option<&Ticket> {
        let ticket = self.tickets.get(&id)?;
        let show = ticket.show.and_then(|show| self.shows.get(&show));
        show.is_none_or(|show| show.has_ticket(ticket)).then_some(ticket)
    }

    /// Like [`ticket`](super::ticket). Only one that the order has exchanged is read.
    pub fn ticket<S: Read>(&self, state: &State<S>, id: TicketId) -> Result<Option<Ticket>, StoreError> {
        if self.tickets.contains_key(&id) { Ok(self.existing(id).cloned()) } else { self.last_show().ticket(state, id) }
    }

    /// Like [`payment`]. Only an earlier one is read.
    pub fn payment<S: Read>(&self, state: &State<S>, id: PaymentId) -> Result<Option<Payment>, StoreError> {
        if self.order.payments.last() == Some(&id) { Ok(self.last_payment.clone()) } else { payment(state, id) }
    }
}

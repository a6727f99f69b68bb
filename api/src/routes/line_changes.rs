//! Changes to the show of an order line since the lock: a cancellation or a move.

use holdfast_ledger::entities::{Holding, Order, Show, Ticket};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use serde::Serialize;

use crate::app::Ledger;

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
pub enum LineChange {
    Cancelled,
    /// The payer still holds the unused ticket, and is refunded on request until this time.
    Moved {
        refunds_end_ms: u64,
    },
}

impl LineChange {
    /// Returns the change of a line, whose ticket is for `show`.
    pub fn of(
        state: &Ledger,
        (id, order): (OrderId, &Order),
        (ticket_id, ticket): (TicketId, &Ticket),
        show: &Show,
    ) -> Result<Option<LineChange>, StoreError> {
        if show.past.is_deleted {
            return Ok(None);
        }
        if show.is_cancelled() {
            return Ok(Some(LineChange::Cancelled));
        }
        let Some(moved) = show.moved.as_ref().filter(|_| show.move_entitles(id, order, state.meta().now_ms)) else {
            return Ok(None);
        };
        let is_held = ticket.holding == Holding::Sold { order: id }
            && !ticket.is_resold()
            && ticket.holder(order) == order.user
            && !query::is_being_refunded(state, order, ticket_id)?
            && query::admission(state, ticket_id)?.is_none();
        Ok(is_held.then_some(LineChange::Moved { refunds_end_ms: moved.refunds_end_ms }))
    }
}

//! Changes to the show of an order line since the lock: a cancellation or a move.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use holdfast_ledger::entities::{Holding, Order, Show, Ticket};
use holdfast_ledger::id::{OrderId, ShowId, TicketId};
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

/// Finds the changes of lines, and reads each show once.
#[derive(Default)]
pub struct LineChanges {
    shows: BTreeMap<ShowId, Option<Show>>,
}

impl LineChanges {
    pub fn of(
        &mut self,
        state: &Ledger,
        (id, order): (OrderId, &Order),
        (ticket_id, ticket): (TicketId, &Ticket),
    ) -> Result<Option<LineChange>, StoreError> {
        let show = match ticket.show.map(|show| (show, self.shows.entry(show))) {
            None => return Ok(None),
            Some((_, Entry::Occupied(known))) => known.into_mut(),
            Some((show, Entry::Vacant(new))) => new.insert(query::show(state, show)?),
        };
        let Some(show) = show else { return Ok(None) };
        if show.is_cancelled() {
            return Ok(Some(LineChange::Cancelled));
        }
        let Some(moved) = show.move_after(id, order).filter(|moved| state.meta().now_ms < moved.refunds_end_ms) else {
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

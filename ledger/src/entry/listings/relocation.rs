//! Moves the tickets of an open show to another start or into another show, a batch at a time.
//!
//! Each ticket changes as if its seller had corrected it. Since version 12, the tickets of one order move in one batch,
//! so that its buyer is told once, and so do the unsold tickets of one listing, so that its rule holds meanwhile.
//! In a merge, a ticket whose seat the target has holds back the rest of its order, and of a listing with a rule.

use std::collections::BTreeSet;

use crate::entities::{Door, Gate, Holding, Order, ShowDetails, Split, StockClass, Ticket};
use crate::entry::{Entry, settle};
use crate::event::News;
use crate::id::{GateId, OrderId, ShowId, TicketId, UserId};
use crate::identity;
use crate::limits::GATES_PER_DOOR_MAX;
use crate::outcome::Refusal;
use crate::state::State;
use crate::storage::keys::{self, ShowTicketKey};
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The number of moved tickets and gates at which a batch ends.
const MOVED_MAX: usize = 32;
/// The most tickets that are checked before one moves. A longer chain of locks and listings stays whole.
const BOUND_MAX: usize = 64;

pub(crate) enum Destination {
    /// A later start, in milliseconds since the Unix epoch.
    Start(u64),
    Show(ShowId, Box<ShowDetails>),
}

impl Destination {
    /// Returns the classes of the tickets that move, and how many of each one batch reads. Sold ones come first,
    /// because deadlines and payouts depend on them.
    fn scope(&self) -> (&'static [StockClass], usize) {
        use StockClass::*;
        match self {
            Destination::Start(_) => (&[Sold, Locked, Free], 4 * MOVED_MAX),
            Destination::Show(..) => (&[Sold, Locked, Free, Withdrawn], 16 * MOVED_MAX),
        }
    }

    fn describe(&self, ticket: &mut Ticket) {
        let target = match self {
            Destination::Start(starts_ms) => return ticket.details.starts_ms = Some(*starts_ms),
            Destination::Show(_, target) => target,
        };
        ticket.rename_event(&target.name);
        let details = &mut ticket.details;
        let was_ms = details.starts_ms.unwrap_or(target.starts_ms);
        details.sale_ends_ms = identity::sale_end_after_move([details.sale_ends_ms; 2], was_ms, target.starts_ms);
        details.venue = Some(target.venue.clone()).filter(|venue| !venue.is_empty());
        details.starts_ms = Some(target.starts_ms);
        ticket.timing.zone = target.zone.clone().or(ticket.timing.zone.take());
        if sent_in(ticket).is_some() {
            ticket.tagged.merged_from = ticket.show;
        }
    }
}

/// The result of one batch.
#[derive(Default)]
pub(crate) struct Relocated {
    /// The number of tickets and gates.
    pub moved: usize,
    /// Why the last ticket has stayed, of those that did.
    pub refusal: Option<Refusal>,
    deliveries: Vec<(OrderId, UserId)>,
    staying: BTreeSet<TicketId>,
}

impl<S: Read> State<S> {
    /// Returns the tickets that belong into the batch of this one: those of its order, and perhaps of its listing.
    pub(crate) fn moving_with(
        &self,
        id: TicketId,
        ticket: &Ticket,
        with_listing: bool,
    ) -> Result<Vec<TicketId>, StoreError> {
        let mut others = Vec::new();
        if !Feature::Listings.enabled(self.meta.version) {
            return Ok(others);
        }
        let row = |id: TicketId| self.row_required::<Ticket>(Table::Tickets, id.as_bytes());
        if let Holding::Sold { order } | Holding::Locked { order } = ticket.holding {
            for line in self.row_required::<Order>(Table::Orders, order.as_bytes())?.lines {
                others.extend((row(line.ticket)?.holding == ticket.holding).then_some(line.ticket));
            }
        }
        for other in ticket.listed_with(id).into_iter().filter(|_| with_listing && ticket.is_unsold_loose()) {
            others.extend(row(other)?.is_unsold_loose().then_some(other));
        }
        Ok(others)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Moves the next tickets of an open show, and tells the sellers who send them. A ticket stays if its seat is listed
    /// at the destination.
    pub fn relocate(&mut self, from: ShowId, to: &Destination) -> Result<Relocated, StoreError> {
        let mut batch = Relocated::default();
        for id in self.first_tickets(from, to)? {
            let Some(ticket) = self.relocate_ticket(id, (from, to), &mut batch)? else { continue };
            for other in self.state.moving_with(id, &ticket, true)? {
                self.relocate_ticket(other, (from, to), &mut batch)?;
            }
            if batch.moved >= MOVED_MAX {
                break;
            }
        }
        let news = if let Destination::Start(_) = to { News::DeliveryPostponed } else { News::DeliveryMerged };
        for (order, seller) in std::mem::take(&mut batch.deliveries) {
            self.notify(seller, news(order))?;
        }
        Ok(batch)
    }

    fn first_tickets(&self, show: ShowId, to: &Destination) -> Result<Vec<TicketId>, StoreError> {
        let (classes, read_max) = to.scope();
        let mut tickets = Vec::new();
        for class in classes {
            let rows = self.state.keys(Table::TicketsByShow, &keys::show_tickets(show, *class), read_max)?;
            tickets.extend(rows.iter().filter_map(|key| ShowTicketKey::parse(key)).map(|key| key.ticket));
        }
        Ok(tickets)
    }

    /// Returns whether a ticket has to stay because of its own seat, or that of a ticket which it is bound to.
    fn is_held_back(
        &mut self,
        id: TicketId,
        (from, to): (ShowId, &Destination),
        batch: &mut Relocated,
    ) -> Result<bool, StoreError> {
        let (mut bound, mut seen) = (vec![id], BTreeSet::from([id]));
        while !batch.staying.contains(&id)
            && seen.len() - bound.len() < BOUND_MAX
            && let Some(next) = bound.pop()
        {
            let mut ticket = self.ticket_required(next)?;
            // A withdrawn ticket has no seat.
            if ticket.withdrawn || !ticket.is_in_stock() || ticket.show != Some(from) {
                continue;
            }
            if let Destination::Show(..) = to {
                let others = self.state.moving_with(next, &ticket, ticket.split() != Split::Any)?;
                bound.extend(others.into_iter().filter(|other| seen.insert(*other)));
            }
            to.describe(&mut ticket);
            if let Err(obstacle) = settle(self.check_seat(ticket.seller, &ticket.details))? {
                batch.refusal = Some(obstacle);
                batch.staying.extend([id, next]);
            }
        }
        // An unchecked ticket may be of the same order, and may have to stay.
        Ok(batch.staying.contains(&id) || !bound.is_empty())
    }

    /// Returns the ticket if it has moved.
    fn relocate_ticket(
        &mut self,
        id: TicketId,
        (from, to): (ShowId, &Destination),
        batch: &mut Relocated,
    ) -> Result<Option<Ticket>, StoreError> {
        let moves = |it: &Ticket| it.is_in_stock() && it.show == Some(from) && to.scope().0.contains(&it.stock_class());
        let Some(mut ticket) = self.ticket_seen(id)?.filter(moves) else { return Ok(None) };
        if self.is_held_back(id, (from, to), batch)? {
            return Ok(None);
        }
        if let Destination::Show(into, _) = to {
            batch.moved += self.move_gates(Door { show: from, seller: ticket.seller }, *into)?;
        }
        self.update_listing(id, &mut ticket, |ticket| {
            to.describe(ticket);
            if ticket.holding != Holding::Free {
                ticket.details_version = ticket.version;
            }
        })?;
        let delivery = sent_in(&ticket).map(|order| (order, ticket.seller));
        batch.deliveries.extend(delivery.filter(|it| !batch.deliveries.contains(it)));
        batch.moved += 1;
        Ok(Some(ticket))
    }

    /// Moves a seller's gates to their door of another show, and returns how many. They stay if that door has no room
    /// for them, or if either door has admitted somebody, because a gate counts the admissions of one door.
    fn move_gates(&mut self, from: Door, show: ShowId) -> Result<usize, StoreError> {
        let to = Door { show, ..from };
        let (old, new) = (self.state.door_counts(from)?, self.state.door_counts(to)?);
        if old.gates == 0 || old.admitted + new.admitted > 0 || old.gates + new.gates > GATES_PER_DOOR_MAX {
            return Ok(0);
        }
        for id in self.state.ids_under(Table::GatesByDoor, &from.key(), old.gates as usize)?.into_iter().map(GateId) {
            let gate: Gate = self.state.row_required(Table::Gates, id.as_bytes())?;
            self.state.put(Table::Gates, id.as_bytes(), &Gate { door: to, ..gate })?;
            self.state.unmark(Table::GatesByDoor, &[&from.key()[..], id.as_bytes()].concat())?;
            self.state.mark(Table::GatesByDoor, &[&to.key()[..], id.as_bytes()].concat())?;
        }
        self.change_door(from, |counts| counts.gates = 0)?;
        self.change_door(to, |counts| counts.gates += old.gates)?;
        Ok(old.gates as usize)
    }
}

/// Returns the order of a sold ticket that its seller sends.
fn sent_in(ticket: &Ticket) -> Option<OrderId> {
    match ticket.holding {
        Holding::Sold { order } if ticket.is_sent_by_seller() => Some(order),
        _ => None,
    }
}

//! The guest lists and the counters of doors, which follow from the tickets. Since version 6 of the cluster.
//!
//! A guest list has ids only. A lookup reads each holder's address from their own row, so an erasure or a new address
//! needs no work here.

use crate::entities::{Admission, Door, DoorCounts, Gate, Holding, Order, Ticket};
use crate::entry::Entry;
use crate::id::{GateId, OrderId, TicketId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

/// A sold ticket on the guest list of its door.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct GuestKey {
    pub door: Door,
    pub holder: UserId,
    pub ticket: TicketId,
}

impl GuestKey {
    pub fn bytes(&self) -> Vec<u8> {
        [self.door.key(), keys::pair(self.holder.0, self.ticket.0)].concat()
    }
}

/// Returns the door at which a ticket is expected, and its order. `None` unless it is sold and belongs to a show.
pub(crate) fn expected_at(ticket: &Ticket) -> Option<(Door, OrderId)> {
    let (Some(show), Holding::Sold { order }) = (ticket.show, ticket.holding) else { return None };
    (!ticket.is_resold()).then_some((Door { show, seller: ticket.seller }, order))
}

impl<S: Read> State<S> {
    /// Returns a ticket's row of a guest list, if it has one.
    pub(crate) fn guest_key(&self, id: TicketId, ticket: &Ticket) -> Result<Option<GuestKey>, StoreError> {
        let Some((door, order)) = expected_at(ticket) else { return Ok(None) };
        let order: Order = self.row_required(Table::Orders, order.as_bytes())?;
        Ok(Some(GuestKey { door, holder: ticket.holder(&order), ticket: id }))
    }

    /// Returns the gate of a ticket's latest admission. `None` without one, or if an account scanned.
    pub(crate) fn admitting_gate(&self, id: TicketId) -> Result<Option<GateId>, StoreError> {
        let row: Option<Admission> = self.row(Table::Admissions, id.as_bytes())?;
        Ok(self.admitted_days(id, row.as_ref())?.last().and_then(|latest| latest.gate_id))
    }

    pub(crate) fn door_counts(&self, door: Door) -> Result<DoorCounts, StoreError> {
        Ok(self.row(Table::Doors, &door.key())?.unwrap_or_default())
    }
}

impl<S: Write> Entry<'_, S> {
    /// Moves a changed ticket in the guest lists, and its admission in the counters. `before` is its former row.
    pub fn follow_guest(&mut self, before: Option<GuestKey>, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        let after = match expected_at(ticket).zip(self.completing) {
            Some(((door, order), (completed, payer))) if order == completed => {
                Some(GuestKey { door, holder: ticket.holder_for(payer), ticket: id })
            }
            _ => self.state.guest_key(id, ticket)?,
        };
        if before == after {
            return Ok(());
        }
        let is_admitted = self.state.store.get(Table::Admissions, id.as_bytes())?.is_some();
        if let Some(key) = before {
            self.state.unmark(Table::GuestLists, &key.bytes())?;
            if is_admitted {
                self.count_admission(key.door, (id, ticket), -1)?;
            }
        }
        let Some(key) = after else { return Ok(()) };
        self.state.mark(Table::GuestLists, &key.bytes())?;
        if is_admitted { self.count_admission(key.door, (id, ticket), 1) } else { Ok(()) }
    }

    /// Moves the tickets of a stored order in the guest lists, after the order was given to another user.
    pub fn follow_payer(&mut self, id: OrderId, order: &Order, payer_before: UserId) -> Result<(), StoreError> {
        for line in &order.lines {
            let ticket = self.ticket_required(line.ticket)?;
            if let Some((door, _)) = expected_at(&ticket).filter(|(_, sold_to)| *sold_to == id) {
                let key = GuestKey { door, holder: ticket.holder_for(payer_before), ticket: line.ticket };
                self.follow_guest(Some(key), line.ticket, &ticket)?;
            }
        }
        Ok(())
    }

    /// Adds `step` to the admissions of a door, and to those of the door's gate that last admitted the ticket. Only the
    /// gate counts an add-on.
    pub fn count_admission(
        &mut self,
        door: Door,
        (id, ticket): (TicketId, &Ticket),
        step: i32,
    ) -> Result<(), StoreError> {
        let add = |count: &mut u32| *count = count.checked_add_signed(step).expect("the admission was counted");
        if !ticket.is_add_on() {
            self.change_door(door, |counts| add(&mut counts.admitted))?;
        }
        let Some(id) = self.state.admitting_gate(id)? else { return Ok(()) };
        let mut gate: Gate = self.state.row_required(Table::Gates, id.as_bytes())?;
        // An edit can move an admitted loose ticket into another show.
        if gate.door != door {
            return Ok(());
        }
        add(&mut gate.admitted);
        self.state.put(Table::Gates, id.as_bytes(), &gate)
    }

    pub fn change_door(&mut self, door: Door, change: impl FnOnce(&mut DoorCounts)) -> Result<(), StoreError> {
        let mut counts = self.state.door_counts(door)?;
        change(&mut counts);
        match counts == DoorCounts::default() {
            true => self.state.remove(Table::Doors, &door.key()),
            false => self.state.put(Table::Doors, &door.key(), &counts),
        }
    }
}

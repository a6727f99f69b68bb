//! Queries about doors: their gates, counts, guests and conflicts.

use super::answers::ticket_answers;
use super::pages::{Cursor, List, Page, id_at_end, page, step};
use super::tickets::ticket_required;
use super::{availability, productions, seating, shows, transfers};
use crate::entities::{Admission, Answer, Conflict, Door, DoorCounts, Gate, Order, Show, ShowStatus, Ticket, User};
use crate::entry::door::admissions::check_gate;
use crate::entry::door::guest_lists::expected_at;
use crate::id::{GateId, OrderId, TicketId, UserId};
use crate::outcome::Refusal;
use crate::state::State;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;
use crate::validity::{Code, Void};

/// The number of a holder's tickets among which a door looks for their add-ons.
const HOLDINGS_READ_MAX: usize = 200;

/// Returns the show of a door, or why the door does not exist.
pub fn show_of_door<S: Read>(state: &State<S>, door: Door) -> Result<Result<Show, Refusal>, StoreError> {
    let is_others_draft = |show: &Show| show.status == ShowStatus::Draft && show.organiser != Some(door.seller);
    let show = shows::show(state, door.show)?.filter(|show| !is_others_draft(show));
    Ok(state.check_door(door, show.as_ref())?.and(show.ok_or(Refusal::ShowNotFound)))
}

pub fn gate<S: Read>(state: &State<S>, id: GateId) -> Result<Option<Gate>, StoreError> {
    state.row(Table::Gates, id.as_bytes())
}

/// Returns whether a gate's link works, or was replaced and still uploads its scans.
pub fn gate_uploads<S: Read>(state: &State<S>, gate: &Gate) -> Result<bool, StoreError> {
    let seller: User = state.row_required(Table::Users, gate.door.seller.as_bytes())?;
    Ok(check_gate(gate, &seller).is_ok())
}

/// Returns the gates of a door, oldest first, with the revoked ones.
pub fn gates<S: Read>(
    state: &State<S>,
    door: Door,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(GateId, Gate)>, StoreError> {
    let list = List { table: Table::GatesByDoor, prefix: &door.key(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = GateId(id_at_end(list.table, key)?);
        Ok(Some((id, state.row_required(Table::Gates, id.as_bytes())?)))
    })
}

/// Returns a step of a seller's gates whose links work, the newest first. It passes over the gates of all sellers.
pub fn gates_of_seller<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(GateId, Gate)>, StoreError> {
    let list = List { table: Table::Gates, prefix: &[], order: Direction::Descending };
    step(state, &list, after, limit, |key| {
        let gate: Gate = state.row_required(list.table, key)?;
        let id = GateId(id_at_end(list.table, key)?);
        Ok((gate.door.seller == seller && gate.revoked_ms.is_none()).then_some((id, gate)))
    })
}

/// Returns the counters of a door, and the number of its sold tickets without add-ons. It reads no tickets.
pub fn door_counts<S: Read>(state: &State<S>, door: Door, show: &Show) -> Result<(DoorCounts, u32), StoreError> {
    let sold = match show.organiser {
        Some(_) => {
            show.stock_of(seating::categories(state, show)?.iter().map(|(_, category)| category), |_| false).sold
        }
        None => availability::stock_of_seller(state, door.show, door.seller)?.sold,
    };
    Ok((state.door_counts(door)?, sold))
}

/// A sold ticket on a guest list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DoorGuest {
    /// The ticket's current order and issue.
    pub code: Code,
    pub ticket: Ticket,
    pub holder: UserId,
    /// The name in the order, unless its buyer has passed the ticket on.
    pub name: Option<String>,
    /// The ticket's own name, if its show asks for one.
    pub ticket_name: Option<String>,
    /// What its holder has answered for the ticket and for the order.
    pub answers: Vec<Answer>,
    /// Why the code admits nobody, if it does not.
    pub void: Option<Void>,
    pub admission: Option<Admission>,
}

/// Returns a sold ticket, if it is expected at this door.
pub fn guest_at_door<S: Read>(state: &State<S>, door: Door, id: TicketId) -> Result<Option<DoorGuest>, StoreError> {
    let ticket = ticket_required(state, id)?;
    let Some((_, order)) = expected_at(&ticket).filter(|(its, _)| *its == door) else { return Ok(None) };
    let code = Code { ticket: id, order, issue: ticket.custody.issue };
    let (holder, void) = match transfers::validity(state, code)? {
        Ok(holder) => (holder, None),
        Err(void) => (ticket.holder(&state.row_required(Table::Orders, order.as_bytes())?), Some(void)),
    };
    let name = state.shown_name(holder, order)?;
    let (ticket_name, answers) = ticket_answers(state, holder, code)?;
    Ok(Some(DoorGuest {
        code,
        ticket,
        holder,
        name,
        ticket_name,
        answers,
        void,
        admission: productions::admission_at(state, id, state.meta().now_ms)?,
    }))
}

/// Returns the add-ons with valid codes among the first 200 tickets that a user holds at a door.
pub fn add_ons_at_door<S: Read>(state: &State<S>, door: Door, holder: UserId) -> Result<Vec<DoorGuest>, StoreError> {
    let prefix = [&door.key()[..], holder.as_bytes()].concat();
    let mut add_ons = Vec::new();
    for id in state.ids_under(Table::GuestLists, &prefix, HOLDINGS_READ_MAX)?.into_iter().map(TicketId) {
        if ticket_required(state, id)?.is_add_on() {
            add_ons.extend(guest_at_door(state, door, id)?.filter(|guest| guest.void.is_none()));
        }
    }
    Ok(add_ons)
}

/// Returns the tickets of a door that an order has bought.
pub fn guests_of_order<S: Read>(state: &State<S>, door: Door, id: OrderId) -> Result<Vec<DoorGuest>, StoreError> {
    let order: Option<Order> = state.row(Table::Orders, id.as_bytes())?;
    let mut guests = Vec::new();
    for line in order.iter().flat_map(|order| &order.lines) {
        guests.extend(guest_at_door(state, door, line.ticket)?.filter(|guest| guest.code.order == id));
    }
    Ok(guests)
}

/// Returns the conflicts of a door with their tickets, the latest scan first.
pub fn conflicts<S: Read>(
    state: &State<S>,
    door: Door,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(TicketId, Conflict)>, StoreError> {
    let list = List { table: Table::Conflicts, prefix: &door.key(), order: Direction::Descending };
    page(state, &list, after, limit, |key| {
        Ok(Some((TicketId(id_at_end(list.table, key)?), state.row_required(list.table, key)?)))
    })
}

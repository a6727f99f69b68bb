//! Checks doors: the guest lists are derived again from the tickets, and the counters from admissions, gates and
//! conflicts.

use std::collections::BTreeMap;

use super::Scan;
use crate::entities::{Admission, Conflict, Door, DoorCounts, Gate, LastScan, Show, Ticket};
use crate::id::{GateId, ID_BYTES, ShowId, TicketId, UserId};
use crate::limits::UNDOS_PER_TICKET_MAX;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// The counters of doors and gates, recounted.
#[derive(Default)]
pub(super) struct Recount {
    doors: BTreeMap<Door, DoorCounts>,
    /// The admissions by the gate that scanned them, and by the door of their ticket.
    gates: BTreeMap<(GateId, Door), u32>,
}

impl<S: Read> Scan<'_, S> {
    /// Checks that a sold ticket is on its guest list, and counts its admission.
    pub(super) fn check_ticket_at_door(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        let Some(key) = self.state.guest_key(id, ticket)? else { return Ok(()) };
        self.index(Table::GuestLists, &key.bytes(), &())?;
        if self.state.row::<Admission>(Table::Admissions, id.as_bytes())?.is_none() {
            return Ok(());
        }
        self.doors.doors.entry(key.door).or_default().admitted += u32::from(!ticket.is_add_on());
        if let Some(gate) = self.state.admitting_gate(id)? {
            *self.doors.gates.entry((gate, key.door)).or_default() += 1;
        }
        Ok(())
    }

    /// Checks all rows about doors. The tickets were counted before.
    pub(super) fn check_doors(&mut self) -> Result<(), StoreError> {
        self.each(Table::Gates, Scan::check_gate)?;
        self.each(Table::LastScans, Scan::check_last_scan)?;
        self.each(Table::Conflicts, Scan::check_conflict)?;
        let doors = std::mem::take(&mut self.doors.doors);
        doors.iter().try_for_each(|(door, counts)| self.index(Table::Doors, &door.key(), counts))
    }

    fn check_gate(&mut self, key: &[u8], gate: &Gate) -> Result<(), StoreError> {
        let id = GateId(self.id(Table::Gates, key, 0)?);
        self.doors.doors.entry(gate.door).or_default().gates += 1;
        let show: Show = self.state.row_required(Table::Shows, gate.door.show.as_bytes())?;
        let is_sellers = show.organiser.is_none_or(|organiser| organiser == gate.door.seller);
        let admitted = self.doors.gates.get(&(id, gate.door)).copied().unwrap_or(0);
        self.holds(is_sellers && admitted == gate.admitted, || {
            format!("gate {id} is {gate:?}, a scan counts {admitted} admissions in a show of {:?}", show.organiser)
        });
        if let Some(successor) = gate.tagged.successor {
            let successor: Gate = self.state.row_required(Table::Gates, successor.as_bytes())?;
            self.holds(gate.revoked_ms.is_some() && successor.door == gate.door, || {
                format!("gate {id} is {gate:?}, and was replaced by {successor:?}")
            });
        }
        self.index(Table::GatesByDoor, &[&gate.door.key()[..], key].concat(), &())
    }

    /// Checks that an admitted ticket's last scan is the one that admitted it, unless an undo has left other days.
    fn check_last_scan(&mut self, key: &[u8], scan: &LastScan) -> Result<(), StoreError> {
        let id = TicketId(self.id(Table::LastScans, key, 0)?);
        let admission: Option<Admission> = self.state.row(Table::Admissions, key)?;
        let is_latest = |admission: &Admission| match admission.tagged.days.as_ref().and_then(|days| days.last()) {
            Some(latest) => scan.is_undone || (latest.gate_id, latest.scan) == (scan.gate, scan.id),
            None => !scan.is_undone,
        };
        let fits = admission.as_ref().is_none_or(|admission| admission.order == scan.order && is_latest(admission));
        self.holds(fits && scan.undos <= UNDOS_PER_TICKET_MAX, || {
            format!("ticket {id} has {admission:?} after {scan:?}")
        });
        scan.gate.map_or(Ok(()), |gate| self.state.row_required::<Gate>(Table::Gates, gate.as_bytes()).map(drop))
    }

    fn check_conflict(&mut self, key: &[u8], conflict: &Conflict) -> Result<(), StoreError> {
        let show = ShowId(self.id(Table::Conflicts, key, 0)?);
        let seller = UserId(self.id(Table::Conflicts, key, ID_BYTES)?);
        self.doors.doors.entry(Door { show, seller }).or_default().conflicts += 1;
        self.holds(conflict.scanned_ms <= self.state.meta().now_ms, || format!("{conflict:?} is from the future"));
        Ok(())
    }
}

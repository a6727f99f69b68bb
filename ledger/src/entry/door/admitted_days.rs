//! The admissions of a ticket on all days of its show. Since version 12 of the cluster.
//!
//! They are in the row of the latest admission, so a refund or a postponement removes them with it.

use crate::entities::{Admission, AdmissionFields, DayAdmission, LastScan, Ticket};
use crate::entry::Entry;
use crate::entry::door::guest_lists::expected_at;
use crate::id::{OrderId, TicketId};
use crate::limits::ADMISSIONS_PER_TICKET_MAX;
use crate::state::State;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

impl<S: Read> State<S> {
    /// Returns the admissions in a ticket's row, the oldest first.
    pub(crate) fn admitted_days(&self, id: TicketId, row: Option<&Admission>) -> Result<Vec<DayAdmission>, StoreError> {
        let Some(row) = row else { return Ok(Vec::new()) };
        if let Some(days) = &row.tagged.days {
            return Ok(days.clone());
        }
        let last: Option<LastScan> = self.row(Table::LastScans, id.as_bytes())?;
        let (gate_id, scan) = last.map_or((None, None), |last| (last.gate, last.id));
        Ok(vec![DayAdmission { admitted_ms: row.admitted_ms, gate: row.gate.clone(), gate_id, scan }])
    }
}

impl Admission {
    /// Returns the row of these admissions, or `None` if there are none.
    pub(crate) fn of_days(order: OrderId, mut days: Vec<DayAdmission>) -> Option<Admission> {
        days.sort_by_key(|day| day.admitted_ms);
        days.drain(..days.len().saturating_sub(ADMISSIONS_PER_TICKET_MAX));
        let DayAdmission { gate, admitted_ms, .. } = days.last()?.clone();
        Some(Admission { order, gate, admitted_ms, tagged: AdmissionFields { days: Some(days) } })
    }
}

impl<S: Write> Entry<'_, S> {
    /// Replaces the admissions of an admitted ticket, and moves it in the counters of its door.
    pub fn replace_admitted_days(
        &mut self,
        (id, ticket): (TicketId, &Ticket),
        order: OrderId,
        days: Vec<DayAdmission>,
    ) -> Result<(), StoreError> {
        let door = expected_at(ticket).map(|(door, _)| door);
        if let Some(door) = door {
            self.count_admission(door, (id, ticket), -1)?;
        }
        let Some(row) = Admission::of_days(order, days) else {
            return self.state.remove(Table::Admissions, id.as_bytes());
        };
        self.state.put(Table::Admissions, id.as_bytes(), &row)?;
        door.map_or(Ok(()), |door| self.count_admission(door, (id, ticket), 1))
    }
}

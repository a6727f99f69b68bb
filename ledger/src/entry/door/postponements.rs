//! A postponement clears admissions, so that holders who were let in can come on the new date. Since version 7 of the
//! cluster.
//!
//! An organised show may have more admissions than one entry can remove. So the move only records its time, from which
//! on earlier admissions do not count, and the move's job removes their rows.

use crate::entities::{Admission, LastScan, Postponement, Ticket};
use crate::entry::Entry;
use crate::entry::door::guest_lists::expected_at;
use crate::id::{ShowId, TicketId};
use crate::limits::POSTPONEMENT_MS_MIN;
use crate::state::State;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Read> State<S> {
    /// Returns the admission of a ticket's holder, unless it was for an earlier date.
    pub(crate) fn admission(&self, id: TicketId) -> Result<Option<Admission>, StoreError> {
        let admission: Option<Admission> = self.row(Table::Admissions, id.as_bytes())?;
        let Some(Admission { admitted_ms, .. }) = admission.as_ref().filter(|_| self.meta.shows.jobs_due > 0) else {
            return Ok(admission);
        };
        let ticket: Ticket = self.row_required(Table::Tickets, id.as_bytes())?;
        let is_cleared = self.is_for_earlier_date(ticket.show, *admitted_ms)?;
        Ok(admission.filter(|_| !is_cleared))
    }

    /// Returns whether a show was postponed after a scan.
    pub(crate) fn is_for_earlier_date(&self, show: Option<ShowId>, scanned_ms: u64) -> Result<bool, StoreError> {
        let Some(show) = show else { return Ok(false) };
        let last: Option<Postponement> = self.row(Table::Postponements, show.as_bytes())?;
        Ok(last.is_some_and(|last| scanned_ms < last.moved_ms))
    }
}

impl<S: Write> Entry<'_, S> {
    fn is_postponement(&self, was_ms: u64, starts_ms: u64) -> bool {
        Feature::HoldersAdmitted.enabled(self.state.meta.version) && starts_ms >= was_ms + POSTPONEMENT_MS_MIN
    }

    /// Records the move of an organised show, if it is a postponement. The caller begins the move's job.
    pub fn follow_show_start(&mut self, show: ShowId, was_ms: u64, starts_ms: u64) -> Result<(), StoreError> {
        if !self.is_postponement(was_ms, starts_ms) {
            return Ok(());
        }
        self.state.put(Table::Postponements, show.as_bytes(), &Postponement { moved_ms: self.now_ms() })
    }

    /// Clears the admission of a loose ticket that is about to be postponed to `starts_ms`.
    pub fn follow_ticket_start(
        &mut self,
        id: TicketId,
        ticket: &Ticket,
        starts_ms: Option<u64>,
    ) -> Result<(), StoreError> {
        let is_later = ticket.details.starts_ms.zip(starts_ms).is_some_and(|(was, new)| self.is_postponement(was, new));
        if is_later && self.state.admission(id)?.is_some() { self.clear_admission(id, ticket) } else { Ok(()) }
    }

    /// Removes the row of an admission for an earlier date, if the ticket has one.
    pub fn clear_earlier_admission(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        match self.state.row::<Admission>(Table::Admissions, id.as_bytes())? {
            Some(it) if self.state.is_for_earlier_date(ticket.show, it.admitted_ms)? => {
                self.clear_admission(id, ticket)
            }
            _ => Ok(()),
        }
    }

    /// The scan counts as undone, so that its late retry does not use the ticket for the new date.
    pub(super) fn clear_admission(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        if let Some((door, _)) = expected_at(ticket) {
            self.count_admission(door, (id, ticket), -1)?;
        }
        self.state.remove(Table::Admissions, id.as_bytes())?;
        let Some(last) = self.state.row::<LastScan>(Table::LastScans, id.as_bytes())? else { return Ok(()) };
        self.state.put(Table::LastScans, id.as_bytes(), &LastScan { is_undone: true, ..last })
    }
}

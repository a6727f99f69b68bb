//! Changes of places in a ticket's line.

use crate::entities::{Place, PlaceStatus};
use crate::entry::Entry;
use crate::entry::emit::place_event;
use crate::event::EventType;
use crate::id::PlaceId;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    /// Writes a new place at the end of a line. The caller updates the counters (see `ticket_line.rs`).
    pub fn create_place(&mut self, id: PlaceId, place: &Place) -> Result<(), StoreError> {
        assert!(place.status == PlaceStatus::Waiting, "a place begins with waiting");
        self.state.insert(Table::Places, id.as_bytes(), place)?;
        self.state.mark(Table::LineByTicket, &keys::pair(place.ticket.0, id.0))?;
        self.state.insert(Table::PlacesByUser, &keys::pair(place.user.0, place.ticket.0), &id)?;
        self.meta().places_live += 1;
        self.emit(place_event(EventType::LineJoined, id, place))
    }

    /// Changes a live place. The caller updates the counters (see `ticket_line.rs`).
    pub fn update_place(
        &mut self,
        id: PlaceId,
        place: &mut Place,
        event_type: EventType,
        status: PlaceStatus,
    ) -> Result<(), StoreError> {
        assert!(place.status.is_live(), "a place that has ended stays so");
        if let PlaceStatus::Offered { deadline_ms } = place.status {
            self.state.unmark(Table::Deadlines, &keys::deadline(deadline_ms, id.0))?;
        }
        place.version = self.next_version(id.0, place.version);
        place.status = status;
        if let PlaceStatus::Offered { deadline_ms } = status {
            self.insert_deadline(deadline_ms, id.0)?;
        }
        if !status.is_live() {
            self.state.unmark(Table::LineByTicket, &keys::pair(place.ticket.0, id.0))?;
            self.state.remove(Table::PlacesByUser, &keys::pair(place.user.0, place.ticket.0))?;
            self.meta().places_live -= 1;
        }
        self.state.put(Table::Places, id.as_bytes(), place)?;
        self.emit(place_event(event_type, id, place))
    }
}

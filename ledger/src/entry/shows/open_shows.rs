//! Loose tickets in their open shows, and the index that gives a seat at most one ticket.
//!
//! Commands call [`Entry::check_seat`] before they write. The migration does not, so older duplicates stay valid and
//! are listed.

use crate::entities::{Show, ShowDetails, ShowStatus, Stock, Ticket, TicketDetails};
use crate::entry::{Entry, Stop};
use crate::id::{ShowId, TicketId, UserId};
use crate::identity::{self, Digest};
use crate::outcome::Refusal;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the seat under which a ticket is indexed. A withdrawn loose ticket gives up its seat; a seat of a plan stays.
pub(crate) fn indexed_seat(ticket: &Ticket) -> Option<(ShowId, Digest)> {
    let show = ticket.show.filter(|_| ticket.is_in_stock())?;
    let seat = match ticket.allocation {
        Some(allocation) => allocation.seat.map(|_| identity::digest(&identity::labels(&ticket.details))),
        None if ticket.withdrawn => None,
        None => identity::seat_key(&ticket.details),
    };
    Some((show, seat?))
}

impl<S: Read> State<S> {
    /// Returns the oldest tickets of a seat, at most `limit`.
    pub(crate) fn tickets_at_seat(
        &self,
        show: ShowId,
        seat: &Digest,
        limit: usize,
    ) -> Result<Vec<TicketId>, StoreError> {
        Ok(self.ids_under(Table::TicketsBySeat, &keys::seat(show, seat), limit)?.into_iter().map(TicketId).collect())
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn has_shows(&self) -> bool {
        Feature::Shows.enabled(self.state.meta.version)
    }

    /// Checks that a loose ticket with these details may go on sale: its show is not organised, and its seat is free.
    pub fn check_seat(&mut self, seller: UserId, details: &TicketDetails) -> Result<(), Stop> {
        let Some(key) = self.has_shows().then(|| identity::show_key(details)).flatten() else { return Ok(()) };
        self.check_not_organised(details)?;
        for show in self.state.shows_with_key(&key)? {
            if self.show_required(show)?.organiser.is_some() {
                return Err(Refusal::ShowIsOrganised { show }.into());
            }
            self.check_not_cancelled(Some(show))?;
            self.check_not_merged(show)?;
            let Some(seat) = identity::seat_key(details) else { continue };
            if let Some(other) = self.state.tickets_at_seat(show, &seat, 1)?.pop() {
                let is_own = self.ticket_required(other)?.seller == seller;
                return Err(Refusal::SeatTaken { ticket: is_own.then_some(other) }.into());
            }
        }
        Ok(())
    }

    /// Returns the open show of a loose ticket, and creates it if it is the first.
    pub fn open_show_of(&mut self, ticket: &Ticket) -> Result<Option<ShowId>, StoreError> {
        let Some(key) = self.has_shows().then(|| identity::show_key(&ticket.details)).flatten() else {
            return Ok(None);
        };
        for id in self.state.shows_with_key(&key)? {
            if self.show_required(id)?.organiser.is_none() {
                return Ok(Some(id));
            }
        }
        let details = ShowDetails {
            name: ticket.details.event_name.clone().unwrap_or_default(),
            venue: ticket.details.venue.clone().unwrap_or_default(),
            zone: ticket.timing.zone.clone(),
            starts_ms: ticket.details.starts_ms.unwrap_or_default(),
            ..ShowDetails::default()
        };
        let mut show = Show {
            version: 0,
            organiser: None,
            status: ShowStatus::Published,
            details,
            currency: ticket.currency,
            categories: Vec::new(),
            segments: 0,
            seats: 0,
            stock: Stock::default(),
            picture_version: None,
            moved: None,
            reminder_ms: None,
            successor: None,
            room_active: false,
            suspended: false,
            stored_production: None,
            extras: Default::default(),
            past: Default::default(),
            tagged: Default::default(),
            created_ms: self.now_ms(),
        };
        show.schedule_reminder(self.now_ms());
        let id = ShowId(self.mint());
        self.create_show(id, show)?;
        Ok(Some(id))
    }

    /// Moves a ticket in the index of seats, and keeps the list of duplicates.
    pub fn follow_seat(
        &mut self,
        id: TicketId,
        before: Option<(ShowId, Digest)>,
        after: Option<(ShowId, Digest)>,
    ) -> Result<(), StoreError> {
        if before == after {
            return Ok(());
        }
        if let Some((show, seat)) = before {
            self.state.unmark(Table::TicketsBySeat, &keys::seat_ticket(show, &seat, id))?;
            if self.state.meta.shows.duplicate_seats > 0 {
                self.list_duplicate(show, &seat)?;
            }
        }
        let Some((show, seat)) = after else { return Ok(()) };
        self.state.mark(Table::TicketsBySeat, &keys::seat_ticket(show, &seat, id))?;
        // After the migration, every command has checked that the seat was free.
        if self.state.tickets_are_migrating() { self.list_duplicate(show, &seat) } else { Ok(()) }
    }

    fn list_duplicate(&mut self, show: ShowId, seat: &Digest) -> Result<(), StoreError> {
        let is = self.state.tickets_at_seat(show, seat, 2)?.len() > 1;
        let was = self.state.set_mark(Table::DuplicateSeats, &keys::seat(show, seat), is)?;
        let count = &mut self.meta().shows.duplicate_seats;
        *count = *count + u64::from(is) - u64::from(was);
        Ok(())
    }
}

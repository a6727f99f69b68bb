//! An event: the tickets of one evening, under one address.

use super::{Seat, Ticket};
use crate::pages::api::encoded;
use crate::pages::when::VenueTime;

/// An evening as links name it.
#[derive(Clone)]
pub struct Event {
    pub name: String,
    pub starts: Option<VenueTime>,
    /// The end of its pages' addresses: `/Cubs%20at%20Dodgers/2027-07-26T02:10Z`.
    pub path: String,
}

impl Event {
    /// Returns the event that a seat is for, if the seat names it and its start.
    pub fn of(seat: &Seat) -> Option<Event> {
        let name = seat.event_name.clone()?;
        // Browsers resolve `.` and `..` in a path, even if they are percent-encoded.
        let padding = if matches!(name.as_str(), "." | "..") { "%20" } else { "" };
        let path = format!("/{}{padding}/{}", encoded(&name), seat.starts_at.as_ref()?.minute()?);
        Some(Event { name, starts: seat.starts(), path })
    }

    /// Returns whether `ticket` is for the event that an address names. Sellers may write its name in another case.
    pub fn has(name: &str, start: &str, ticket: &Ticket) -> bool {
        let seat = &ticket.seat;
        let is_named = seat.event_name.as_ref().is_some_and(|own| own.to_lowercase() == name.trim().to_lowercase());
        is_named && seat.starts_at.as_ref().and_then(|own| own.minute()).as_deref() == Some(start)
    }
}

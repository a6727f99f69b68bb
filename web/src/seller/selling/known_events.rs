//! The events for which a seller can list tickets without describing them again.

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::listing_link::form_for;
use crate::ui::views::{Seat, ShowList, Ticket};
use crate::ui::visit::Visit;

/// Events that are offered before a search.
const NEXT_MAX: usize = 5;
/// Events that are read. A search offers all of them.
const READ_MAX: &str = "20";

pub struct KnownEvent {
    pub name: String,
    /// Its start and venue.
    pub details: String,
    /// The URL of its form. `None` if an organiser sells its tickets.
    pub form: Option<String>,
}

impl KnownEvent {
    pub fn of(seat: &Seat, currency: &str, is_open: bool) -> KnownEvent {
        let details = [seat.starts().map(|starts| starts.text), seat.venue.as_deref().map(str::to_string)];
        KnownEvent {
            name: seat.event_name.as_deref().unwrap_or_default().to_string(),
            details: details.into_iter().flatten().collect::<Vec<_>>().join(" · "),
            form: is_open.then(|| form_for(seat, currency)),
        }
    }
}

#[derive(Default)]
pub struct KnownEvents {
    pub search: String,
    pub events: Vec<KnownEvent>,
    pub has_more: bool,
}

impl KnownEvents {
    /// Returns the events that match a search, or without one the next for which anybody can list tickets.
    pub async fn read(visit: &Visit, search: &str) -> Result<KnownEvents, PageError> {
        let list = ShowList::read(&visit.public_api(), &[("q", search), ("limit", READ_MAX)]).await?;
        let shows = list.shows.iter().filter(|show| !search.is_empty() || !show.is_organised());
        let mut events: Vec<KnownEvent> =
            shows.map(|it| KnownEvent::of(&it.as_seat(), it.currency.code(), !it.is_organised())).collect();
        let shown = if search.is_empty() { NEXT_MAX } else { events.len() };
        let has_more = list.next.is_some() || events.len() > shown;
        events.truncate(shown);
        Ok(KnownEvents { search: search.to_string(), events, has_more })
    }
}

/// Returns the cheapest tickets of an open show, for a seller to compare with. None if they cannot be read.
pub async fn cheapest(visit: &Visit, show: &str) -> Vec<Ticket> {
    let path = format!("/api/shows/{}/tickets?limit={NEXT_MAX}", encoded(show));
    if show.is_empty() { Vec::new() } else { visit.public_api().get(path).json().await.unwrap_or_default() }
}

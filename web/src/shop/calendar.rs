//! The calendar file of a show. `wallet/my_tickets/files.rs` has those of tickets.

use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_printing::calendar::{self, Entry};
use http::header;

use super::derived::event;
use super::shows::old_links::shows_at;
use crate::client::error::PageError;
use crate::ui::views::{Seat, SeatExt, Show};
use crate::ui::visit::Visit;

/// Returns the entry of the event that `seat` is for, without seats.
fn of_seat(seat: Seat, sequence: u64) -> Option<Entry> {
    let (page, starts_ms) = (seat.event_page()?, seat.starts_ms()?);
    let (name, venue) = (seat.event_name?.into_owned(), seat.venue.unwrap_or_default().into_owned());
    Some(Entry {
        identity: page.clone(),
        sequence,
        name,
        starts_ms,
        ends_ms: None,
        days_ms: None,
        venue,
        seat: String::new(),
        notes: Vec::new(),
        page,
        is_cancelled: false,
    })
}

fn entry(visit: &Visit, show: &Show) -> Option<Entry> {
    let notes = show.notes(visit.now_ms()).lines();
    Some(Entry {
        venue: show.full_address(),
        ends_ms: show.ends_ms(),
        notes,
        is_cancelled: show.is_cancelled(),
        ..of_seat(show.as_seat(), show.version)?
    })
}

/// `GET /shows/{id}/calendar.ics`
pub async fn of_show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = Show::read(&visit.api, &id).await?;
    calendar_file(&visit, entry(&visit, &show).as_slice())
}

/// `GET /events/{name}/{start}/calendar.ics`
pub async fn of_event(visit: Visit, Path((name, start)): Path<(String, String)>) -> Result<Response, PageError> {
    let entry = match shows_at(&visit, &name, &start).await? {
        Some(shows) => shows.first().and_then(|show| entry(&visit, show)),
        None => {
            let first = event::on_sale(&visit.api, &name, &start).await?.tickets.into_iter().next();
            first.and_then(|ticket| of_seat(ticket.seat, 0))
        }
    };
    calendar_file(&visit, entry.as_slice())
}

/// Responds with the file of these entries; 404 without any.
pub fn calendar_file(visit: &Visit, entries: &[Entry]) -> Result<Response, PageError> {
    if entries.is_empty() {
        return Err(PageError::no_page());
    }
    let shop = visit.pages.app.shop();
    let email = shop.help_address.as_deref().filter(|address| !address.starts_with("https://"));
    let publisher = calendar::Publisher { name: &visit.brand.name, site: &shop.public_url, email };
    let file = calendar::file(publisher, visit.now_ms(), entries);
    Ok(([(header::CONTENT_TYPE, file.content_type)], file.text).into_response())
}

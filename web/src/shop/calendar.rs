//! The calendar file of a show. `wallet/my_tickets/files.rs` has those of tickets.

use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_printing::calendar::{self, Entry};
use http::header;

use super::shows::old_links::shows_at;
use crate::client::error::PageError;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

fn entry(visit: &Visit, show: &Show) -> Option<Entry> {
    Some(Entry {
        identity: show.path(),
        sequence: show.version,
        name: show.name.to_string(),
        starts_ms: show.as_seat().starts_ms()?,
        ends_ms: show.ends_ms(),
        days: None,
        slot: None,
        venue: show.full_address(),
        seat: String::new(),
        notes: show.notes(visit.now_ms()).lines(),
        page: show.path(),
        is_cancelled: show.is_cancelled(),
    })
}

/// `GET /shows/{id}/calendar.ics`
pub async fn of_show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = visit.api.show(&id).await?;
    calendar_file(&visit, entry(&visit, &show).as_slice())
}

/// `GET /events/{name}/{start}/calendar.ics`
pub async fn of_event(visit: Visit, Path((name, start)): Path<(String, String)>) -> Result<Response, PageError> {
    let entry = shows_at(&visit, &name, &start).await?.first().and_then(|show| entry(&visit, show));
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

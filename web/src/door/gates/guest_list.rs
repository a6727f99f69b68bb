//! The seller's guest list as a page with a search.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::{StatusCode, Uri};

use super::files;
use super::views::{self, Door, DoorTicket, Lookup, Scanned};
use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, fresh_key};
use crate::ui::views::Show;
use crate::ui::visit::Visit;

const ROWS: &str = "50";

#[derive(Template)]
#[template(path = "sell_guests.html")]
struct GuestsPage {
    chrome: Chrome,
    path: String,
    door: Door,
    show: Show,
    key: String,
    scanned: Option<Scanned>,
    notice: &'static str,
    alert: String,
    search: String,
    guests: Vec<DoorTicket>,
    /// The URL of the next page.
    next: Option<String>,
}

impl GuestsPage {
    /// The page does not list the add-ons, which may have the only answers.
    fn has_answers(&self) -> bool {
        self.guests.iter().any(|guest| !guest.answers.is_empty())
            || (self.show.has_add_ons() && self.show.has_own_questions())
    }
}

async fn read(visit: &Visit, id: &str, search: &str, cursor: &str) -> Result<GuestsPage, PageError> {
    visit.signed_in()?;
    let (door, path) = (Door::read(&visit.api, id).await?, format!("/sell/shows/{}/guests", encoded(id)));
    let (guests, next) = door.page(&visit.api, "guests", &[("q", search), ("cursor", cursor), ("limit", ROWS)]).await?;
    Ok(GuestsPage {
        chrome: Chrome::new(visit, "sell"),
        next: next.map(|cursor| format!("{path}{}", query(&[("q", search), ("cursor", &cursor)]))),
        path,
        door,
        show: visit.api.show(id).await?,
        key: fresh_key(),
        scanned: None,
        notice: "",
        alert: String::new(),
        search: search.into(),
        guests,
    })
}

/// Returns the page with the result of a form, and with the search that the form came from.
async fn respond<T>(
    visit: &Visit,
    id: &str,
    form: &Form,
    result: Result<T, PageError>,
    show: impl FnOnce(&mut GuestsPage, T),
) -> Result<Response, PageError> {
    let status = result.as_ref().map_or_else(|error| error.status, |_| StatusCode::OK);
    let mut shown = read(visit, id, form.get("q"), "").await?;
    match result {
        Ok(value) => show(&mut shown, value),
        Err(error) if error.is_correctable() => shown.alert = error.message().into(),
        Err(error) => return Err(error),
    }
    page(status, &shown)
}

/// `GET /sell/shows/{id}/guests`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let Lookup { q, cursor } = Lookup::of(&uri);
    page(StatusCode::OK, &read(&visit, &id, q.trim(), &cursor).await?)
}

/// `POST /sell/shows/{id}/guests/scan`
pub async fn admit(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let scanned = Scanned::send(&visit.api, &id, &form).await;
    respond(&visit, &id, &form, scanned, |shown, scanned| shown.scanned = Some(scanned)).await
}

/// `POST /sell/shows/{id}/guests/undo`
pub async fn undo(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let undone = views::undo(&visit.api, &id, &form).await;
    respond(&visit, &id, &form, undone, |shown, ()| shown.notice = "Undone. The ticket can be scanned again.").await
}

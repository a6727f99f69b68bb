//! The page of one gate. Its URL is the gate's link, and it needs no account.
//!
//! These handlers are the page without JavaScript. With it, `assets/gate.js` sends the same forms to the API, and checks
//! tickets itself while there is no network.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_api::for_pages::GATE_TOKEN;
use holdfast_language::t;
use http::{HeaderValue, StatusCode, Uri};

use super::files;
use super::views::{self, Conflict, Door, DoorTicket, Lookup, Scanned};
use crate::client::api::{Api, encoded};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, fresh_key};
use crate::ui::visit::Visit;

/// The guests and the conflicts that the page shows at most.
const ROWS: &str = "20";

#[derive(Template)]
#[template(path = "gate.html")]
struct GatePage {
    chrome: Chrome,
    /// The page's own URL, to which its forms' paths are added.
    path: String,
    door: Door,
    key: String,
    scanned: Option<Scanned>,
    notice: &'static str,
    alert: String,
    search: String,
    guests: Vec<DoorTicket>,
    has_more_guests: bool,
    conflicts: Vec<Conflict>,
}

#[derive(Template)]
#[template(path = "gate_closed.html")]
struct ClosedPage {
    chrome: Chrome,
    path: String,
    heading: &'static str,
}

/// A request for a gate's page.
struct Staff {
    visit: Visit,
    /// Sends the gate's token.
    api: Api,
    show: String,
    path: String,
}

impl Staff {
    fn new(visit: Visit, (show, token): (String, String)) -> Result<Staff, PageError> {
        let header = HeaderValue::from_bytes(token.as_bytes()).map_err(|_| PageError::no_page())?;
        let api = visit.api.with_header(GATE_TOKEN, header);
        Ok(Staff { visit, api, path: format!("/gates/{}/{}", encoded(&show), encoded(&token)), show })
    }

    async fn page(&self) -> Result<GatePage, PageError> {
        let door = Door::read(&self.api, &self.show).await?;
        let conflicts = match door.conflicts.0 {
            0 => Vec::new(),
            _ => door.page(&self.api, "conflicts", &[("limit", ROWS)]).await?.0,
        };
        Ok(GatePage {
            chrome: Chrome::new(&self.visit, ""),
            path: self.path.clone(),
            door,
            key: fresh_key(),
            scanned: None,
            notice: "",
            alert: String::new(),
            search: String::new(),
            guests: Vec::new(),
            has_more_guests: false,
            conflicts,
        })
    }

    /// Returns the page with the result of a request, or with the error that staff can do something about.
    async fn respond<T>(
        &self,
        result: Result<T, PageError>,
        show: impl FnOnce(&mut GatePage, T),
    ) -> Result<Response, PageError> {
        let mut shown = match self.page().await {
            Err(error) if error.code() == "gate_revoked" => {
                let heading = match error.member_as("replaced") {
                    Some(true) => t!("door-this-link-was-replaced"),
                    _ => t!("door-this-link-was-revoked"),
                };
                let closed = ClosedPage { chrome: Chrome::new(&self.visit, ""), path: self.path.clone(), heading };
                return page(StatusCode::FORBIDDEN, &closed);
            }
            read => read?,
        };
        let status = result.as_ref().map_or_else(|error| error.status, |_| StatusCode::OK);
        match result {
            Ok(value) => show(&mut shown, value),
            Err(error) if error.is_correctable() => shown.alert = error.message().into(),
            Err(error) => return Err(error),
        }
        page(status, &shown)
    }

    async fn look_up(&self, search: &str) -> Result<(Vec<DoorTicket>, Option<String>), PageError> {
        if search.is_empty() {
            return Ok((Vec::new(), None));
        }
        Door::read(&self.api, &self.show).await?.page(&self.api, "guests", &[("q", search), ("limit", ROWS)]).await
    }
}

/// `GET /gates/{show}/{token}`, with `q` to look up a guest.
pub async fn show(visit: Visit, Path(link): Path<(String, String)>, uri: Uri) -> Result<Response, PageError> {
    let (staff, search) = (Staff::new(visit, link)?, Lookup::of(&uri).q.trim().to_string());
    let found = staff.look_up(&search).await;
    let show = |shown: &mut GatePage, (guests, _): (Vec<DoorTicket>, Option<String>)| {
        // A gate's search has no next page.
        shown.has_more_guests = ROWS.parse() == Ok(guests.len());
        (shown.search, shown.guests) = (search, guests);
    };
    staff.respond(found, show).await
}

/// `POST /gates/{show}/{token}/scan`
pub async fn scan(visit: Visit, Path(link): Path<(String, String)>, form: Form) -> Result<Response, PageError> {
    let staff = Staff::new(visit, link)?;
    let scanned = Scanned::send(&staff.api, &staff.show, &form).await;
    staff.respond(scanned, |shown, scanned| shown.scanned = Some(scanned)).await
}

/// `POST /gates/{show}/{token}/undo`
pub async fn undo(visit: Visit, Path(link): Path<(String, String)>, form: Form) -> Result<Response, PageError> {
    let staff = Staff::new(visit, link)?;
    let undone = views::undo(&staff.api, &staff.show, &form).await;
    staff.respond(undone, |shown, ()| shown.notice = t!("door-undone-ticket-can-scanned")).await
}

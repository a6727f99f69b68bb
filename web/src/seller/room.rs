//! The page on which an organiser or an operator sets up a show's waiting room, and watches it.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::moment::{self, Zone};
use serde_json::json;

use crate::client::error::PageError;
use crate::shop::room::view::{Room, read_room, route};
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::money::Grouped;
use crate::ui::time_field;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

const CUT_OFF: &str = "accountsCreatedBefore";

#[derive(Template)]
#[template(path = "sell_room.html")]
struct ManagePage {
    chrome: Chrome,
    show: Show,
    room: Option<Room>,
    is_organiser: bool,
    /// Operators without the right to make changes only watch.
    may_change: bool,
    form_state: FormState,
}

impl ManagePage {
    async fn read(visit: &Visit, id: &str) -> Result<ManagePage, PageError> {
        let viewer = visit.signed_in()?;
        let show = visit.api.show(id).await?;
        let organiser = show.organiser_id.ok_or_else(PageError::no_page)?;
        let is_organiser = visit.may(&organiser.to_string(), holdfast_ledger::entities::Permission::Shows);
        if !is_organiser && !viewer.is_operator() {
            return Err(PageError::not_owner());
        }
        let room = read_room(&visit.api, id).await?;
        let may_change = (is_organiser || viewer.is_admin()) && !show.is_cancelled();
        let chrome = Chrome::new(visit, "sell");
        let mut shown = ManagePage { chrome, show, room, is_organiser, may_change, form_state: FormState::default() };
        let cut_off = shown.cut_off_ms().zip(shown.zone()).and_then(|(ms, zone)| zone.field(ms)).unwrap_or_default();
        let mode = if shown.room.as_ref().is_some_and(Room::needs_account) { "account" } else { "anonymous" };
        shown.form_state = FormState::of(&[("mode", mode), (CUT_OFF, &cut_off)]);
        Ok(shown)
    }

    fn zone(&self) -> Option<Zone> {
        Zone::read(self.show.time_zone.as_deref()?).ok()
    }

    fn cut_off_ms(&self) -> Option<u64> {
        self.room.as_ref()?.accounts_created_before.as_ref()?.ms()
    }

    /// Leads back to the page after a form, or shows the form's error on it.
    fn finish(self, form: &Form, sent: Result<(), PageError>) -> Result<Response, PageError> {
        match sent {
            Ok(()) => Ok(go(&format!("/sell/shows/{}/room", self.show.id))),
            Err(error) if error.is_correctable() => {
                page(error.status, &ManagePage { form_state: form.refused(&error), ..self })
            }
            Err(error) => Err(error),
        }
    }
}

/// `GET /sell/shows/{id}/room`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    ok(&ManagePage::read(&visit, &id).await?)
}

/// `POST /sell/shows/{id}/room/save`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let shown = ManagePage::read(&visit, &id).await?;
    let edits = form.edits(&shown.form_state);
    let lost_its_mode = edits.has(CUT_OFF) && edits.form.get("mode") != form.get("mode");
    let form = &edits.form;
    let cut_off_ms = time_field::read(form, CUT_OFF, shown.zone().as_ref(), shown.cut_off_ms());
    let sent = async {
        let was_open = form.get("open") == "yes";
        if was_open && !shown.show.waiting_room || lost_its_mode {
            return Err(changed_meanwhile());
        }
        let (mode, cut_off) = (form.get("mode"), cut_off_ms?.and_then(moment::rfc3339));
        let body = match (!was_open || edits.has("mode"), mode == "account" && edits.has(CUT_OFF)) {
            (false, false) => return edits.check(),
            (false, true) if visit.is_raised => json!({ CUT_OFF: cut_off }),
            (_, true) => json!({ "mode": mode, CUT_OFF: cut_off }),
            (true, false) => json!({ "mode": mode }),
        };
        edits.send(visit.api.put(route(&id), body)).await.map(drop)
    };
    match sent.await {
        Err(error) if error.code() == "room_not_found" => {
            ManagePage::read(&visit, &id).await?.finish(form, Err(changed_meanwhile()))
        }
        sent => shown.finish(form, sent),
    }
}

fn changed_meanwhile() -> PageError {
    let message = "Nothing was saved, because the waiting room was closed meanwhile, or its mode has changed.";
    PageError::conflict("room_changed", message)
}

/// `POST /sell/shows/{id}/room/close`
pub async fn close(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let shown = ManagePage::read(&visit, &id).await?;
    let sent = visit.api.delete(route(&id)).send().await.map(drop);
    shown.finish(&form, sent)
}

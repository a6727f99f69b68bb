//! The form that moves a show. The first submission shows the figures of a dry run. A second, unchanged one makes the
//! move.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::moment::{self, Zone};
use holdfast_model::jobs::DryRun;
use http::StatusCode;
use serde_json::{Value, json};

use super::shared::{alert, to_progress};
use crate::client::error::PageError;
use crate::seller::selling::show::own;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Edits, Form, FormState, fresh_key};
use crate::ui::money::Grouped;
use crate::ui::time_field;
use crate::ui::views::Show;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

const FIELDS: [&str; 7] = ["startsAt", "venue", "city", "address", "timeZone", "refundsUntil", "message"];
const NOT_AS_PREVIEWED: &str =
    "Nothing was moved yet: a field has changed since the preview. Check the start and the venue.";

#[derive(Template)]
#[template(path = "change_move.html")]
struct MovePage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    alert: String,
    key: String,
    review: Option<Review>,
}

/// A move as it would be made.
struct Review {
    dry_run: DryRun,
    starts: String,
    refunds_end: String,
    /// A fingerprint of the reviewed values. The form moves the show only if they are unchanged.
    fingerprint: String,
}

impl MovePage {
    fn new(visit: &Visit, show: Show, form_state: FormState) -> MovePage {
        let (alert, key) = (alert(&form_state, &FIELDS), form_state.value("key").to_string());
        MovePage { chrome: Chrome::new(visit, "sell"), show, form_state, alert, key, review: None }
    }

    /// Returns whether the fields that few moves need have a value or an error to show.
    fn has_more(&self) -> bool {
        !self.form_state.is("refundsUntil", "")
            || ["city", "address", "timeZone"].iter().any(|name| !self.form_state.error(name).is_empty())
    }
}

/// The request for a move, with its start and the zone of its venue.
struct Request {
    body: Value,
    starts_ms: u64,
    zone: Zone,
}

impl Request {
    fn read(edits: &Edits, show: &Show) -> Result<Request, PageError> {
        edits.check()?;
        let form = &edits.form;
        let saved = show.as_seat().zone();
        let zone =
            match crate::seller::selling::details::zone(form, show.city.as_deref().unwrap_or_default(), saved.name()) {
                Err(_) if form.get("timeZone").is_empty() => saved,
                zone => zone?,
            };
        let saved_ms = show.starts_at.ms().filter(|_| zone.name() == show.as_seat().zone().name());
        let starts_ms = time_field::read(form, "startsAt", Some(&zone), saved_ms)?;
        let starts_ms = starts_ms.ok_or_else(|| PageError::field("startsAt", "required", "Enter the date and time"))?;
        let refunds_end_ms = time_field::read(form, "refundsUntil", Some(&zone), None)?;
        // A new venue or city removes an address that is not sent.
        let mut body = edits
            .of_body(json!({ "venue": form.get("venue"), "city": form.get("city"), "address": form.get("address") }));
        if ["startsAt", "timeZone", "city"].iter().any(|name| edits.has(name)) {
            body["startsAt"] = json!(moment::rfc3339(starts_ms));
            body["timeZone"] = json!(zone.name());
        }
        body["refundsUntil"] = json!(refunds_end_ms.and_then(moment::rfc3339));
        body["message"] = json!(form.get("message"));
        Ok(Request { body, starts_ms, zone })
    }

    fn time(&self, ms: Option<u64>) -> String {
        ms.and_then(|ms| self.zone.show(ms)).map(|shown| shown.to_string()).unwrap_or_default()
    }
}

fn saved_form(show: &Show) -> FormState {
    let zone = show.as_seat().zone();
    let starts = show.starts_at.ms().and_then(|ms| zone.field(ms)).unwrap_or_default();
    FormState::of(&[
        ("startsAt", &starts),
        ("venue", show.venue()),
        ("city", show.city.as_deref().unwrap_or_default()),
        ("address", show.address.as_deref().unwrap_or_default()),
        ("timeZone", zone.name()),
    ])
}

/// `GET /sell/shows/{id}/move`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    if show.is_cancelled() {
        return Ok(to_progress(&id));
    }
    let mut form_state = saved_form(&show);
    form_state.fill_in("key", &fresh_key());
    ok(&MovePage::new(&visit, show, form_state))
}

/// Moves the show if the form confirms its own values, and returns `None`. Otherwise returns their dry run.
async fn move_or_review(visit: &Visit, show: &Show, edits: &Edits) -> Result<Option<Review>, PageError> {
    let form = &edits.form;
    let (request, fingerprint) = (Request::read(edits, show)?, form.key_for(&FIELDS));
    let path = format!("/api{}/move", show.path());
    if !fingerprint.is_empty() && form.get("confirm") == fingerprint {
        return visit.api.post(path, request.body).once(&fingerprint).send().await.map(|_| None);
    }
    let dry_run: DryRun = visit.api.post(format!("{path}?dryRun=true"), request.body.clone()).json().await?;
    let refunds_end = request.time(dry_run.refunds_end_at.as_ref().and_then(|end| end.ms()));
    Ok(Some(Review { dry_run, starts: request.time(Some(request.starts_ms)), refunds_end, fingerprint }))
}

/// `POST /sell/shows/{id}/move`
pub async fn submit(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let edits = form.edits(&saved_form(&show));
    let form = &edits.form;
    match move_or_review(&visit, &show, &edits).await {
        Ok(None) => Ok(to_progress(&id)),
        Ok(review) => {
            let alert = if form.get("confirm").is_empty() { "" } else { NOT_AS_PREVIEWED }.into();
            page(StatusCode::OK, &MovePage { review, alert, ..MovePage::new(&visit, show, form.form_state()) })
        }
        Err(error) if error.is_correctable() => page(error.status, &MovePage::new(&visit, show, form.refused(&error))),
        Err(error) => Err(error),
    }
}

//! The form of a show's details: for a new show, a further date of one, or a change.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::moment;
use http::Uri;
use serde_json::{Value, json};

use super::show::{back, own};
use crate::pages::chrome::{Chrome, ok, page};
use crate::pages::error::PageError;
use crate::pages::form::{Form, Sheet, fresh_key};
use crate::pages::tickets::refusal_words;
use crate::pages::time_field;
use crate::pages::views::Show;
use crate::pages::visit::{Visit, go, sign_in_to};
use crate::pages::when::Moment;

const TEXTS: [&str; 5] = ["name", "venue", "currency", "description", "refundRule"];
const TIMES: [&str; 4] = ["startsAt", "doorsAt", "saleStartsAt", "saleEndsAt"];
const LIMIT: &str = "ticketsPerBuyerMax";
const VERIFIED: &str = "requiresVerifiedAccount";

fn fields() -> Vec<&'static str> {
    [&TEXTS[..], &TIMES, &["timeZone", LIMIT, VERIFIED]].concat()
}

/// Returns the times of a show in the order of [`TIMES`].
fn times_ms(show: &Show) -> [Option<u64>; 4] {
    [Some(&show.starts_at), show.doors_at.as_ref(), show.sale_starts_at.as_ref(), show.sale_ends_at.as_ref()]
        .map(|time| time.and_then(Moment::ms))
}

#[derive(Template)]
#[template(path = "sell_show_form.html")]
struct FormPage {
    chrome: Chrome,
    /// The show that is changed; `None` for a new one.
    show: Option<Show>,
    sheet: Sheet,
    alert: String,
    key: String,
}

impl FormPage {
    fn new(visit: &Visit, show: Option<Show>, sheet: Sheet) -> FormPage {
        FormPage { chrome: Chrome::new(visit, "sell"), show, sheet, alert: String::new(), key: fresh_key() }
    }

    /// Returns whether the optional rules of the sale are in use.
    fn has_rules(&self) -> bool {
        let is_used = |name: &&str| !self.sheet.is(name, "") || !self.sheet.error(name).is_empty();
        ["saleStartsAt", "saleEndsAt", LIMIT, VERIFIED].iter().any(is_used)
    }
}

/// Returns the form of a show as it is saved. A further date leaves the times empty.
fn sheet_of(show: &Show, with_times: bool) -> Sheet {
    let zone = show.as_seat().zone();
    let times = times_ms(show).map(|ms| ms.filter(|_| with_times).and_then(|ms| zone.field(ms)).unwrap_or_default());
    let limit = show.tickets_per_buyer_max.map(|limit| limit.to_string()).unwrap_or_default();
    let verified = if show.requires_verified_account { "yes" } else { "" };
    let texts = [&show.name, &show.venue, &show.currency, &show.description, &show.refund_rule];
    let mut values = vec![("timeZone", zone.name()), (LIMIT, limit.as_str()), (VERIFIED, verified)];
    values.extend(TEXTS.into_iter().zip(texts.map(String::as_str)));
    values.extend(TIMES.into_iter().zip(times.iter().map(String::as_str)));
    Sheet::of(&values)
}

/// Returns the request's body. It leaves out times that are as `saved`, so that doors and the end of the sale follow a
/// new start.
fn body_of(form: &Form, saved: Option<&Show>) -> Result<Value, PageError> {
    let no_zone = || PageError::field("timeZone", "required", "Name the time zone of the venue, such as Los Angeles");
    let zone = time_field::zone(form)?.ok_or_else(no_zone)?;
    let mut body = json!({ "timeZone": zone.name(), VERIFIED: !form.get(VERIFIED).is_empty() });
    for name in TEXTS {
        body[name] = json!(form.get(name));
    }
    body[LIMIT] = match form.get(LIMIT) {
        "" => Value::Null,
        text => json!(text.parse::<u32>().map_err(|_| PageError::field(LIMIT, "invalid", "Enter a whole number"))?),
    };
    if form.get("startsAt").is_empty() {
        return Err(PageError::field("startsAt", "required", "Enter the date and time of the start"));
    }
    for (name, saved_ms) in TIMES.into_iter().zip(saved.map(times_ms).unwrap_or_default()) {
        let ms = time_field::read(form, name, Some(&zone), saved_ms)?;
        if ms != saved_ms {
            body[name] = json!(ms.and_then(moment::rfc3339));
        }
    }
    Ok(body)
}

fn rejected(visit: &Visit, show: Option<Show>, form: &Form, error: PageError) -> Result<Response, PageError> {
    if !error.is_mendable() {
        return Err(error);
    }
    let mut shown = FormPage::new(visit, show, form.refused(&error));
    if !shown.sheet.errors_beside(&fields()).is_empty() {
        shown.alert = refusal_words(&error);
    }
    page(error.status, &shown)
}

/// `GET /sell/shows/new`. With `like=ID`, it is filled in for a further date of that show.
pub async fn new(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let sheet = match uri.query().and_then(|query| query.strip_prefix("like=")) {
        Some(id) => sheet_of(&own(&visit, id).await?, false),
        None => Sheet::carried(&uri).unwrap_or_else(|| Sheet::of(&[("currency", "USD")])),
    };
    ok(&FormPage::new(&visit, None, sheet))
}

/// `POST /sell/shows/new`: creates a draft.
pub async fn create(visit: Visit, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &fields()))));
    }
    let created = match body_of(&form, None) {
        Ok(body) => visit.api.post("/api/shows", body).once(form.get("key")).json::<Show>().await,
        Err(error) => Err(error),
    };
    match created {
        Ok(show) => Ok(go(&format!("/sell{}", show.path()))),
        Err(error) => rejected(&visit, None, &form, error),
    }
}

/// `GET /sell/shows/{id}/edit`
pub async fn edit(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let sheet = Sheet::carried(&uri).unwrap_or_else(|| sheet_of(&show, true));
    ok(&FormPage::new(&visit, Some(show), sheet))
}

/// `POST /sell/shows/{id}/edit`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &fields()))));
    }
    let show = own(&visit, &id).await?;
    let saved = match body_of(&form, Some(&show)) {
        Ok(body) => visit.api.patch(format!("/api{}", show.path()), body).send().await,
        Err(error) => Err(error),
    };
    match saved {
        Ok(_) => Ok(back(&id, "saved")),
        Err(error) => rejected(&visit, Some(show), &form, error),
    }
}

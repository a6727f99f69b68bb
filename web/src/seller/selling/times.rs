//! The page of a day's times of entry: it describes them once, and closes, opens or deletes some.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use serde_json::json;

use super::all_dates::{self, AllDates};
use super::all_times::on_time;
use super::price_rows::{PriceRow, name_fields};
use super::show::{own, saved_for};
use super::time_plan;
use crate::client::api::ApiResponse;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::refusal_message::refusal_message;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

/// The rows for further prices. The form of one time has more.
const PRICE_ROWS: usize = 4;

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/sell/shows/{id}/times", Load::Exempt, show)
        .form("/sell/shows/{id}/times", "", Load::Exempt, add)
        .form("/sell/shows/{id}/times", "/change", Load::Exempt, change)
}

#[derive(Template)]
#[template(path = "sell_times.html")]
struct TimesPage {
    chrome: Chrome,
    show: Show,
    all_dates: AllDates,
    form_state: FormState,
    alert: String,
}

impl TimesPage {
    async fn read(visit: &Visit, id: &str, sent: Option<&Form>) -> Result<TimesPage, PageError> {
        let show = own(visit, id).await?;
        Ok(TimesPage {
            chrome: Chrome::new(visit, "sell"),
            all_dates: AllDates::read(visit, &show, sent).await?,
            form_state: time_plan::defaults(&show),
            show,
            alert: String::new(),
        })
    }

    fn rows(&self) -> Vec<PriceRow> {
        PriceRow::all().take(PRICE_ROWS).collect()
    }
}

/// `GET /sell/shows/{id}/times`
async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    ok(&TimesPage::read(&visit, &id, None).await?)
}

async fn rejected(visit: &Visit, id: &str, form: &Form, mut error: PageError) -> Result<Response, PageError> {
    if !error.is_correctable() {
        return Err(error);
    }
    name_fields(&mut error, form);
    let shown = TimesPage::read(visit, id, Some(form)).await?;
    page(error.status, &TimesPage { form_state: form.refused(&error), alert: refusal_message(&error), ..shown })
}

/// Adds the form's times that the day lacks, so it continues where it stopped.
async fn add_slots(visit: &Visit, show: &Show, form: &Form) -> Result<Vec<ApiResponse>, PageError> {
    let (path, mut responses) = (format!("/api{}/categories{}", show.path(), all_dates::query(form)), Vec::new());
    for (name, body) in time_plan::new_slots(form, show)? {
        responses.push(on_time(&name, visit.api.post(path.as_str(), body).uncounted().send().await)?);
    }
    Ok(responses)
}

/// `POST /sell/shows/{id}/times`: the first times of a single draft lead on to "Add dates".
async fn add(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let TimesPage { show, all_dates, .. } = TimesPage::read(&visit, &id, Some(&form)).await?;
    match add_slots(&visit, &show, &form).await {
        Ok(_) if show.is_draft() && !show.is_timed() => {
            let next = if all_dates.has_others() { "?step=review" } else { "/weekdays" };
            Ok(go(&format!("/sell{}{next}", show.path())))
        }
        Ok(responses) => Ok(saved_for(&id, &form, &responses)),
        Err(error) => rejected(&visit, &id, &form, error).await,
    }
}

async fn change_slots(visit: &Visit, show: &Show, form: &Form) -> Result<Vec<ApiResponse>, PageError> {
    let (ticked, mut responses) = (form.form_state(), Vec::new());
    let mut slots = show.slots();
    slots.retain(|slot| ticked.has("slot", &slot.id.to_string()));
    for slot in slots {
        let path = format!("/api{}/categories/{}{}", show.path(), slot.id, all_dates::query(form));
        let request = match form.get("do") {
            "delete" => visit.api.delete(path),
            action => visit.api.put(path, json!({ "closed": action != "open" })),
        };
        responses.push(on_time(&slot.name, request.uncounted().send().await)?);
    }
    if responses.is_empty() { Err(PageError::bad("required", "Tick the times first")) } else { Ok(responses) }
}

/// `POST /sell/shows/{id}/times/change`: closes, opens or deletes the ticked times.
async fn change(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    match change_slots(&visit, &own(&visit, &id).await?, &form).await {
        Ok(responses) => Ok(saved_for(&id, &form, &responses)),
        Err(error) => rejected(&visit, &id, &form, error).await,
    }
}

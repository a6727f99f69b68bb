//! The form that moves rows or a section to another category.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::seats;
use holdfast_language::sentence;
use holdfast_ledger::identity::normalised;
use holdfast_model::shows::MovedSeats;
use serde_json::json;

use super::all_dates::{self, AllDates};
use super::show::own;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::views::Show;
use crate::ui::visit::Visit;

#[derive(Template)]
#[template(path = "sell_move_seats.html")]
struct MovePage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    notice: String,
    all_dates: AllDates,
}

impl MovePage {
    async fn read(visit: &Visit, id: &str, sent: Option<&Form>) -> Result<MovePage, PageError> {
        let show = own(visit, id).await?;
        let (all_dates, form_state) =
            (AllDates::read(visit, &show, sent).await?, sent.map(Form::form_state).unwrap_or_default());
        Ok(MovePage { chrome: Chrome::new(visit, "sell"), show, form_state, notice: String::new(), all_dates })
    }
}

/// `GET /sell/shows/{id}/move-seats`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    ok(&MovePage::read(&visit, &id, None).await?)
}

/// Moves the form's seats on one date, to its category with this name.
async fn move_on(visit: &Visit, date: &Show, name: &str, form: &Form) -> Result<MovedSeats, PageError> {
    let rows = Some(form.get("rows")).filter(|rows| !rows.is_empty()).map(seats::rows).transpose();
    let rows = rows.map_err(|error| PageError::field("rows", error.code, &error.message))?;
    let category = date.categories().iter().find(|it| it.seated && normalised(&it.name) == normalised(name));
    let category = category.ok_or_else(|| PageError::bad("invalid", "There is no such category"))?;
    let body = json!({ "categoryId": category.id, "section": form.raw("section"), "rows": rows });
    visit.api.post(format!("/api{}/seats/move", date.path()), body).uncounted().json().await
}

/// Moves the seats on all dates that the form asks for, and returns the result in words.
async fn move_all(visit: &Visit, show: &Show, form: &Form) -> Result<String, PageError> {
    let name = show.category(form.get("category")).map_or("", |it| &it.name);
    let (MovedSeats { mut moved, mut stayed }, mut notes) = (move_on(visit, show, name, form).await?, String::new());
    for date in if all_dates::is_chosen(form) { all_dates::coming_dates(visit, show).await? } else { Vec::new() } {
        match move_on(visit, &own(visit, &date.id.to_string()).await?, name, form).await {
            Ok(more) => (moved, stayed) = (moved + more.moved, stayed + more.stayed),
            Err(error) if error.is_correctable() => {
                notes += &format!(" Not on {}: {}", date.starts().local, sentence(error.message()))
            }
            Err(error) => return Err(error),
        }
    }
    let stayed =
        (stayed > 0).then(|| format!(" Not moved, because they or their neighbours are held or sold: {stayed}."));
    Ok(format!("Seats moved: {moved}.{}{notes}", stayed.unwrap_or_default()))
}

/// `POST /sell/shows/{id}/move-seats`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let shown = MovePage::read(&visit, &id, Some(&form)).await?;
    match move_all(&visit, &shown.show, &form).await {
        Ok(notice) => ok(&MovePage { notice, ..shown }),
        Err(error) if error.is_correctable() => {
            page(error.status, &MovePage { form_state: form.refused(&error), ..shown })
        }
        Err(error) => Err(error),
    }
}

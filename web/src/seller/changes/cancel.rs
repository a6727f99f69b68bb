//! The form that cancels a show. It opens with the figures of a preview, so sending it is the confirmation.

use askama::Template;
use axum::extract::{Path, RawQuery};
use axum::response::Response;
use holdfast_model::jobs::CancelPreview;
use http::StatusCode;
use serde_json::json;

use super::shared::{alert, home, is_own, managed, to_progress};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState};
use crate::ui::money::Grouped;
use crate::ui::shown;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

#[derive(Template)]
#[template(path = "change_cancel.html")]
struct CancelPage {
    chrome: Chrome,
    show: Show,
    home: String,
    is_own: bool,
    preview: CancelPreview,
    form_state: FormState,
    alert: String,
}

async fn preview(visit: &Visit, show: &Show, is_exact: bool) -> Result<CancelPreview, PageError> {
    visit.api.get(format!("/api{}/cancel?exact={is_exact}", show.path())).json().await
}

async fn render(
    visit: &Visit,
    (show, is_exact): (Show, bool),
    status: StatusCode,
    form_state: FormState,
) -> Result<Response, PageError> {
    if show.is_cancelled() {
        return Ok(to_progress(&show.id.to_string()));
    }
    let preview = preview(visit, &show, is_exact).await?;
    let (chrome, alert) = (Chrome::new(visit, "sell"), alert(&form_state, &["message", "final"]));
    let (home, is_own) = (home(visit, &show), is_own(visit, &show));
    page(status, &CancelPage { chrome, show, home, is_own, preview, form_state, alert })
}

/// `GET /sell/shows/{id}/cancel`
pub async fn show(visit: Visit, Path(id): Path<String>, RawQuery(query): RawQuery) -> Result<Response, PageError> {
    let is_exact = query.is_some_and(|query| query.split('&').any(|pair| pair == "exact=true"));
    render(&visit, (managed(&visit, &id).await?, is_exact), StatusCode::OK, FormState::default()).await
}

/// Cancels the show with the tickets and the sum that the form has shown. The ledger compares only their number.
async fn cancel(visit: &Visit, show: &Show, form: &Form) -> Result<(), PageError> {
    if form.get("final").is_empty() {
        return Err(PageError::field("final", "required", "Tick the box to confirm"));
    }
    // Without the box, a busy sale could keep the show from being cancelled.
    let sold = form.get("sold").parse::<u32>().ok().filter(|_| form.get("regardless").is_empty());
    if sold.is_some() {
        let sum = preview(visit, show, form.get("exact") == "true").await?.sum();
        if sum != form.get("sum") {
            let now = if sum.is_empty() { "no money" } else { sum.as_str() };
            return Err(PageError::conflict(
                shown::CHANGED,
                &format!("{} It now concerns {now}.", shown::NOTHING_DONE),
            ));
        }
    }
    let body =
        shown::with(visit, sold.map(|sold| json!({ "ticketCount": sold })), json!({ "message": form.get("message") }));
    match visit.api.post(format!("/api{}/cancel", show.path()), body).send().await {
        Err(error) if error.code() == shown::CHANGED => {
            Err(PageError::conflict(shown::CHANGED, &shown::difference(&error)))
        }
        cancelled => cancelled.map(drop),
    }
}

/// `POST /sell/shows/{id}/cancel`
pub async fn submit(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = managed(&visit, &id).await?;
    match cancel(&visit, &show, &form).await {
        Ok(()) => Ok(to_progress(&id)),
        Err(error) if error.is_correctable() && !error.is_out_of_date() => {
            render(&visit, (show, form.get("exact") == "true"), error.status, form.refused(&error)).await
        }
        Err(error) => Err(error),
    }
}

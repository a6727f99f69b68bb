//! The form with which an organiser writes to all buyers of a show.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::limits::MESSAGES_PER_SHOW_MAX;
use http::StatusCode;
use serde_json::json;

use super::progress::{self, Kind};
use super::shared::{alert, to_progress};
use crate::client::error::PageError;
use crate::seller::selling::show::own;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::views::Show;
use crate::ui::visit::Visit;

#[derive(Template)]
#[template(path = "change_message.html")]
struct MessagePage {
    chrome: Chrome,
    show: Show,
    /// The number of messages that may still be sent.
    left: usize,
    form_state: FormState,
    alert: String,
    key: String,
}

async fn render(visit: &Visit, show: Show, status: StatusCode, form_state: FormState) -> Result<Response, PageError> {
    if show.is_cancelled() {
        return Ok(to_progress(&show.id.to_string()));
    }
    let sent = progress::read(visit, &show).await?.jobs.iter().filter(|job| job.kind == Kind::Message).count();
    let (left, alert) = ((MESSAGES_PER_SHOW_MAX as usize).saturating_sub(sent), alert(&form_state, &["message"]));
    page(status, &MessagePage { chrome: Chrome::new(visit, "sell"), show, left, form_state, alert, key: fresh_key() })
}

/// `GET /sell/shows/{id}/message`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    render(&visit, own(&visit, &id).await?, StatusCode::OK, FormState::default()).await
}

/// `POST /sell/shows/{id}/message`
pub async fn submit(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let (body, key) = (json!({ "message": form.get("message") }), form.key_for(&["message"]));
    match visit.api.post(format!("/api{}/messages", show.path()), body).once(&key).send().await {
        Ok(_) => Ok(to_progress(&id)),
        Err(error) if error.is_correctable() => render(&visit, show, error.status, form.refused(&error)).await,
        Err(error) => Err(error),
    }
}

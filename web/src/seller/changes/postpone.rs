//! The form with which an operator postpones a show that has no organiser.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::moment;
use http::StatusCode;
use serde::Deserialize;
use serde_json::json;

use super::shared::{alert, managed};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::time_field;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

#[derive(Template)]
#[template(path = "change_postpone.html")]
struct PostponePage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    alert: String,
    /// After the form was sent: the number of tickets that still have the old start.
    tickets_left: Option<u32>,
}

impl PostponePage {
    fn new(visit: &Visit, show: Show, form_state: FormState) -> PostponePage {
        let alert = alert(&form_state, &["startsAt"]);
        PostponePage { chrome: Chrome::new(visit, "sell"), show, form_state, alert, tickets_left: None }
    }

    fn is_done(&self) -> bool {
        self.tickets_left == Some(0)
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Progress {
    tickets_left: u32,
}

/// `GET /sell/shows/{id}/postpone`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    ok(&PostponePage::new(&visit, managed(&visit, &id).await?, FormState::default()))
}

async fn postpone(visit: &Visit, show: &Show, form: &Form) -> Result<Progress, PageError> {
    let starts_ms = time_field::read(form, "startsAt", Some(&show.as_seat().zone()), None)?;
    let starts_ms = starts_ms.ok_or_else(|| PageError::field("startsAt", "required", "Enter the date and time"))?;
    let body = json!({ "startsAt": moment::rfc3339(starts_ms) });
    visit.api.post(format!("/api/operator{}/postpone", show.path()), body).json().await
}

/// `POST /sell/shows/{id}/postpone`
pub async fn submit(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = managed(&visit, &id).await?;
    match postpone(&visit, &show, &form).await {
        Ok(Progress { tickets_left }) => {
            let again = PostponePage::new(&visit, show, form.form_state());
            page(StatusCode::OK, &PostponePage { tickets_left: Some(tickets_left), ..again })
        }
        Err(error) if error.is_correctable() => {
            page(error.status, &PostponePage::new(&visit, show, form.refused(&error)))
        }
        Err(error) => Err(error),
    }
}

//! The form that changes a show's details.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::Uri;

use super::details::{Details, fields};
use super::show::{back, own};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::refusal_words::refusal_words;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go, sign_in_to};

#[derive(Template)]
#[template(path = "sell_show_edit.html")]
struct EditPage {
    chrome: Chrome,
    show: Show,
    sheet: FormState,
    alert: String,
}

/// Returns a show that the visitor organises, with all its details.
pub async fn saved(visit: &Visit, id: &str) -> Result<(Show, Details), PageError> {
    let show = own(visit, id).await?;
    let details = Details(visit.api.get(format!("/api{}", show.path())).json().await?);
    Ok((show, details))
}

/// `GET /sell/shows/{id}/edit`
pub async fn edit(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let (show, details) = saved(&visit, &id).await?;
    let sheet = FormState::carried(&uri).unwrap_or_else(|| details.sheet(true));
    ok(&EditPage { chrome: Chrome::new(&visit, "sell"), show, sheet, alert: String::new() })
}

/// `POST /sell/shows/{id}/edit`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &fields()))));
    }
    let (show, details) = saved(&visit, &id).await?;
    let result = match Details::read(&form, &details) {
        Ok(Details(body)) => visit.api.patch(format!("/api{}", show.path()), body).send().await,
        Err(error) => Err(error),
    };
    match result {
        Ok(_) => Ok(back(&id, "saved")),
        Err(error) if error.is_correctable() => {
            let sheet = form.refused(&error);
            let alert = if sheet.errors_beside(&fields()).is_empty() { String::new() } else { refusal_words(&error) };
            page(error.status, &EditPage { chrome: Chrome::new(&visit, "sell"), show, sheet, alert })
        }
        Err(error) => Err(error),
    }
}

//! The organiser's page of one show: what is sold, its categories, its picture, and the button that publishes it.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::Uri;
use serde_json::json;

use crate::pages::api::{Answer, encoded};
use crate::pages::chrome::{Chrome, ok, page};
use crate::pages::error::PageError;
use crate::pages::form::{FILE, Form};
use crate::pages::tickets::refusal_words;
use crate::pages::views::Show;
use crate::pages::visit::{Visit, go};

/// Size limit of the picture's form, in bytes. It is above the API's limit, whose message names that.
const PICTURE_FORM_BYTES_MAX: usize = 8 << 20;

#[derive(Template)]
#[template(path = "sell_show.html")]
struct ShowPage {
    chrome: Chrome,
    show: Show,
    notice: &'static str,
    alert: String,
}

impl ShowPage {
    fn has_tickets(&self) -> bool {
        self.show.categories.iter().any(|category| category.capacity.0 > 0)
    }
}

/// Returns a show that the visitor organises.
pub async fn own(visit: &Visit, id: &str) -> Result<Show, PageError> {
    let organiser = visit.signed_in()?;
    let (show, _) = Show::read(&visit.api, id).await?;
    if show.organiser_id.as_ref() == Some(&organiser.id) { Ok(show) } else { Err(PageError::not_owner()) }
}

/// Leads to the organiser's page of a show, which reports what was `done`.
pub fn back(id: &str, done: &str) -> Response {
    go(&format!("/sell/shows/{}?done={done}", encoded(id)))
}

/// `GET /sell/shows/{id}`
pub async fn overview(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let notice = match uri.query() {
        Some("done=saved") => "Your changes are saved.",
        Some("done=published") => "The event is published.",
        _ => "",
    };
    let show = own(&visit, &id).await?;
    ok(&ShowPage { chrome: Chrome::new(&visit, "sell"), show, notice, alert: String::new() })
}

async fn settled(
    visit: &Visit,
    id: &str,
    result: Result<Answer, PageError>,
    done: &str,
) -> Result<Response, PageError> {
    match result {
        Ok(_) => Ok(back(id, done)),
        Err(error) if error.is_mendable() => {
            let (chrome, show) = (Chrome::new(visit, "sell"), own(visit, id).await?);
            page(error.status, &ShowPage { chrome, show, notice: "", alert: refusal_words(&error) })
        }
        Err(error) => Err(error),
    }
}

/// `POST /sell/shows/{id}/publish`
pub async fn publish(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let result = visit.api.post(format!("/api/shows/{}/publish", encoded(&id)), json!({})).send().await;
    settled(&visit, &id, result, "published").await
}

/// `POST /sell/shows/{id}/picture`
pub async fn set_picture(
    visit: Visit,
    Path(id): Path<String>,
    form: Form<PICTURE_FORM_BYTES_MAX>,
) -> Result<Response, PageError> {
    visit.signed_in()?;
    let result = match BASE64_URL_SAFE_NO_PAD.decode(form.get(FILE)).ok().filter(|file| !file.is_empty()) {
        Some(file) => visit.api.put_file(format!("/api/shows/{}/picture", encoded(&id)), file).send().await,
        None => Err(PageError::bad("required", "Choose a picture first")),
    };
    settled(&visit, &id, result, "saved").await
}

/// `POST /sell/shows/{id}/remove-picture`
pub async fn remove_picture(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let result = visit.api.delete(format!("/api/shows/{}/picture", encoded(&id))).send().await;
    settled(&visit, &id, result, "saved").await
}

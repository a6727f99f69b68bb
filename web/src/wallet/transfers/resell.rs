//! The reseller's page: the form with the price, and then the listing with its withdrawal.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::{StatusCode, Uri};
use serde_json::json;

use super::views::read_held;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::held::Held;
use crate::ui::money::AmountExt;
use crate::ui::visit::{Visit, go};

#[derive(Template)]
#[template(path = "resell.html")]
struct ResellPage {
    chrome: Chrome,
    /// `None` once the ticket is resold.
    held: Option<Held>,
    is_withdrawn: bool,
    form_state: FormState,
    key: String,
}

fn path(id: &str) -> String {
    format!("/my/tickets/{}/resell", encoded(id))
}

/// `GET /my/tickets/{id}/resell`
pub async fn form(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let held = read_held(&visit, &id).await?;
    let paid = held.as_ref().and_then(|it| Some(it.resale_price_max.as_ref()?.plain(it.currency.code())));
    let (form_state, is_withdrawn) =
        (FormState::of(&[("price", &paid.unwrap_or_default())]), uri.query() == Some("done=withdrawn"));
    let status = if held.is_some() { StatusCode::OK } else { StatusCode::NOT_FOUND };
    page(
        status,
        &ResellPage { chrome: Chrome::new(&visit, "tickets"), held, is_withdrawn, form_state, key: fresh_key() },
    )
}

/// `POST /my/tickets/{id}/resell`
pub async fn list(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let (body, key) = (json!({ "price": form.get("price") }), form.key_for(&["price"]));
    match visit.api.post(format!("/api/tickets/{}/resale", encoded(&id)), body).once(&key).send().await {
        Ok(_) => Ok(go(&path(&id))),
        Err(error) => rejected(&visit, &id, &form, error).await,
    }
}

/// `POST /my/tickets/{id}/resell/withdraw`
pub async fn withdraw(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    match visit.api.delete(format!("/api/tickets/{}/resale", encoded(&id))).send().await {
        // A form that is sent twice finds the listing gone.
        Err(error) if error.code() != "resale_not_found" => rejected(&visit, &id, &form, error).await,
        _ => Ok(go(&format!("{}?done=withdrawn", path(&id)))),
    }
}

async fn rejected(visit: &Visit, id: &str, form: &Form, error: PageError) -> Result<Response, PageError> {
    if !error.is_correctable() {
        return Err(error);
    }
    let (chrome, held, form_state) = (Chrome::new(visit, "tickets"), read_held(visit, id).await?, form.refused(&error));
    page(error.status, &ResellPage { chrome, held, is_withdrawn: false, form_state, key: fresh_key() })
}

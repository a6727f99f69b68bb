//! What was ordered with an address as a guest: finding it again, adding it to the address's account, and erasing the
//! address.

use askama::Template;
use axum::response::Response;
use serde_json::json;

use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::visit::{Visit, go};

#[derive(Template)]
#[template(path = "find_tickets.html")]
struct FindPage {
    chrome: Chrome,
    form: FormState,
    is_sent: bool,
}

/// `GET /auth/find`
pub async fn find(visit: Visit) -> Result<Response, PageError> {
    let form = FormState::of(&[("email", visit.viewer.as_ref().map_or("", |viewer| viewer.email.as_str()))]);
    ok(&FindPage { chrome: Chrome::new(&visit, "signin"), form, is_sent: false })
}

/// `POST /auth/find`: the same response whether the address has tickets or not.
pub async fn send_link(visit: Visit, form: Form) -> Result<Response, PageError> {
    let (chrome, email) = (Chrome::new(&visit, "signin"), form.get("email"));
    match visit.api.post("/api/users/find-tickets", json!({ "email": email })).send().await {
        Ok(_) => ok(&FindPage { chrome, form: FormState::of(&[("email", email)]), is_sent: true }),
        Err(error) if error.is_correctable() => {
            page(error.status, &FindPage { chrome, form: form.refused(&error), is_sent: false })
        }
        Err(error) => Err(error),
    }
}

/// `POST /my/tickets/guest-orders`
pub async fn collect(visit: Visit, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    visit.api.post("/api/users/me/guest-orders", json!({})).send().await?;
    Ok(go("/my/tickets"))
}

#[derive(Template)]
#[template(path = "guest_erase.html")]
struct ErasePage {
    chrome: Chrome,
    email: String,
    alert: String,
}

/// `GET /auth/erase`: asks a guest first. An account has this form on its own page.
pub async fn ask_erase(visit: Visit) -> Result<Response, PageError> {
    let viewer = visit.buyer()?;
    if !viewer.guest {
        return Ok(go("/account"));
    }
    if viewer.email.is_empty() {
        return Ok(go("/auth/find"));
    }
    ok(&ErasePage { chrome: Chrome::new(&visit, "orders"), email: viewer.email.clone(), alert: String::new() })
}

/// `POST /auth/erase`
pub async fn erase(visit: Visit, _: Form) -> Result<Response, PageError> {
    let email = visit.buyer()?.email.clone();
    match visit.api.delete("/api/users/me").with(json!({})).send().await {
        Ok(_) => Ok(go("/auth/signin?done=guest-erased")),
        Err(error) if error.is_correctable() => {
            let alert = error.message().into();
            page(error.status, &ErasePage { chrome: Chrome::new(&visit, "orders"), email, alert })
        }
        Err(error) => Err(error),
    }
}

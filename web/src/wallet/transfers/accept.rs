//! The recipient's page. Opening the link changes nothing, because messengers and email scanners follow every link.

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use holdfast_model::orders::lines::Counted;
use holdfast_model::transfers::{Role, Status};
use http::request::Parts;
use http::{StatusCode, Uri};
use serde::Deserialize;
use serde_json::json;

use super::views::Transfer;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::guest;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState};
use crate::ui::visit::{Visit, go, sign_in_to};

#[derive(Template)]
#[template(path = "transfer_accept.html")]
struct AcceptPage {
    chrome: Chrome,
    token: String,
    /// `None` if the link is incomplete or forged.
    transfer: Option<Transfer>,
    form_state: FormState,
}

impl AcceptPage {
    fn counted(&self) -> Counted {
        Counted::of(self.transfer.iter().flat_map(|transfer| &transfer.tickets).map(|ticket| &ticket.seat))
    }

    /// Returns the address that the tickets go to, unless the visitor gives one.
    fn email(&self) -> Option<&str> {
        self.chrome
            .viewer()
            .filter(|viewer| !viewer.guest)
            .map(|viewer| viewer.email.as_str())
            .filter(|email| !email.is_empty())
    }

    fn sign_in(&self) -> String {
        sign_in_with(&self.token)
    }
}

/// Returns the URL of the sign-in that leads back to the link.
fn sign_in_with(token: &str) -> String {
    sign_in_to(&format!("/transfers/accept?token={}", encoded(token)))
}

/// `GET /transfers/accept?token=`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Link {
        token: String,
        /// The address to which the link was emailed.
        email: String,
    }
    let Query(Link { token, email }) = Query::try_from_uri(&uri).unwrap_or_default();
    let email = visit.viewer.as_ref().filter(|_| email.is_empty()).map_or(email.clone(), |viewer| viewer.email.clone());
    shown(&visit, token, None, FormState::of(&[("email", &email)])).await
}

/// Shows the transfer, with `status` after a rejected form. Its sender and its recipient are led to their own pages.
async fn shown(
    visit: &Visit,
    token: String,
    status: Option<StatusCode>,
    form_state: FormState,
) -> Result<Response, PageError> {
    // A visitor whose form is out of date may send no POST, and this one only reads.
    let api = if visit.api.is_barred() { visit.public_api() } else { visit.api.clone() };
    let transfer = match api.post("/api/transfers/preview", json!({ "token": token })).json::<Transfer>().await {
        Ok(transfer) => Some(transfer),
        Err(error) if matches!(error.code(), "transfer_not_found" | "invalid") => None,
        Err(error) => return Err(error),
    };
    let status = match &transfer {
        Some(Transfer { role: Some(Role::Sender), id, .. }) => return Ok(go(&format!("/transfers/{id}"))),
        Some(own @ Transfer { role: Some(Role::Recipient), .. }) => return Ok(go(&own.tickets_page())),
        Some(Transfer { status: Status::Offered, .. }) => status.unwrap_or(StatusCode::OK),
        Some(_) => StatusCode::GONE,
        None => StatusCode::NOT_FOUND,
    };
    page(status, &AcceptPage { chrome: Chrome::new(visit, "tickets"), token, transfer, form_state })
}

/// `POST /transfers/accept`: accepts for the account that is signed in, or else for a guest.
pub async fn accept(parts: Parts, visit: Visit, form: Form) -> Response {
    guest::if_needed(parts, visit, form, take).await
}

async fn take(visit: Visit, form: Form) -> Result<Response, PageError> {
    let token = form.get("token").to_string();
    if visit.is_anonymous() && !visit.api.is_barred() {
        return Ok(go(&sign_in_with(&token)));
    }
    let mut body = json!({ "token": token });
    if visit
        .viewer
        .as_ref()
        .is_some_and(|viewer| viewer.email.is_empty() || (viewer.guest && !form.get("email").is_empty()))
    {
        body["email"] = json!(form.get("email"));
    }
    match visit.api.post("/api/transfers/accept", body).json::<Transfer>().await {
        Ok(transfer) => Ok(go(&transfer.tickets_page())),
        Err(error) if error.is_correctable() || error.code() == "transfer_not_found" => {
            shown(&visit, token, Some(error.status), form.refused(&error)).await
        }
        Err(error) => Err(error),
    }
}

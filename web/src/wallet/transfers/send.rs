//! The sender's pages: the form, and the transfer with its link.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_language::t;
use holdfast_model::labels::in_one_line;
use holdfast_model::transfers::Status;
use http::{StatusCode, Uri};
use serde_json::json;

use super::views::{Transfer, companions, read_held};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::held::Held;
use crate::ui::visit::{Visit, go};

/// The query of the transfer's page after an offer whose email was withheld.
const NO_EMAIL: &str = "email=withheld";

#[derive(Template)]
#[template(path = "transfer_send.html")]
struct SendPage {
    chrome: Chrome,
    held: Held,
    /// The tickets that can be sent together.
    companions: Vec<Held>,
    form_state: FormState,
    key: String,
}

impl SendPage {
    fn label(&self, ticket: &Held) -> String {
        in_one_line(&[ticket.holder_name.as_deref().unwrap_or_default().into(), ticket.named().place()])
    }

    fn is_chosen(&self, ticket: &Held) -> bool {
        self.form_state.all("ticket").any(|id| id.parse() == Ok(ticket.ticket_id))
    }
}

/// `GET /my/tickets/{id}/send`
pub async fn form(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    shown(&visit, &id, StatusCode::OK, FormState::of(&[("ticket", &id)])).await
}

async fn shown(visit: &Visit, id: &str, status: StatusCode, form_state: FormState) -> Result<Response, PageError> {
    let Some(held) = read_held(visit, id).await? else { return Ok(go("/my/tickets")) };
    if let Some(transfer) = &held.transfer_id {
        return Ok(go(&format!("/transfers/{transfer}")));
    }
    let companions = companions(&held, visit).await?;
    page(status, &SendPage { chrome: Chrome::new(visit, "tickets"), held, companions, form_state, key: fresh_key() })
}

/// `POST /my/tickets/{id}/send`: offers the chosen tickets, by email if the form has an address.
pub async fn offer(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let form_state = form.form_state();
    let mut body = json!({ "ticketIds": form_state.all("ticket").collect::<Vec<_>>() });
    if form.get("way") == "email" {
        body["email"] = json!(form.get("email"));
    }
    let key = form.key_for(&["ticket", "way", "email"]);
    let offered = match form_state.value("ticket") {
        "" => Err(PageError::bad("invalid", t!("event-choose-at-least-one"))),
        _ => visit.api.post("/api/transfers", body).once(&key).json::<Transfer>().await,
    };
    match offered {
        Ok(transfer) if transfer.email_withheld => Ok(go(&format!("/transfers/{}?{NO_EMAIL}", transfer.id))),
        Ok(transfer) => Ok(go(&format!("/transfers/{}", transfer.id))),
        Err(error) if error.is_correctable() => shown(&visit, &id, error.status, form.refused(&error)).await,
        Err(error) => Err(error),
    }
}

#[derive(Template)]
#[template(path = "transfer.html")]
struct TransferPage {
    chrome: Chrome,
    transfer: Transfer,
    alert: String,
}

/// `GET /transfers/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let alert = match uri.query() {
        Some(NO_EMAIL) => {
            t!("transfer-send-no-email-sent")
        }
        _ => "",
    };
    transfer_page(&visit, &id, StatusCode::OK, alert.into()).await
}

async fn transfer_page(visit: &Visit, id: &str, status: StatusCode, alert: String) -> Result<Response, PageError> {
    visit.buyer()?;
    let transfer = visit.api.get(format!("/api/transfers/{}", encoded(id))).json().await?;
    page(status, &TransferPage { chrome: Chrome::new(visit, "tickets"), transfer, alert })
}

/// `POST /transfers/{id}/cancel`
pub async fn take_back(visit: Visit, Path(id): Path<String>, _form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    match visit.api.delete(format!("/api/transfers/{}", encoded(&id))).send().await {
        Ok(_) => Ok(go(&format!("/transfers/{}", encoded(&id)))),
        Err(error) if error.is_correctable() => transfer_page(&visit, &id, error.status, error.message().into()).await,
        Err(error) => Err(error),
    }
}

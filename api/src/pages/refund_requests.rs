//! Refund requests: what the buyer's form sends, and the page on which a seller decides.

use askama::Template;
use axum::Router;
use axum::extract::Path;
use axum::response::Response;
use axum::routing::{get, post};
use http::Uri;
use serde::Deserialize;
use serde_json::{Value, json};

use super::api::{cursor_of, encoded, query};
use super::chrome::{Chrome, ok, page};
use super::error::PageError;
use super::form::{Form, FormState, fresh_key};
use super::money::Amount;
use super::state::Pages;
use super::views::{Line, order_number};
use super::visit::{Visit, go};
use super::when::Moment;

const PAGE: &str = "/refund-requests";
/// Requests on one page.
const ROWS: &str = "20";

pub fn routes() -> Router<Pages> {
    Router::new()
        .route(PAGE, get(list))
        .route("/refund-requests/{id}/grant", post(grant))
        .route("/refund-requests/{id}/refuse", post(refuse))
}

/// Returns the tickets that are ticked in a form.
pub fn ticked(form: &Form) -> Result<Vec<&str>, PageError> {
    let ticked: Vec<_> = form.fields().iter().filter(|(name, _)| name == "ticket").map(|(_, id)| id.as_str()).collect();
    if ticked.is_empty() { Err(PageError::field("ticket", "invalid", "Tick at least one ticket.")) } else { Ok(ticked) }
}

/// Sends a buyer's form. One that offers no choice asks for all tickets that can be refunded.
pub async fn ask(visit: &Visit, order: &str, form: &Form) -> Result<(), PageError> {
    let mut body = json!({ "reason": form.get("reason") });
    if !form.get("chooses").is_empty() {
        body["ticketIds"] = json!(ticked(form)?);
    }
    let (path, key) = (format!("/api/orders/{}/refund-request", encoded(order)), form.key_for(&["ticket", "reason"]));
    visit.api.post(path, body).once(&key).send().await.map(drop)
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Request {
    order_id: String,
    asked_at: Moment,
    reason: Option<String>,
    amount: Amount,
    currency: String,
    tickets: Vec<Line>,
}

impl Request {
    fn number(&self) -> String {
        order_number(&self.order_id)
    }
}

#[derive(Template)]
#[template(path = "refund_requests.html")]
struct RequestsPage {
    chrome: Chrome,
    requests: Vec<Request>,
    next: Option<String>,
    key: String,
    notice: &'static str,
    alert: String,
    /// The order whose refusal has to be corrected, and its form.
    refused: String,
    sheet: FormState,
}

async fn read(visit: &Visit, cursor: &str) -> Result<RequestsPage, PageError> {
    visit.signed_in()?;
    let response = visit.api.get(format!("/api{PAGE}{}", query(&[("limit", ROWS), ("cursor", cursor)]))).send().await?;
    Ok(RequestsPage {
        chrome: Chrome::new(visit, "sell"),
        requests: response.json()?,
        next: response.next_cursor().map(|cursor| format!("{PAGE}{}", query(&[("cursor", &cursor)]))),
        key: fresh_key(),
        notice: "",
        alert: String::new(),
        refused: String::new(),
        sheet: FormState::default(),
    })
}

/// `GET /refund-requests`
async fn list(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let notice = match uri.query() {
        Some("done=grant") => "The refund is on its way, and the tickets are no longer valid.",
        Some("done=refuse") => "The request is refused. The buyer reads your reason.",
        _ => "",
    };
    ok(&RequestsPage { notice, ..read(&visit, &cursor_of(&uri)).await? })
}

/// `POST /refund-requests/{id}/grant`
async fn grant(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    answer(&visit, &id, "grant", json!({}), &form).await
}

/// `POST /refund-requests/{id}/refuse`
async fn refuse(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    answer(&visit, &id, "refuse", json!({ "reason": form.get("reason") }), &form).await
}

async fn answer(visit: &Visit, id: &str, action: &str, body: Value, form: &Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    match visit.api.post(format!("/api{PAGE}/{}/{action}", encoded(id)), body).once(form.get("key")).send().await {
        Ok(_) => Ok(go(&format!("{PAGE}?done={action}"))),
        Err(error) if error.is_correctable() => {
            let (alert, sheet) = (error.message().to_string(), form.refused(&error));
            let refused = if action == "refuse" { id.to_string() } else { String::new() };
            page(error.status, &RequestsPage { alert, refused, sheet, ..read(visit, "").await? })
        }
        Err(error) => Err(error),
    }
}

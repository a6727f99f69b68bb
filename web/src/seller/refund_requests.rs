//! The page on which a seller decides refund requests.

use askama::Template;
use axum::Router;
use axum::extract::Path;
use axum::response::Response;
use axum::routing::{get, post};
use holdfast_api::model::refunds::RequestView;
use http::Uri;
use serde_json::{Value, json};

use crate::client::api::{cursor_of, encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::AmountExt;
use crate::ui::state::Pages;
use crate::ui::views::{SeatExt, order_number};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

const PAGE: &str = "/refund-requests";
/// Requests on one page.
const ROWS: &str = "20";

pub fn routes() -> Router<Pages> {
    Router::new()
        .route(PAGE, get(list))
        .route("/refund-requests/{id}/grant", post(grant))
        .route("/refund-requests/{id}/refuse", post(refuse))
}

type Request = RequestView<'static>;

trait RequestExt {
    fn number(&self) -> String;
}

impl RequestExt for Request {
    fn number(&self) -> String {
        order_number(&self.order_id.to_string())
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

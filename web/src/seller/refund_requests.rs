//! The page on which a seller decides refund requests.

use std::collections::BTreeMap;

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_api::model::refunds::RequestView;
use http::Uri;
use serde_json::{Value, json};

use crate::client::api::{cursor_of, encoded, query};
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::AmountExt;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::{SeatExt, order_number};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

const PAGE: &str = "/refund-requests";
/// Requests on one page.
const ROWS: &str = "20";

pub fn routes() -> PageRoutes {
    PageRoutes::default().page(PAGE, Load::Exempt, list).form(PAGE, "/{id}/grant", Load::Exempt, grant).form(
        PAGE,
        "/{id}/refuse",
        Load::Exempt,
        refuse,
    )
}

type Request = RequestView<'static>;

trait RequestExt {
    fn number(&self) -> String;
    /// Returns the seats that can go on sale again, each as `SHOW:TICKET`.
    fn seats(&self) -> Vec<String>;
}

impl RequestExt for Request {
    fn number(&self) -> String {
        order_number(&self.order_id.to_string())
    }

    fn seats(&self) -> Vec<String> {
        let seats = self.tickets.iter().filter(|line| line.relistable);
        seats.filter_map(|line| Some(format!("{}:{}", line.seat.show_id?, line.id))).collect()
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
    form_state: FormState,
}

async fn read(visit: &Visit, cursor: &str) -> Result<RequestsPage, PageError> {
    visit.signed_in()?;
    let response = visit.api.get(format!("/api{PAGE}{}", query(&[("limit", ROWS), ("cursor", cursor)]))).send().await?;
    Ok(RequestsPage {
        chrome: Chrome::new(visit, back_office::ORDERS),
        requests: response.json()?,
        next: response.next_cursor().map(|cursor| visit.named(&format!("{PAGE}{}", query(&[("cursor", &cursor)])))),
        key: fresh_key(),
        notice: "",
        alert: String::new(),
        refused: String::new(),
        form_state: FormState::default(),
    })
}

/// Returns how many requests wait for the visitor, in words; empty if none does, or if they cannot be read.
pub async fn count(visit: &Visit) -> String {
    match visit.api.rows::<serde::de::IgnoredAny>("/api/refund-requests", &[], 1).await {
        Ok((requests, _)) if requests.is_empty() => String::new(),
        Ok((requests, true)) => requests.len().to_string(),
        Ok((requests, false)) => format!("more than {}", requests.len()),
        Err(_) => String::new(),
    }
}

/// `GET /refund-requests`
async fn list(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let notice = match uri.query() {
        Some("done=grant") => "The refund is on its way, and the tickets are no longer valid.",
        Some("done=relisted") => "The refund is granted. Its seats go on sale again when the buyer has the money.",
        Some("done=kept") => "The refund is granted. Its seats stay off sale, under “Seats kept back”.",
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

/// Puts the seats of a granted request on sale again, if the form asks for it. Returns what became of them; `None` if
/// the form has no seats.
async fn relist(visit: &Visit, order: &str, form: &Form) -> Option<&'static str> {
    let mut by_show: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (show, ticket) in form.get("seats").split(' ').filter_map(|seat| seat.split_once(':')) {
        by_show.entry(show).or_default().push(ticket);
    }
    if by_show.is_empty() {
        return None;
    }
    let mut is_relisted = !form.get("relist").is_empty();
    for (show, tickets) in by_show {
        let path = format!("/api/shows/{}/orders/{}/relist", encoded(show), encoded(order));
        is_relisted = is_relisted && visit.api.post(path, json!({ "ticketIds": tickets })).send().await.is_ok();
    }
    Some(if is_relisted { "relisted" } else { "kept" })
}

async fn answer(visit: &Visit, id: &str, action: &str, body: Value, form: &Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    match visit.api.post(format!("/api{PAGE}/{}/{action}", encoded(id)), body).once(form.get("key")).send().await {
        Ok(_) => {
            let done = relist(visit, id, form).await.unwrap_or(action);
            Ok(go(&visit.named(&format!("{PAGE}?done={done}"))))
        }
        Err(error) if error.is_correctable() => {
            let (alert, form_state) = (error.message().to_string(), form.refused(&error));
            let refused = if action == "refuse" { id.to_string() } else { String::new() };
            page(error.status, &RequestsPage { alert, refused, form_state, ..read(visit, "").await? })
        }
        Err(error) => Err(error),
    }
}

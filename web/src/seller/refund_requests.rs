//! The page on which a seller decides refund requests.

use std::collections::BTreeMap;

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_events::wire::refunds::{RefundChannel, RefundHold};
use holdfast_model::refunds::{RefundView, RequestView, SaleRefundView};
use http::{HeaderName, HeaderValue, Uri};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::client::api::{cursor_of, encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::AmountExt;
use crate::ui::refusal_message::{if_request_ended, refusal_message};
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;
use crate::ui::{back_office, shown};

const PAGE: &str = "/refund-requests";
/// Requests on one page.
const ROWS: &str = "20";
const COUNTED_MAX: usize = 100;

pub fn routes() -> PageRoutes {
    PageRoutes::default().page(PAGE, Load::Exempt, list).form(PAGE, "/{id}/grant", Load::Exempt, grant).form(
        PAGE,
        "/{id}/refuse",
        Load::Exempt,
        refuse,
    )
}

type Request = RequestView<'static>;

/// Returns the value of the field `shown`.
fn stake(request: &Request) -> String {
    let lines = request.tickets.iter().map(|line| (line.id, line.price.minor(request.currency).unwrap_or_default()));
    shown::tickets(lines, request.currency)
}

#[derive(Template)]
#[template(path = "refund_requests.html")]
struct RequestsPage {
    chrome: Chrome,
    requests: Vec<Request>,
    next: Option<String>,
    key: String,
    notice: String,
    alert: String,
    /// The order whose refusal has to be corrected, and its form.
    refused: String,
    form_state: FormState,
}

impl RequestsPage {
    /// Returns whether a request's seats are ticked: unless its grant was sent without the tick.
    fn relists(&self, request: &Request) -> bool {
        let was_sent = self.form_state.value("key").ends_with(&format!("-grant-{}", request.order_id));
        !was_sent || self.form_state.is("relist", "yes")
    }
}

async fn read(visit: &Visit, cursor: &str) -> Result<RequestsPage, PageError> {
    visit.signed_in()?;
    let response = visit.api.get(format!("/api{PAGE}{}", query(&[("limit", ROWS), ("cursor", cursor)]))).send().await?;
    Ok(RequestsPage {
        chrome: Chrome::new(visit, back_office::ORDERS),
        requests: response.json()?,
        next: response.next_cursor().map(|cursor| visit.named(&format!("{PAGE}{}", query(&[("cursor", &cursor)])))),
        key: fresh_key(),
        notice: String::new(),
        alert: String::new(),
        refused: String::new(),
        form_state: FormState::default(),
    })
}

/// Returns how many requests wait for the visitor, in words; empty if none does, or if they cannot be read.
pub async fn count(visit: &Visit) -> String {
    let requests = visit.api.rows::<serde::de::IgnoredAny>("/api/refund-requests", &[], "", COUNTED_MAX).await;
    requests.map(|requests| requests.counted()).unwrap_or_default()
}

/// Returns the word by which the next page knows what became of a seller's refund.
pub fn result_of(refund: Option<&RefundView>) -> &'static str {
    match refund {
        Some(refund) if refund.waits_for == Some(RefundHold::Cover) => "uncovered",
        Some(refund) if refund.amount_minor == 0 => "voided",
        Some(refund) if refund.channel == RefundChannel::BoxOffice => "owed",
        _ => "refunded",
    }
}

/// Returns the sentences for a word of [`result_of`]; empty for any other.
pub fn notice_of(result: &str) -> &'static str {
    match result {
        "uncovered" => {
            "The tickets are no longer valid, but the buyer has to wait for the money: your balance does not cover it. \
             It is paid once later sales do, or once the shop’s operator approves it."
        }
        "voided" => "The tickets are no longer valid. There is nothing to pay back.",
        "owed" => "The tickets are no longer valid. Repay the money yourself, and then mark the order as repaid.",
        "refunded" => "The refund is on its way, and the tickets are no longer valid.",
        _ => "",
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Done {
    done: String,
    seats: String,
}

/// `GET /refund-requests`
async fn list(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let Query(Done { done, seats }) = Query::try_from_uri(&uri).unwrap_or_default();
    let result =
        if done == "refuse" { "The request is refused. The buyer reads your reason." } else { notice_of(&done) };
    let seats = match seats.as_str() {
        "relisted" => " The seats go on sale again when the buyer has the money.",
        "kept" => " The seats stay off sale, under “Seats kept back”.",
        _ => "",
    };
    ok(&RequestsPage { notice: [result, seats].concat(), ..read(&visit, &cursor_of(&uri)).await? })
}

/// Returns the body of a decision, with the tickets and the amount that its form has shown.
async fn as_shown(visit: &Visit, order: &str, form: &Form, body: Value) -> Result<Value, PageError> {
    let now = async {
        let requests = visit.api.all_rows::<Request>("/api/refund-requests", &[]).await?;
        let request = requests.iter().find(|request| request.order_id.to_string() == order);
        Ok(request.map(stake).unwrap_or_default())
    };
    shown::check_until_raised(visit, form, &body, now).await?;
    Ok(shown::expecting(visit, form, body))
}

/// `POST /refund-requests/{id}/grant`
async fn grant(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let api =
        visit.api.with_header(HeaderName::from_static("prefer"), HeaderValue::from_static("return=representation"));
    let path = format!("/api{PAGE}/{}/grant", encoded(&id));
    let granted = match as_shown(&visit, &id, &form, json!({})).await {
        Ok(body) => api.post(path, body).once(form.get("key")).json::<SaleRefundView>().await,
        Err(error) => Err(error),
    };
    match granted {
        Ok(SaleRefundView { refund, .. }) => {
            let seats = relist(&visit, &id, &form).await.unwrap_or_default();
            let done = query(&[("done", result_of(refund.as_ref())), ("seats", seats)]);
            Ok(go(&visit.named(&format!("{PAGE}{done}"))))
        }
        Err(error) => rejected(&visit, "", &form, error).await,
    }
}

/// `POST /refund-requests/{id}/refuse`
async fn refuse(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let (path, key) = (format!("/api{PAGE}/{}/refuse", encoded(&id)), form.key_for(&["reason"]));
    let refused = match as_shown(&visit, &id, &form, json!({ "reason": form.get("reason") })).await {
        Ok(body) => visit.api.post(path, body).once(&key).send().await,
        Err(error) => Err(error),
    };
    match refused {
        Ok(_) => Ok(go(&visit.named(&format!("{PAGE}?done=refuse")))),
        Err(error) => rejected(&visit, &id, &form, error).await,
    }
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

/// Responds with the requests as they are now. The refusal of the order `refused` keeps its reason.
async fn rejected(visit: &Visit, refused: &str, form: &Form, error: PageError) -> Result<Response, PageError> {
    let error = if_request_ended(error);
    if !error.is_correctable() {
        return Err(error);
    }
    let (alert, form_state) = (refusal_message(&error), form.refused(&error));
    page(error.status, &RequestsPage { alert, refused: refused.into(), form_state, ..read(visit, "").await? })
}

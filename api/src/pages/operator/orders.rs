//! Locks, orders and requests for refunds: what holds tickets now, who wants their money back, and what an operator may
//! do about it.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::Uri;
use serde::Deserialize;
use serde_json::json;

use super::desk::{Asked, Desk, ROWS, done};
use super::payments::Payment;
use super::users::{User, inside};
use crate::pages::api::{encoded, query};
use crate::pages::chrome::{Chrome, ok, page};
use crate::pages::error::PageError;
use crate::pages::form::{Form, Sheet};
use crate::pages::views::{Order, order_id};
use crate::pages::visit::Visit;

/// Buyers with the same text in their addresses, and the orders of each that are shown.
const BUYERS_MAX: usize = 5;
const BUYERS_ORDERS: &str = "10";

/// The states that orders are searched by, with the words that the table has for them.
const STATUSES: [(&str, &str); 5] = [
    ("created", "Waiting for payment"),
    ("awaiting:payment", "Bank is asked"),
    ("complete", "Paid"),
    ("refunded", "Refunded"),
    ("cancelled", "Cancelled, declined or ran out"),
];

#[derive(Template)]
#[template(path = "operator_orders.html")]
struct OrdersPage {
    chrome: Chrome,
    desk: Desk,
    asked: Asked,
    orders: Vec<Order>,
    next: Option<String>,
    statuses: &'static [(&'static str, &'static str)],
    /// The accounts of further buyers whose addresses match.
    accounts: Option<String>,
}

/// `GET /operator/locks`: soonest deadline first.
pub async fn locks(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = Desk::new(&visit, "locks", &uri)?;
    let asked = Asked::of(&uri);
    let path = format!("/api/operator/locks{}", query(&[("limit", ROWS), ("cursor", &asked.cursor)]));
    let answer = visit.api.get(path).send().await?;
    let next = answer.next_cursor().map(|cursor| format!("/operator/locks{}", query(&[("cursor", &cursor)])));
    let orders: Vec<Order> = answer.json()?;
    ok(&OrdersPage { chrome, desk, asked, orders, next, statuses: &STATUSES, accounts: None })
}

#[derive(Template)]
#[template(path = "operator_refunds.html")]
struct RefundsPage {
    chrome: Chrome,
    desk: Desk,
    orders: Vec<Order>,
    next: Option<String>,
}

/// `GET /operator/refunds`: buyers who wait for an answer about their money, the first one on top.
pub async fn refund_requests(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = Desk::new(&visit, "refunds", &uri)?;
    let asked = query(&[("limit", ROWS), ("cursor", &Asked::of(&uri).cursor)]);
    let answer = visit.api.get(format!("/api/operator/refund-requests{asked}")).send().await?;
    let next = answer.next_cursor().map(|cursor| format!("/operator/refunds{}", query(&[("cursor", &cursor)])));
    let orders: Vec<Order> = answer.json()?;
    ok(&RefundsPage { chrome, desk, orders, next })
}

/// Returns the order with this short number, if there is one.
async fn numbered(visit: &Visit, number: &str) -> Option<Order> {
    let id = order_id(number)?;
    visit.api.get(format!("/api/operator/orders/{id}")).json().await.ok()
}

#[derive(Deserialize)]
struct Buyer {
    /// `None` if the account was erased.
    email: Option<String>,
}

/// Returns the newest orders of the first buyers whose address has `q` in it. Those whose address begins with it come
/// first. The second value tells whether there may be more such buyers.
async fn of_buyers(visit: &Visit, q: &str, status: &str) -> Result<(Vec<Order>, bool), PageError> {
    let asked = query(&[("q", q), ("limit", ROWS)]);
    let answer = visit.api.get(format!("/api/operator/users{asked}")).send().await?;
    let (mut buyers, mut has_more): (Vec<User>, bool) = (answer.json()?, answer.next_cursor().is_some());
    if buyers.len() < BUYERS_MAX {
        let (others, next) = inside(visit, q, "").await?;
        buyers.extend(others);
        has_more = next.is_some();
    }
    has_more |= buyers.len() > BUYERS_MAX;
    let mut orders: Vec<Order> = Vec::new();
    for buyer in buyers.into_iter().take(BUYERS_MAX) {
        let asked = query(&[("q", buyer.id.as_str()), ("status", status), ("limit", BUYERS_ORDERS)]);
        let found = visit.api.get(format!("/api/operator/orders{asked}")).json::<Vec<Order>>().await;
        orders.extend(found.unwrap_or_default());
    }
    Ok((orders, has_more))
}

/// `GET /operator/orders`: by number, by id of order, ticket or user, by any part of an address, or by status.
pub async fn search(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, mut desk) = Desk::new(&visit, "orders", &uri)?;
    let asked = Asked::of(&uri);
    let (q, status) = (asked.q.trim(), asked.status.as_str());
    let pairs = [("q", q), ("status", status), ("limit", ROWS), ("cursor", &asked.cursor)];
    let (mut orders, next): (Vec<Order>, _) =
        match visit.api.get(format!("/api/operator/orders{}", query(&pairs))).send().await {
            Ok(answer) => (answer.json()?, answer.next_cursor()),
            Err(error) if error.is_mendable() => {
                desk.alert(&error);
                (Vec::new(), None)
            }
            Err(error) => return Err(error),
        };
    let mut accounts = None;
    if orders.is_empty() && next.is_none() && asked.cursor.is_empty() && !q.is_empty() {
        let (found, has_more) = of_buyers(&visit, q, status).await?;
        orders = found;
        accounts = has_more.then(|| format!("/operator/users{}", query(&[("q", q)])));
    }
    // An address may begin like a number, so both are found.
    if let Some(order) = numbered(&visit, q).await.filter(|_| asked.cursor.is_empty()) {
        orders.retain(|other| other.id != order.id);
        orders.insert(0, order);
    }
    let link = |cursor: String| query(&[("q", q), ("status", status), ("cursor", &cursor)]);
    let next = next.map(|cursor| format!("/operator/orders{}", link(cursor)));
    ok(&OrdersPage { chrome, desk, asked, orders, next, statuses: &STATUSES, accounts })
}

#[derive(Template)]
#[template(path = "operator_order.html")]
struct OrderPage {
    chrome: Chrome,
    desk: Desk,
    order: Order,
    /// The buyer's address, or their id where it is not known.
    buyer: String,
    /// The order's last payment.
    payment: Option<Payment>,
    /// The refusal of a request for a refund, if it has to be mended.
    sheet: Sheet,
}

impl OrderPage {
    /// Returns the label of the refund button, or `None` if there is nothing to refund or a refund is under way. If the
    /// payment cannot be read, the order decides.
    fn refund_offer(&self) -> Option<&'static str> {
        match &self.payment {
            Some(payment) => payment.is_refundable().then(|| payment.refund_words()),
            None => self.order.is_complete().then_some("Refund"),
        }
    }
}

async fn found(visit: &Visit, id: &str, uri: &Uri) -> Result<OrderPage, PageError> {
    let (chrome, desk) = Desk::new(visit, "orders", uri)?;
    let order: Order = visit.api.get(format!("/api/operator/orders/{}", encoded(id))).json().await?;
    let payment = match &order.payment_id {
        Some(payment) => visit.api.get(format!("/api/operator/payments/{}", encoded(payment))).json().await.ok(),
        None => None,
    };
    // Without the address, the page is still true.
    let buyer = visit.api.get(format!("/api/operator/users/{}", encoded(&order.user_id))).json::<Buyer>().await;
    let buyer = buyer.ok().and_then(|buyer| buyer.email).unwrap_or_else(|| order.user_id.clone());
    Ok(OrderPage { chrome, desk, order, buyer, payment, sheet: Sheet::default() })
}

/// `GET /operator/orders/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    ok(&found(&visit, &id, &uri).await?)
}

/// `POST /operator/orders/{id}/release`
pub async fn release(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    act(&visit, &id, &uri, "release", "released", None).await
}

/// `POST /operator/orders/{id}/refund`
pub async fn refund(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    act(&visit, &id, &uri, "refund", "refund", None).await
}

/// `POST /operator/orders/{id}/refuse-refund`
pub async fn refuse_refund(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    act(&visit, &id, &uri, "refuse-refund", "refused", Some(&form)).await
}

/// Sends an action to the interface. `form`: what the operator typed, if the action takes a reason.
async fn act(
    visit: &Visit,
    id: &str,
    uri: &Uri,
    action: &str,
    what: &str,
    form: Option<&Form>,
) -> Result<Response, PageError> {
    visit.signed_in()?;
    let body = form.map_or(json!({}), |form| json!({ "reason": form.get("reason") }));
    match visit.api.post(format!("/api/operator/orders/{}/{action}", encoded(id)), body).send().await {
        Ok(_) => done(&format!("/operator/orders/{}", encoded(id)), what),
        Err(error) if error.is_mendable() => {
            let mut order = found(visit, id, uri).await?;
            order.desk.alert(&error);
            order.sheet = form.map(|form| form.refused(&error)).unwrap_or_default();
            page(error.status, &order)
        }
        Err(error) => Err(error),
    }
}

//! Locks, orders and refund requests: what holds tickets now, who has requested a refund, and what an operator may do
//! about it.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_api::model::deliveries::DeliveryHoldName;
use holdfast_ledger::id::UserId;
use http::Uri;
use serde_json::json;

use super::desk::{ListQuery, OperatorLayout, ROWS, done};
use super::payments::{OpenPaymentExt, Payment};
use super::search::{self, Found, OrderRow};
use super::users::User;
use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::views::{Line, LineExt, Order, OrderExt, OrderRefundsExt, RefundExt, SeatExt};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// The states that orders are searched by, with their labels.
const STATUSES: [(&str, &str); 5] = [
    ("created", "Waiting for payment"),
    ("awaiting:payment", "Waiting for the bank"),
    ("complete", "Paid"),
    ("refunded", "Refunded"),
    ("cancelled", "Cancelled, declined or ran out"),
];

#[derive(Template)]
#[template(path = "operator_orders.html")]
struct OrdersPage {
    chrome: Chrome,
    desk: OperatorLayout,
    asked: ListQuery,
    orders: Vec<OrderRow>,
    next: Option<String>,
    statuses: &'static [(&'static str, &'static str)],
}

/// `GET /operator/locks`: soonest deadline first.
pub async fn locks(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "locks", &uri)?;
    let asked = ListQuery::of(&uri);
    let path = format!("/api/operator/locks{}", query(&[("limit", ROWS), ("cursor", &asked.cursor)]));
    let response = visit.api.get(path).send().await?;
    let next = response.next_cursor().map(|cursor| format!("/operator/locks{}", query(&[("cursor", &cursor)])));
    let orders = OrderRow::all(&visit.api, response.json()?).await;
    ok(&OrdersPage { chrome, desk, asked, orders, next, statuses: &STATUSES })
}

#[derive(Template)]
#[template(path = "operator_refunds.html")]
struct RefundsPage {
    chrome: Chrome,
    desk: OperatorLayout,
    orders: Vec<OrderRow>,
    next: Option<String>,
}

/// `GET /operator/refunds`: the undecided refund requests, oldest first.
pub async fn refund_requests(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "refunds", &uri)?;
    let asked = query(&[("limit", ROWS), ("cursor", &ListQuery::of(&uri).cursor)]);
    let response = visit.api.get(format!("/api/operator/refund-requests{asked}")).send().await?;
    let next = response.next_cursor().map(|cursor| format!("/operator/refunds{}", query(&[("cursor", &cursor)])));
    let orders = OrderRow::all(&visit.api, response.json()?).await;
    ok(&RefundsPage { chrome, desk, orders, next })
}

/// `GET /operator/orders`: by number, by id of order, ticket or user, by any part of an address, or by status.
pub async fn search(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, mut desk) = OperatorLayout::new(&visit, "orders", &uri)?;
    let asked = ListQuery::of(&uri);
    let Found { rows: orders, next } = match search::orders(&visit.api, &asked).await {
        Err(error) if error.is_correctable() => {
            desk.alert(&error);
            Found { rows: Vec::new(), next: None }
        }
        found => found?,
    };
    ok(&OrdersPage { chrome, desk, asked, orders, next, statuses: &STATUSES })
}

#[derive(Template)]
#[template(path = "operator_order.html")]
struct OrderPage {
    chrome: Chrome,
    desk: OperatorLayout,
    order: Order,
    /// The buyer's address, or their id where it is not known.
    buyer: String,
    /// The same for the sellers who send its tickets.
    senders: BTreeMap<UserId, String>,
    /// The order's last payment.
    payment: Option<Payment>,
    /// The form that refuses a refund request, if it has to be corrected.
    form_state: FormState,
}

impl OrderPage {
    fn sender(&self, line: &Line) -> Option<(UserId, &str)> {
        line.seller_id.and_then(|id| Some((id, self.senders.get(&id)?.as_str())))
    }

    /// Returns why the seller of a line is not asked to send it.
    fn delivery_hold(&self, line: &Line) -> Option<&'static str> {
        match line.delivery_waits_for {
            Some(DeliveryHoldName::Capture) => Some("Not sent. The seller waits for the capture."),
            Some(DeliveryHoldName::Dispute) => Some("Not sent. The seller waits for the end of the dispute."),
            None => None,
        }
    }

    fn is_disputed(&self) -> bool {
        self.payment.as_ref().is_some_and(OpenPaymentExt::is_disputed)
    }

    /// Returns the label of the refund button, or `None` if there is nothing to refund or a refund is in progress. If
    /// the payment cannot be read, the order decides.
    fn refund_offer(&self) -> Option<&'static str> {
        match &self.payment {
            // Failed refunds of single tickets have their own button.
            Some(_) if !self.order.refunds.is_empty() => {
                (self.order.is_complete() && !self.order.is_all_refunding()).then_some("Refund")
            }
            Some(payment) => payment.is_refundable().then(|| payment.refund_label()),
            None => self.order.is_complete().then_some("Refund"),
        }
    }
}

/// Returns a user's address, or their id if it cannot be read.
async fn address_of(visit: &Visit, id: UserId) -> String {
    let user = visit.api.get(format!("/api/operator/users/{id}")).uncounted().json::<User>().await;
    user.ok().and_then(|user| user.email).map_or_else(|| id.to_string(), String::from)
}

async fn found(visit: &Visit, id: &str, uri: &Uri) -> Result<OrderPage, PageError> {
    let (chrome, desk) = OperatorLayout::new(visit, "orders", uri)?;
    let order: Order = visit.api.get(format!("/api/operator/orders/{}", encoded(id))).json().await?;
    let payment = match &order.payment_id {
        Some(payment) => visit.api.get(format!("/api/operator/payments/{payment}")).json().await.ok(),
        None => None,
    };
    let (buyer, mut senders) = (address_of(visit, order.user_id).await, BTreeMap::new());
    for seller in order.tickets.iter().filter_map(|line| line.seller_id).collect::<BTreeSet<_>>() {
        senders.insert(seller, address_of(visit, seller).await);
    }
    Ok(OrderPage { chrome, desk, order, buyer, senders, payment, form_state: FormState::default() })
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

/// Sends an action to the API. `form`: what the operator typed, if the action takes a reason.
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
    let result = visit.api.post(format!("/api/operator/orders/{}/{action}", encoded(id)), body).send().await;
    show_result(visit, id, uri, what, form, result.map(drop)).await
}

/// Leads to the order after an action, or shows it with the reason why the action was rejected.
pub(super) async fn show_result(
    visit: &Visit,
    id: &str,
    uri: &Uri,
    what: &str,
    form: Option<&Form>,
    result: Result<(), PageError>,
) -> Result<Response, PageError> {
    match result {
        Ok(()) => done(&format!("/operator/orders/{}", encoded(id)), what),
        Err(error) if error.is_correctable() => {
            let mut order = found(visit, id, uri).await?;
            order.desk.alert(&error);
            order.form_state = form.map(|form| form.refused(&error)).unwrap_or_default();
            page(error.status, &order)
        }
        Err(error) => Err(error),
    }
}

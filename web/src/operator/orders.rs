//! The operator's lists of locks, orders and refund requests. They lead to the box office's page of an order.

use askama::Template;
use axum::response::Response;
use http::Uri;

use super::desk::{ListQuery, OperatorLayout, ROWS};
use super::search::{self, Found, OrderRow};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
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

/// `GET /operator/orders`: what [`search::orders`] finds.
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

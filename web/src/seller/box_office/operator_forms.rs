//! The forms of an order's page that only operators have: ending its lock, refunding all of it, and the remedies for
//! refunds that have failed.

use axum::extract::Path;
use axum::response::Response;
use serde_json::json;

use super::order_forms::{check_warned, read, send, send_as_shown};
use super::order_path::{FOR_OPERATORS, OrderPath};
use super::order_stakes::Stake;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::visit::Visit;

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .form(FOR_OPERATORS, "/release", Load::Exempt, release)
        .form(FOR_OPERATORS, "/refund-all", Load::Exempt, refund_all)
        .form(FOR_OPERATORS, "/retry-refunds", Load::Exempt, retry)
        .form(FOR_OPERATORS, "/refunds/{refund}/paid", Load::Exempt, record_paid)
        .form(FOR_OPERATORS, "/refunds/{refund}/withdraw", Load::Exempt, withdraw)
        .form(FOR_OPERATORS, "/settle-overpayment", Load::Exempt, settle_overpayment)
}

async fn release(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let done = send(&visit, format!("{}/release", at.api()), &form, json!({})).await;
    at.respond(&visit, &form, done.map(|()| "lock-released")).await
}

async fn refund_all(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let order = read(&visit, &at).await?;
    let done = match check_warned(&form, &order.unrefunded_tickets()) {
        Ok(()) => send_as_shown(&visit, (&at, Stake::Left), format!("{}/refund", at.api()), &form, json!({})).await,
        changed => changed,
    };
    at.respond(&visit, &form, done.map(|()| "refund")).await
}

async fn retry(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    at.respond(&visit, &form, retry_failed(&visit, &at).await).await
}

async fn retry_failed(visit: &Visit, at: &OrderPath) -> Result<&'static str, PageError> {
    let (order, path) = (read(visit, at).await?, at.api());
    // An old refund of a whole order may have no id. That of a part must not become one.
    if order.refunds.is_empty() && order.is_refunded() {
        return visit.api.post(format!("{path}/refund"), json!({})).send().await.map(|_| "retried");
    }
    for refund in order.refunds.iter().filter(|refund| refund.has_failed()) {
        visit.api.post(format!("{path}/refunds/{}/retry", refund.id), json!({})).send().await?;
    }
    Ok(if order.has_failed_refund() { "retried" } else { "none-failed" })
}

async fn record_paid(
    visit: Visit,
    Path((order, refund)): Path<(String, String)>,
    form: Form,
) -> Result<Response, PageError> {
    let at = OrderPath { show: None, order };
    let path = format!("{}/refunds/{}/paid", at.api(), encoded(&refund));
    let done = send_as_shown(&visit, (&at, Stake::Refund(&refund)), path, &form, json!({})).await;
    at.respond(&visit, &form, done.map(|()| "paid")).await
}

async fn withdraw(
    visit: Visit,
    Path((order, refund)): Path<(String, String)>,
    form: Form,
) -> Result<Response, PageError> {
    let (at, body) = (OrderPath { show: None, order }, json!({ "reason": form.get("reason") }));
    let path = format!("{}/refunds/{}/withdraw", at.api(), encoded(&refund));
    let done = send_as_shown(&visit, (&at, Stake::Refund(&refund)), path, &form, body).await;
    at.respond(&visit, &form, done.map(|()| "withdrawn")).await
}

async fn settle_overpayment(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let done = send(&visit, format!("{}/settle-overpayment", at.api()), &form, json!({})).await;
    at.respond(&visit, &form, done.map(|()| "settled")).await
}

//! The forms of `operator_order_refunds.html`: a refund of some tickets or of an amount, and the remedies for failed ones.

use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::price::{self, Expected};
use holdfast_ledger::money::Currency;
use http::Uri;
use serde_json::{Value, json};

use super::orders::show_result;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::refund_form::ticked;
use crate::ui::form::Form;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::{Order, OrderExt, RefundExt};
use crate::ui::visit::Visit;

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .form("/operator/orders/{id}", "/refund-tickets", Load::Exempt, tickets)
        .form("/operator/orders/{id}", "/refund-amount", Load::Exempt, amount)
        .form("/operator/orders/{id}", "/retry-refunds", Load::Exempt, retry)
        .form("/operator/orders/{id}", "/refunds/{refund}/paid", Load::Exempt, paid)
        .form("/operator/orders/{id}", "/refunds/{refund}/withdraw", Load::Exempt, withdraw)
        .form("/operator/orders/{id}", "/settle-overpayment", Load::Exempt, settle_overpayment)
}

async fn tickets(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    let body = ticked(&form).map(|tickets| json!({ "ticketIds": tickets }));
    show_result(&visit, &id, &uri, "refund", Some(&form), refund(&visit, &id, &form, body).await).await
}

async fn amount(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    let currency = form.get("currency").parse().unwrap_or(Currency::USD);
    let body = match price::read(form.get("amount"), Expected::chosen(currency)) {
        Ok(amount) => Ok(json!({ "amount": amount.plain() })),
        Err(unread) => Err(PageError::field("amount", unread.code, &unread.message)),
    };
    show_result(&visit, &id, &uri, "refund", Some(&form), refund(&visit, &id, &form, body).await).await
}

/// The form's idempotency key turns a double click or a reload into one refund.
async fn refund(visit: &Visit, id: &str, form: &Form, body: Result<Value, PageError>) -> Result<(), PageError> {
    visit.signed_in()?;
    let (path, key) = (format!("/api/operator/orders/{}/refund", encoded(id)), form.key_for(&["ticket", "amount"]));
    visit.api.post(path, body?).once(&key).send().await.map(drop)
}

async fn retry(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    show_result(&visit, &id, &uri, "refund", None, retry_failed(&visit, &id).await).await
}

async fn paid(
    visit: Visit,
    Path((id, refund)): Path<(String, String)>,
    uri: Uri,
    _: Form,
) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("/api/operator/orders/{}/refunds/{}/paid", encoded(&id), encoded(&refund));
    show_result(&visit, &id, &uri, "paid", None, visit.api.post(path, json!({})).send().await.map(drop)).await
}

async fn withdraw(
    visit: Visit,
    Path((id, refund)): Path<(String, String)>,
    uri: Uri,
    form: Form,
) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("/api/operator/orders/{}/refunds/{}/withdraw", encoded(&id), encoded(&refund));
    let withdrawn = visit.api.post(path, json!({ "reason": form.get("reason") })).send().await;
    show_result(&visit, &id, &uri, "keep", None, withdrawn.map(drop)).await
}

async fn settle_overpayment(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("/api/operator/orders/{}/settle-overpayment", encoded(&id));
    show_result(&visit, &id, &uri, "settled", None, visit.api.post(path, json!({})).send().await.map(drop)).await
}

async fn retry_failed(visit: &Visit, id: &str) -> Result<(), PageError> {
    visit.signed_in()?;
    let path = format!("/api/operator/orders/{}", encoded(id));
    let order: Order = visit.api.get(path.clone()).json().await?;
    // An old refund of a whole order may have no id. That of a part must not become one.
    if order.refunds.is_empty() && order.is_refunded() {
        return visit.api.post(format!("{path}/refund"), json!({})).send().await.map(drop);
    }
    for refund in order.refunds.iter().filter(|refund| refund.has_failed()) {
        visit.api.post(format!("{path}/refunds/{}/retry", refund.id), json!({})).send().await?;
    }
    Ok(())
}

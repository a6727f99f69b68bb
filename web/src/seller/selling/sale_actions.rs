//! The buttons of "Sales" for loose tickets. A rejection shows its reason on the error page.

use axum::response::Response;
use holdfast_model::refunds::SaleRefundView;
use http::Uri;
use serde_json::json;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::seller::refund_requests::{notice_of, result_of};
use crate::ui::form::Form;
use crate::ui::visit::{Visit, go};

/// `POST /sell/sales/sent`
pub async fn mark_sent(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    visit.api.post(format!("/api/orders/{}/sent", encoded(form.get("order"))), json!({})).send().await?;
    Ok(go(&visit.named("/sell/sales?done=sent")))
}

/// `POST /sell/sales/refund`
pub async fn refund(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let (path, typed) = (format!("/api/sales/orders/{}/refund", encoded(form.get("order"))), form.form_state());
    let body = json!({ "ticketIds": typed.all("ticket").collect::<Vec<_>>() });
    let done = match visit.api.post(path, body).json::<SaleRefundView>().await {
        Ok(SaleRefundView { refund, .. }) => result_of(refund.as_ref()),
        Err(error) if error.code() == "already_refunded" => "refunded-before",
        Err(error) => return Err(error),
    };
    Ok(go(&visit.named(&format!("/sell/sales?done={done}"))))
}

pub(super) fn notice(uri: &Uri) -> &'static str {
    match uri.query().unwrap_or_default().split('&').next() {
        Some("done=sent") => "The buyer is told that you have sent the tickets.",
        Some("done=refunded-before") => "Nothing more was refunded, because a ticket had been refunded already.",
        done => notice_of(done.and_then(|done| done.strip_prefix("done=")).unwrap_or_default()),
    }
}

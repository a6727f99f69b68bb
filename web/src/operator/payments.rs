//! Payments that need an operator, each with its remedy, and payments that have been open for unusually long.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::Uri;
use serde_json::json;

use super::desk::{ListQuery, OperatorLayout, ROWS, done};
use super::lost_charges::{self, LostCharges};
use super::owed::Owed;
use crate::client::api::{ApiResponse, encoded, parameter, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::Form;
use crate::ui::views::open_payment::Payment;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

#[derive(Template)]
#[template(path = "operator_payments.html")]
struct PaymentsPage {
    chrome: Chrome,
    desk: OperatorLayout,
    /// The oldest payments that need an operator.
    troubled: Vec<Payment>,
    /// There are more of them.
    has_more: bool,
    lost: LostCharges,
    owed: Owed,
    /// The address of the page with the next owed refunds.
    next_owed: Option<String>,
    stuck: Vec<Payment>,
    next: Option<String>,
}

impl PaymentsPage {
    /// Returns whether nobody is owed anything, and nothing waits for an operator.
    fn is_well(&self) -> bool {
        self.troubled.is_empty()
            && self.owed.refunds.is_empty()
            && self.owed.suspended.is_empty()
            && self.lost.charges.is_empty()
            && !self.lost.awaits_reconciliation
    }
}

async fn found(visit: &Visit, uri: &Uri) -> Result<PaymentsPage, PageError> {
    let (chrome, desk) = OperatorLayout::new(visit, "payments", uri)?;
    let cursor = ListQuery::of(uri).cursor;
    let troubled = list(visit, ("state", "troubled"), "").await?;
    let stuck = list(visit, ("openForSeconds", "60"), &cursor).await?;
    let has_more = troubled.next_cursor().is_some();
    let next = stuck.next_cursor().map(|cursor| format!("/operator/payments{}", query(&[("cursor", &cursor)])));
    let lost = LostCharges::read(&visit.api).await?;
    let owed = Owed::read(&visit.api, &parameter(uri, "owed")).await?;
    let next_owed = owed.next.as_ref().map(|cursor| format!("/operator/payments{}#owed", query(&[("owed", cursor)])));
    Ok(PaymentsPage {
        chrome,
        desk,
        troubled: troubled.json()?,
        has_more,
        lost,
        owed,
        next_owed,
        stuck: stuck.json()?,
        next,
    })
}

async fn list(visit: &Visit, filter: (&str, &str), cursor: &str) -> Result<ApiResponse, PageError> {
    let asked = query(&[filter, ("limit", ROWS), ("cursor", cursor)]);
    visit.api.get(format!("/api/operator/payments{asked}")).send().await
}

/// `GET /operator/payments`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&found(&visit, &uri).await?)
}

/// `POST /operator/payments/{id}/capture`: retries a failed capture.
pub async fn capture(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    act(&visit, &uri, format!("/api/operator/payments/{}/capture", encoded(&id)), "capture").await
}

/// `POST /operator/payments/lost/{charge}/{decision}`: refunds a lost charge, keeps it, or records it as paid.
pub async fn settle_lost(
    visit: Visit,
    Path((charge, decision)): Path<(String, String)>,
    uri: Uri,
    _: Form,
) -> Result<Response, PageError> {
    if !["refund", "keep", "paid"].contains(&decision.as_str()) {
        return Err(PageError::no_page());
    }
    act(&visit, &uri, format!("/api/operator/lost-charges/{}/{decision}", encoded(&charge)), &decision).await
}

/// `POST /operator/payments/shows/{id}/resume`: lets a suspended show sell again.
pub async fn resume_sale(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    act(&visit, &uri, format!("/api/operator/suspended-shows/{}/resume", encoded(&id)), "resume").await
}

/// Posts to `path`, and leads back to the page with the result.
async fn act(visit: &Visit, uri: &Uri, path: String, what: &str) -> Result<Response, PageError> {
    visit.signed_in()?;
    match visit.api.post(path, json!({})).send().await {
        Ok(_) => done("/operator/payments", what),
        Err(error) if error.is_correctable() => {
            let mut payments = found(visit, uri).await?;
            payments.desk.alert(&error);
            page(error.status, &payments)
        }
        Err(error) => Err(error),
    }
}

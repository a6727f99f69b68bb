//! The numbered receipts and credit notes of an order, for its buyer and for its organiser's staff.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_language::t;
use holdfast_model::bookings::ReceiptView;
use holdfast_printing::receipt::Receipt;
use http::Uri;
use serde_json::json;

use crate::client::api::{encoded, parameter, read_or_stale};
use crate::client::error::PageError;
use crate::shop::own_order::own_order;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::downloads::pdf_of_documents;
use crate::ui::form::Form;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::order_number;
use crate::ui::visit::{Visit, go};

#[derive(Template)]
#[template(path = "receipts.html")]
struct DocumentsPage {
    chrome: Chrome,
    order_id: String,
    number: String,
    documents: Vec<Receipt>,
    /// Whether the visitor is the order's buyer.
    is_buyer: bool,
    /// Whether the visitor is on the staff of an organised show's seller, and the order has a customer to add.
    may_correct: bool,
    notice: &'static str,
    alert: String,
}

/// Returns the documents that the visitor may see.
pub(super) async fn read(visit: &Visit, id: &str) -> Result<Vec<ReceiptView>, PageError> {
    visit.buyer()?;
    read_or_stale(&visit.api, &format!("/api/orders/{}/receipts", encoded(id)), &[]).await?.json()
}

impl DocumentsPage {
    async fn read(visit: &Visit, id: &str) -> Result<DocumentsPage, PageError> {
        let views = read(visit, id).await?;
        let is_buyer = own_order(visit, id).await.is_ok();
        let chrome = Chrome::new(visit, "orders");
        let is_correctable =
            |view: &ReceiptView| (!is_buyer || visit.is(&view.seller_id.to_string())) && view.correctable;
        Ok(DocumentsPage {
            may_correct: views.iter().any(is_correctable),
            chrome,
            order_id: encoded(id),
            number: order_number(id),
            documents: views.iter().map(ReceiptView::printed).collect(),
            is_buyer,
            notice: "",
            alert: String::new(),
        })
    }
}

/// `GET /orders/{id}/receipts`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let notice = if uri.query() == Some("done=corrected") { t!("receipt-shows-present-customer") } else { "" };
    ok(&DocumentsPage { notice, ..DocumentsPage::read(&visit, &id).await? })
}

/// `POST /orders/{id}/receipts/correction`
pub async fn correct(visit: Visit, Path(id): Path<String>, _form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let path = format!("/orders/{}/receipts", encoded(&id));
    match visit.api.post(format!("/api{path}/correction"), json!({})).send().await {
        Ok(_) => Ok(go(&format!("{path}?done=corrected"))),
        Err(error) if error.is_correctable() => {
            let shown = DocumentsPage::read(&visit, &id).await?;
            page(error.status, &DocumentsPage { alert: refusal_message(&error), ..shown })
        }
        Err(error) => Err(error),
    }
}

/// `GET /orders/{id}/receipts.pdf`
pub async fn pdf(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    // The label of one document. Empty: all.
    let number = parameter(&uri, "number");
    let views = read(&visit, &id).await?;

    let documents: Vec<Receipt> =
        views.iter().filter(|it| number.is_empty() || it.label == number).map(ReceiptView::printed).collect();
    let name = match &documents[..] {
        [] => return Err(PageError::no_page()),
        [one] => one.file_name(),
        _ => format!("Receipts-{}.pdf", order_number(&id)),
    };
    pdf_of_documents(&visit, &name, documents).await
}

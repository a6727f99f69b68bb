//! The page on which a buyer, the holder of a ticket or staff change an order's answers.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_language::t;
use holdfast_model::bookings::{MethodView, ReceiptView};
use holdfast_model::questions::KindName;
use http::Uri;

use super::questions::{Field, Sent, fields};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::order_number;
use crate::ui::visit::{Visit, go};

#[derive(Template)]
#[template(path = "order_answers.html")]
struct AnswersPage {
    chrome: Chrome,
    path: String,
    number: String,
    questions: Vec<Field>,
    /// The path of the order's receipts, if another answer would need their correction.
    receipts: Option<String>,
    form_state: FormState,
    alert: String,
    notice: &'static str,
}

/// Returns whether one of the receipts at `path` has its customer already, and takes it from one of these questions.
async fn is_printed(visit: &Visit, path: &str, questions: &[Field]) -> bool {
    let has_answer = questions.iter().any(|field| field.asked.question.on_receipt);
    if !has_answer && !questions.iter().any(|field| field.asked.is_buyer_name) {
        return false;
    }
    let receipts: Vec<ReceiptView> = visit.api.get(format!("/api{path}")).json_or_default().await;
    let mut named = receipts.iter().filter(|it| it.customer.is_some() || it.correction.is_some());
    named.any(|receipt| has_answer || matches!(receipt.method, MethodView::Invoice))
}

impl AnswersPage {
    async fn read(visit: &Visit, id: &str) -> Result<AnswersPage, PageError> {
        visit.buyer()?;
        let path = format!("/orders/{}/answers", encoded(id));
        let chrome = Chrome::new(visit, "orders");
        let questions = fields(visit.api.get(format!("/api{path}")).json().await?);
        let receipts = format!("/orders/{}/receipts", encoded(id));
        let is_printed = is_printed(visit, &receipts, &questions).await;
        let saved: Vec<_> = questions.iter().map(|field| (field.name.as_str(), field.saved())).collect();
        let form_state = FormState::of(&saved);
        Ok(AnswersPage {
            chrome,
            questions,
            receipts: is_printed.then_some(receipts),
            path,
            number: order_number(id),
            form_state,
            alert: String::new(),
            notice: "",
        })
    }

    fn has_closed(&self) -> bool {
        self.questions.iter().any(|question| question.is_closed)
    }

    fn has_open(&self) -> bool {
        self.questions.iter().any(|question| !question.is_closed)
    }
}

/// `GET /orders/{id}/answers`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let notice = if uri.query() == Some("done=saved") { t!("order-answers-are-saved") } else { "" };
    ok(&AnswersPage { notice, ..AnswersPage::read(&visit, &id).await? })
}

/// `POST /orders/{id}/answers`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let shown = AnswersPage::read(&visit, &id).await?;
    let edits = form.edits(&shown.form_state);
    let edited: Vec<&str> = shown.questions.iter().map(|it| it.name.as_str()).filter(|name| edits.has(name)).collect();
    let edited = form.only(&edited);
    let saved = async {
        edits.check()?;
        let sent = Sent::read(&edited)?;
        let response = visit.api.put(format!("/api{}", shown.path), sent.answers.clone().into()).send().await;
        response.map_err(|error| sent.at_fields(error))
    };
    match saved.await {
        Ok(_) => Ok(go(&format!("{}?done=saved", shown.path))),
        Err(error) if error.is_correctable() => page(
            error.status,
            &AnswersPage { alert: refusal_message(&error), form_state: edits.form.refused(&error), ..shown },
        ),
        Err(error) => Err(error),
    }
}

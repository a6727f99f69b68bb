//! The form of the ways in which buyers can pay.

use askama::Template;
use axum::response::Response;
use holdfast_ledger::entities::PaymentMethod;
use holdfast_model::payments::PaymentMethodsView;
use http::Uri;
use serde_json::{Value, json};

use super::desk::{OperatorLayout, done};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::visit::Visit;

const PATH: &str = "/api/operator/payment-methods";
const METHOD: &str = "method";
const DAYS: &str = "daysAheadMax";

#[derive(Template)]
#[template(path = "operator_payment_methods.html")]
struct MethodsPage {
    chrome: Chrome,
    desk: OperatorLayout,
    form_state: FormState,
}

impl MethodsPage {
    async fn read(visit: &Visit, uri: &Uri) -> Result<MethodsPage, PageError> {
        let (chrome, desk) = OperatorLayout::new(visit, "payment-methods", uri)?;
        let saved: PaymentMethodsView = visit.api.get(PATH).json().await?;
        let days = saved.days_ahead_max.map(|days| days.to_string()).unwrap_or_default();
        let chosen = saved.methods.iter().map(String::as_str).filter(|name| *name != PaymentMethod::Card.name());
        let values = chosen.map(|name| (METHOD, name)).chain([(DAYS, days.as_str()), (METHOD, "")]);
        Ok(MethodsPage { chrome, desk, form_state: FormState::of(&values.collect::<Vec<_>>()) })
    }

    /// Returns the methods other than cards that hold the money, or those that take it at once.
    fn methods(&self, holds: bool) -> Vec<PaymentMethod> {
        let all = PaymentMethod::ALL.iter().copied();
        all.filter(|method| *method != PaymentMethod::Card && method.can_hold() == holds).collect()
    }
}

/// `GET /operator/payment-methods`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&MethodsPage::read(&visit, &uri).await?)
}

/// `POST /operator/payment-methods/save`
pub async fn save(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    let shown = MethodsPage::read(&visit, &uri).await?;
    let (edits, form_state) = (form.edits(&shown.form_state), form.form_state());
    let methods: Vec<&str> = [PaymentMethod::Card.name()].into_iter().chain(form_state.all(METHOD)).collect();
    let days = match form.get(DAYS) {
        "" => Value::Null,
        days => days.parse::<u32>().map_or_else(|_| json!(days), Value::from),
    };
    let mut body = edits.of_body(json!({ DAYS: days }));
    if edits.has(METHOD) {
        body["methods"] = json!(methods);
    }
    match edits.send(visit.api.put(PATH, body)).await {
        Ok(_) => done("/operator/payment-methods", "saved"),
        Err(error) if error.is_correctable() => {
            page(error.status, &MethodsPage { form_state: edits.form.refused(&error), ..shown })
        }
        Err(error) => Err(error),
    }
}

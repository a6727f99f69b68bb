//! The forms that pay for an order, and that give a payment up.

use axum::extract::Path;
use axum::response::Response;
use holdfast_language::t;
use holdfast_model::orders::payment::decline_message;
use http::StatusCode;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::json;

use super::buyer_name;
use super::orders::{TO_BANK, found, shown};
use super::questions::{Sent, TEXT, TICK};
use super::test_cards::test_cards;
use crate::client::api::{ApiResponse, encoded};
use crate::client::error::PageError;
use crate::ui::form::{Form, FormState};
use crate::ui::refusal_message::refusal_message;
use crate::ui::visit::{Visit, go};

/// The response to a payment, or to the confirmation of a free order.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Started {
    next_action: Option<IgnoredAny>,
}

async fn start(visit: &Visit, id: &str, form: &Form) -> Result<ApiResponse, PageError> {
    visit.begin_purchase();
    let (mut body, sent) = (json!({ "orderId": id }), Sent::read(form)?);
    if form.get("free").is_empty() {
        body["token"] = json!(form.get("token"));
    }
    if visit.buyer()?.guest {
        body["email"] = json!(form.get("email"));
    }
    body["answers"] = json!(sent.answers);
    // If the response to a first card gets lost, the buyer may choose another card in the same form.
    let key = form.key_for(&["token", "email", buyer_name::FIELD, TEXT, TICK]);
    visit.api.post("/api/payments", body).once(&key).send().await.map_err(|error| sent.at_fields(error))
}

/// `POST /orders/{id}/pay`: pays for the order, or confirms a free one. The order's page shows the result, and
/// redirects to the bank's if there is one. Some browsers block a redirect from a form straight to another site.
pub async fn pay(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let here = format!("/orders/{}", encoded(&id));
    match start(&visit, &id, &form).await {
        Ok(response) => {
            let has_challenge = response.json::<Started>()?.next_action.is_some();
            Ok(go(&if has_challenge { format!("{here}?{TO_BANK}") } else { here }))
        }
        Err(error) if error.status == StatusCode::PAYMENT_REQUIRED => declined(&visit, &id, &form, &error).await,
        Err(error) if error.is_correctable() => {
            let mut order = found(&visit, &id, "").await?;
            // Otherwise the order itself shows what has happened to it in between.
            if order.order.is_payable() {
                order.reject(form.refused(&error), refusal_message(&error));
                order.mark_changes(&error);
            }
            shown(error.status, &order)
        }
        Err(error) => Err(error),
    }
}

/// Returns the order's page after a decline.
async fn declined(visit: &Visit, id: &str, form: &Form, error: &PageError) -> Result<Response, PageError> {
    let mut order = found(visit, id, "").await?;
    // The visit was opened before the payment stored the address.
    let typed = [("token", test_cards()[0].token), ("email", form.get("email")), ("name", form.get("name"))];
    let code = error.member("declineCode").unwrap_or_default();
    let alert = match order.decline() {
        "" => [t!("order-the-payment-was-declined"), decline_message(&code)].join(" "),
        _ => String::new(),
    };
    order.reject(FormState::of(&typed), alert);
    shown(error.status, &order)
}

/// `POST /orders/{id}/another-way`: gives up the payment that the page has shown. If it has completed the order
/// meanwhile, the page says so.
pub async fn another_way(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    match visit.api.delete(format!("/api/payments/{}", encoded(form.get("payment")))).send().await {
        Err(error) if error.code() != "order_complete" => super::orders::settled(&visit, &id, Err(error)).await,
        _ => Ok(go(&format!("/orders/{}", encoded(&id)))),
    }
}

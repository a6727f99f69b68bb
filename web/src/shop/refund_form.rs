//! The form in which a buyer requests a refund.

use holdfast_language::t;
use serde_json::json;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::visit::Visit;

/// Returns the tickets that are ticked in a form.
pub fn ticked(form: &Form) -> Result<Vec<&str>, PageError> {
    let ticked: Vec<_> = form.fields().iter().filter(|(name, _)| name == "ticket").map(|(_, id)| id.as_str()).collect();
    if ticked.is_empty() {
        Err(PageError::field("ticket", "invalid", t!("order-tick-at-least-one")))
    } else {
        Ok(ticked)
    }
}

/// Sends a buyer's form. One that offers no choice asks for all tickets that can be refunded.
pub async fn ask(visit: &Visit, order: &str, form: &Form) -> Result<(), PageError> {
    let mut body = json!({ "reason": form.get("reason") });
    if !form.get("chooses").is_empty() {
        body["ticketIds"] = json!(ticked(form)?);
    }
    let (path, key) = (format!("/api/orders/{}/refund-request", encoded(order)), form.key_for(&["ticket", "reason"]));
    visit.api.post(path, body).once(&key).send().await.map(drop)
}

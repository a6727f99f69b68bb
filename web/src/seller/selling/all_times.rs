//! "Apply to all times": the form of one slot gives the others its prices. Each slot has its own request, and sending
//! the form again changes nothing twice.

use http::StatusCode;
use serde_json::{Value, json};

use super::all_dates;
use crate::client::api::ApiResponse;
use crate::client::error::PageError;
use crate::ui::form::Edits;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Category, Show};
use crate::ui::visit::Visit;

/// Names the time in a conflict. Other errors are about the form, or about no time.
pub fn on_time(name: &str, result: Result<ApiResponse, PageError>) -> Result<ApiResponse, PageError> {
    result.map_err(|error| match error.status {
        StatusCode::CONFLICT => {
            PageError::conflict("time_rejects", &format!("Stopped at the time {name}. {}", refusal_message(&error)))
        }
        _ => error,
    })
}

/// Returns the part of a slot's body that another slot gets: the prices, and the other fields that were edited.
fn body_for(other: &Category, edits: &Edits, body: &Value) -> Value {
    let mut own = json!({ "price": body["price"], "prices": body["prices"] });
    for field in ["capacity", "taxRate", "byNameOnly", "codeOnly"].into_iter().filter(|field| edits.has(field)) {
        own[field] = body[field].clone();
    }
    for price in own["prices"].as_array_mut().into_iter().flatten() {
        if other.prices.iter().all(|named| price["previousName"] != *named.name) {
            price["previousName"] = Value::Null;
        }
    }
    own
}

/// Changes the show's other slots, if the form of `own` asks for it. The caller saves `own` afterwards, so that its
/// fields still count as edited after an interruption.
pub async fn apply(
    visit: &Visit,
    (show, own): (&Show, &Category),
    edits: &Edits,
    body: &Value,
) -> Result<Vec<ApiResponse>, PageError> {
    let mut others = if edits.form.get("allTimes").is_empty() { Vec::new() } else { show.slots() };
    others.retain(|other| other.id != own.id);
    let mut responses = Vec::new();
    for other in others {
        let path = format!("/api{}/categories/{}{}", show.path(), other.id, all_dates::query(&edits.form));
        let request = visit.api.put(path, body_for(other, edits, body)).uncounted();
        responses.push(on_time(&other.name, request.send().await)?);
    }
    Ok(responses)
}

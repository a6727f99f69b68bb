//! "Apply to all times": the form of one slot gives the others its prices. Each slot has its own request, and sending
//! the form again changes nothing twice.

use std::collections::BTreeSet;

use holdfast_events::wire::time::parse_rfc3339;
use holdfast_intake::moment;
use holdfast_ledger::identity::normalised;
use http::StatusCode;
use serde_json::{Value, json};

use super::all_dates;
use crate::client::api::ApiResponse;
use crate::client::error::PageError;
use crate::ui::form::Edits;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Category, Show};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// Names the time in a conflict. Other errors are about the form, or about no time.
pub fn on_time(name: &str, result: Result<ApiResponse, PageError>) -> Result<ApiResponse, PageError> {
    result.map_err(|error| match error.status {
        StatusCode::CONFLICT => {
            let message = format!("Stopped at {name}; any earlier times are done. {}", refusal_message(&error));
            PageError::conflict("time_rejects", &message)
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

/// Returns a body of `show` for another date. Times that move with the start keep their distance to it.
fn moved(mut body: Value, show: &Show, date: &Show) -> Value {
    let [from_ms, to_ms] = [show, date].map(|show| show.starts_at.ms().unwrap_or_default());
    for price in body["prices"].as_array_mut().into_iter().flatten() {
        for (time, follows) in [("from", "fromFollowsStart"), ("until", "followsStart")] {
            if let Some(ms) = price[time].as_str().and_then(parse_rfc3339).filter(|_| price[follows] == true) {
                price[time] = json!(moment::rfc3339((ms + to_ms).saturating_sub(from_ms)));
            }
        }
    }
    body
}

/// Changes the show's other slots, if the form of `own` asks for it, and with all dates also the times that only other
/// dates have. The caller saves `own` afterwards, so that its fields still count as edited after an interruption.
pub async fn apply(
    visit: &Visit,
    (show, own): (&Show, &Category),
    edits: &Edits,
    body: &Value,
) -> Result<Vec<ApiResponse>, PageError> {
    let (form, mut responses) = (&edits.form, Vec::new());
    if form.get("allTimes").is_empty() {
        return Ok(responses);
    }
    let mut dates = vec![show.clone()];
    if all_dates::is_chosen(form) {
        for date in all_dates::coming_dates(visit, show).await?.into_iter().filter(Show::is_timed) {
            dates.push(visit.api.show_uncounted(date.id).await?);
        }
    }
    // One request changes the slot of that name on all dates.
    let mut changed = BTreeSet::from([normalised(&own.name)]);
    for date in &dates {
        for other in date.slots() {
            if changed.insert(normalised(&other.name)) {
                let path = format!("/api{}/categories/{}{}", date.path(), other.id, all_dates::query(form));
                let request = visit.api.put(path, moved(body_for(other, edits, body), show, date)).uncounted();
                responses.push(on_time(&other.name, request.send().await)?);
            }
        }
    }
    Ok(responses)
}

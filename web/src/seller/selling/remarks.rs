//! The fields of a loose ticket's note and face value, which several forms have.

use holdfast_ledger::money::Currency;
use holdfast_model::listings::{FaceValuesName, ListingPolicyView};
use serde_json::{Map, Value, json};

use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::price;
use crate::ui::visit::Visit;

pub const NOTE: &str = "note";
pub const FACE_VALUE: &str = "faceValue";

/// Returns the shop's rule for face values, or `None` until tickets can have one.
pub async fn face_values(visit: &Visit) -> Option<FaceValuesName> {
    if !visit.is_raised {
        return None;
    }
    Some(visit.api.get("/api/listing-policy").uncounted().json_or_default::<ListingPolicyView>().await.face_values)
}

/// Returns the hint of the face value's field.
pub fn hint(rule: &FaceValuesName) -> &'static str {
    match rule {
        FaceValuesName::Optional => "Optional. The price that the ticket’s issuer has asked.",
        FaceValuesName::Required => "The price that the ticket’s issuer has asked. This shop requires it.",
        FaceValuesName::HighestPrice => {
            "The price that the ticket’s issuer has asked. This shop allows no higher price."
        }
    }
}

/// Returns both as members of a request. An empty field removes its value.
pub fn typed(form: &Form, currency: &str) -> Result<Map<String, Value>, PageError> {
    let face_value = match form.get(FACE_VALUE) {
        "" => None,
        _ => Some(price::amount(form, FACE_VALUE, currency.parse().unwrap_or(Currency::USD))?.plain()),
    };
    let note = Some(form.get(NOTE)).filter(|note| !note.is_empty());
    Ok(Map::from_iter([(NOTE.into(), json!(note)), (FACE_VALUE.into(), json!(face_value))]))
}

//! The fields of a category's form that only an add-on has: its limit for each buyer, and the end of its sale.

use holdfast_intake::moment;
use serde_json::{Value, json};

use super::category::quantity_in;
use super::days::DAYS;
use super::price_rows::zone_of;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::time_field;
use crate::ui::views::{Category, Show};
use crate::ui::when::MomentExt;

pub const LIMIT: &str = "ticketsPerBuyerMax";
pub const SALE_END: &str = "saleEndsAt";

fn sale_end_ms(category: &Category) -> Option<u64> {
    category.sale_ends_at.and_then(|end| end.ms())
}

/// Returns the values of the fields for a saved category.
pub fn values(show: &Show, category: &Category) -> [(String, String); 2] {
    let limit = category.tickets_per_buyer_max.map(|limit| limit.to_string());
    let end = sale_end_ms(category).and_then(|ms| zone_of(show).field(ms));
    [(LIMIT.into(), limit.unwrap_or_default()), (SALE_END.into(), end.unwrap_or_default())]
}

/// Adds the members to the body of an add-on.
pub fn add_to(body: &mut Value, form: &Form, show: &Show, saved: Option<&Category>) -> Result<(), PageError> {
    if body[DAYS] != json!([]) {
        return Ok(());
    }
    let invalid = |_| PageError::field(LIMIT, "invalid", "Enter a number, such as 2");
    let limit = (!form.get(LIMIT).is_empty()).then(|| quantity_in(form, LIMIT).map_err(invalid)).transpose()?;
    let end_ms = time_field::read(form, SALE_END, Some(&zone_of(show)), saved.and_then(sale_end_ms))?;
    body[LIMIT] = json!(limit);
    body[SALE_END] = json!(end_ms.and_then(moment::rfc3339));
    Ok(())
}

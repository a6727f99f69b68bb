//! A category's current prices in a form, so that its order names exactly the prices that the page has shown.

use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use serde::{Deserialize, Serialize};

use super::form::Form;
use super::money::AmountExt;
use super::views::{Category, Show};

/// Starts the name of the hidden field, and is followed by the category.
pub const STEPS: &str = "steps:";

/// A price that `left` tickets get, or all further ones.
#[derive(Serialize, Deserialize)]
pub struct Step {
    pub price: String,
    /// `None` for the standard price.
    pub name: Option<String>,
    pub left: Option<u32>,
}

/// The current prices of a category whose next ticket has a named price.
pub struct Steps {
    pub category_id: String,
    /// The hidden field.
    pub field: String,
    pub value: String,
}

impl Steps {
    pub fn of(show: &Show, category: &Category) -> Option<Steps> {
        category.current_prices().next()?.name.as_ref()?;
        let steps = category.price_steps().map(|current| Step {
            price: current.price.plain(show.currency.code()),
            name: current.name.as_deref().map(String::from),
            left: current.left,
        });
        let value = serde_json::to_string(&steps.collect::<Vec<_>>()).expect("steps have a JSON form");
        Some(Steps { category_id: category.id.to_string(), field: format!("{STEPS}{}", category.id), value })
    }
}

/// Returns the amounts of a category's next tickets in minor units, for `picker.js`. The last applies to all further ones.
pub fn amounts(show: &Show, category: &Category) -> String {
    let limited = category.current_prices().take(ORDER_TICKETS_MAX).take_while(|price| price.left.is_some()).count();
    let mut prices: Vec<_> = category.current_prices().take(limited + 1).map(|current| &current.price).collect();
    if prices.is_empty() {
        prices.push(&category.price);
    }
    let minor = prices.into_iter().map(|price| price.minor(show.currency).unwrap_or_default().to_string());
    minor.collect::<Vec<_>>().join(" ")
}

/// Returns the prices that a form has shown for `tickets` of a category, each with its number of tickets. Empty if the
/// category had only its standard price.
pub fn shown(form: &Form, category: &str, mut tickets: usize) -> Vec<(Step, usize)> {
    let steps: Vec<Step> = serde_json::from_str(form.get(&format!("{STEPS}{category}"))).unwrap_or_default();
    let counted = steps.into_iter().map(|step| {
        let count = step.left.map_or(tickets, |left| tickets.min(left as usize));
        tickets -= count;
        (step, count)
    });
    counted.filter(|(_, count)| *count > 0).collect()
}

//! The fields in which an organiser says on which days a category admits.

use serde_json::{Value, json};

use crate::client::error::PageError;
use crate::ui::form::Form;

/// The choice between all days, some days and none.
const ADMITS: &str = "admits";
/// The checkboxes with the numbers of the days.
pub const DAYS: &str = "days";
const SOME_DAYS: &str = "some";
const ADD_ON: &str = "add-on";

/// Returns the values of a category's form.
pub fn values(days: Option<&[u32]>) -> Vec<(String, String)> {
    let admits = days.map_or("", |days| if days.is_empty() { ADD_ON } else { SOME_DAYS });
    let numbers = days.unwrap_or_default().iter().map(|number| (DAYS.into(), number.to_string()));
    numbers.chain([(ADMITS.into(), admits.into())]).collect()
}

/// Returns the words for a value of the choice, if `field` is that.
pub fn label(field: &str, value: &str) -> Option<&'static str> {
    (field == ADMITS).then_some(match value {
        SOME_DAYS => "Only on some days",
        ADD_ON => "Nobody: it is an add-on",
        _ => "To the whole event",
    })
}

/// Returns the member `days` of a category's form, unless that lacks the choice.
pub fn read(form: &Form) -> Result<Option<Value>, PageError> {
    let ticked = form.fields().iter().filter(|(name, _)| name == DAYS);
    let numbers: Vec<u32> = ticked.filter_map(|(_, number)| number.parse().ok()).collect();
    match form.get(ADMITS) {
        SOME_DAYS if numbers.is_empty() => Err(PageError::field(DAYS, "required", "Tick the days on which it admits")),
        SOME_DAYS => Ok(Some(json!(numbers))),
        choice => Ok(form.fields().iter().any(|(name, _)| name == ADMITS).then(|| of_choice(choice))),
    }
}

/// Returns the member `days` for the number of one day, for an add-on, or else for all days.
pub fn of_choice(choice: &str) -> Value {
    if choice == ADD_ON { json!([]) } else { json!(choice.parse::<u32>().ok().map(|number| [number])) }
}

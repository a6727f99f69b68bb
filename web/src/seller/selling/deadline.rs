//! Deadlines that an organiser chooses by their distance to the start, so that one choice serves all dates.

use holdfast_ledger::show_times::NEVER_BEFORE_MS;

use crate::client::error::PageError;
use crate::ui::form::{Form, FormState};

const MINUTE_MS: u64 = 60_000;
/// The choice of a deadline that has always passed. It is stored as the Unix epoch.
const NEVER: &str = "never";

/// A list in a form.
pub struct Deadline {
    pub field: &'static str,
    pub label: &'static str,
    /// The show's member in the API.
    pub member: &'static str,
    /// Values with their labels. A number is minutes before the start, and the empty value sets no deadline.
    options: &'static [(&'static str, &'static str)],
}

pub const REFUNDS: Deadline = Deadline {
    field: "refundsUntil",
    label: "Buyers may ask for a refund",
    member: "refundsEndAt",
    options: &[
        ("", "At any time"),
        ("0", "Until the start"),
        ("1440", "Until a day before"),
        ("10080", "Until a week before"),
        ("43200", "Until 30 days before"),
        (NEVER, "Never: no refunds"),
    ],
};

pub const TRANSFERS: Deadline = Deadline {
    field: "transfersUntil",
    label: "Buyers may send a ticket to a friend, or resell it",
    member: "transfersEndAt",
    options: &[
        ("", "Until the start, or the end of a festival"),
        ("0", "Until the start"),
        ("120", "Until two hours before"),
        ("1440", "Until a day before"),
        (NEVER, "Never"),
    ],
};

/// Returns the value of the list for a saved deadline.
pub fn choice(deadline_ms: Option<u64>, starts_ms: u64) -> String {
    match deadline_ms {
        None => String::new(),
        Some(ms) if ms < NEVER_BEFORE_MS => NEVER.into(),
        Some(ms) => ((i128::from(starts_ms) - i128::from(ms)) / i128::from(MINUTE_MS)).to_string(),
    }
}

impl Deadline {
    /// Returns the options. A deadline that was set through the API is one more.
    pub fn options<'a>(&self, form_state: &'a FormState) -> Vec<(&'a str, &'static str)> {
        let (mut options, chosen) = (self.options.to_vec(), form_state.value(self.field));
        if options.iter().all(|(value, _)| *value != chosen) {
            options.push((chosen, "As it is set now"));
        }
        options
    }

    /// Returns the words for a value, if `field` is this list.
    pub fn label_of(&self, field: &str, value: &str) -> Option<&'static str> {
        let option = self.options.iter().find(|(own, _)| *own == value);
        (field == self.field).then(|| option.map_or("Another time", |(_, label)| *label))
    }

    /// Returns the chosen deadline of a show that starts at `starts_ms`.
    pub fn read(&self, form: &Form, starts_ms: u64) -> Result<Option<u64>, PageError> {
        match form.get(self.field) {
            "" => Ok(None),
            NEVER => Ok(Some(0)),
            minutes => match minutes.parse::<i32>() {
                Ok(minutes) => Ok(Some(starts_ms.saturating_add_signed(-i64::from(minutes) * MINUTE_MS as i64))),
                Err(_) => Err(PageError::field(self.field, "invalid", "Choose one from the list")),
            },
        }
    }
}

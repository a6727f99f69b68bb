//! Seats that their holders can still renew. A form that was rejected for them asks staff whether to take them anyway.

use std::collections::BTreeSet;

use askama::Template;
use serde_json::Value;

use crate::client::error::PageError;
use crate::ui::form::Form;

/// The field of the form, and of the API.
const OVERRIDE: &str = "overrideRenewals";
const NAMED_MAX: usize = 50;

/// The question. It is empty for any other rejection.
#[derive(Default, Template)]
#[template(path = "box_renewable.html")]
pub struct Renewable {
    tickets: Vec<String>,
    seats: String,
}

/// Names the seats that an error lists. It has each of them for every date.
fn seats(error: &PageError) -> Option<String> {
    let seats: BTreeSet<String> = error.member_as("seats")?;
    let named = Vec::from_iter(seats.iter().take(NAMED_MAX).map(String::as_str)).join("; ");
    Some(if seats.len() > NAMED_MAX { format!("{named}; and {} more", seats.len() - NAMED_MAX) } else { named })
}

impl Renewable {
    pub fn of(error: &PageError) -> Renewable {
        let tickets = error.member_as("ticketIds").filter(|_| error.code() == "seat_renewable");
        Renewable { tickets: tickets.unwrap_or_default(), seats: seats(error).unwrap_or_default() }
    }
}

/// Adds the seats that staff have confirmed in a form to the body of its request.
pub fn confirmed<const MAX: usize>(form: &Form<MAX>, mut body: Value) -> Value {
    let fields = form.fields().iter().filter(|(name, _)| name == OVERRIDE);
    let tickets = Vec::from_iter(fields.flat_map(|(_, ids)| ids.split_whitespace()));
    if !tickets.is_empty() {
        body[OVERRIDE] = tickets.into();
    }
    body
}

/// Returns an error whose message ends with the seats that it lists.
pub fn with_seats(mut error: PageError) -> PageError {
    if let (Some(seats), Some(first)) = (seats(&error), error.field_errors.first_mut()) {
        first.message = format!("{}: {seats}", first.message);
    }
    error
}

//! Seats that their holders can still renew. A form that was rejected for them asks staff whether to take them anyway.

use askama::Template;
use serde_json::Value;

use crate::client::error::PageError;
use crate::ui::form::Form;

/// The field of the form, and of the API.
const OVERRIDE: &str = "overrideRenewals";

/// The question. It is empty for any other rejection.
#[derive(Default, Template)]
#[template(path = "box_renewable.html")]
pub struct Renewable {
    tickets: Vec<String>,
    seats: Vec<String>,
}

impl Renewable {
    pub fn of(error: &PageError) -> Renewable {
        let list = |name| error.member_as(name).filter(|_| error.code() == "seat_renewable").unwrap_or_default();
        Renewable { tickets: list("ticketIds"), seats: list("seats") }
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
    if let (Some(seats), Some(first)) = (error.member_as::<Vec<String>>("seats"), error.field_errors.first_mut()) {
        first.message = format!("{}: {}", first.message, seats.join("; "));
    }
    error
}

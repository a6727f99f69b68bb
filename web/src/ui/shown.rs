//! The tickets and the amount that a form has shown, which its action names to the API as `expected`.
//!
//! The form has them in one hidden field: a currency, and then an amount or each ticket with its own, in minor units.
//! Examples are `EUR 3250` and `EUR TICKET:3250 TICKET:1000`.

use holdfast_ledger::id::TicketId;
use holdfast_ledger::money::Currency;
use serde_json::{Value, json};

use super::form::Form;
use super::money::{self, Amount, AmountExt};
use super::visit::Visit;
use crate::client::error::PageError;

const FIELD: &str = "shown";
/// The code with which the API rejects an action whose stake has changed.
pub const CHANGED: &str = "not_as_expected";
pub const NOTHING_DONE: &str = "Nothing was done, because this has changed since you opened the page.";

/// Returns the field's value for an action on money alone.
pub fn amount(minor: impl std::borrow::Borrow<u64>, currency: impl std::fmt::Display) -> String {
    format!("{currency} {}", minor.borrow())
}

/// Returns the field's value for an action on tickets, each with what is left of its price.
pub fn tickets(lines: impl IntoIterator<Item = (TicketId, u64)>, currency: impl std::fmt::Display) -> String {
    lines.into_iter().fold(currency.to_string(), |field, (ticket, minor)| format!("{field} {ticket}:{minor}"))
}

/// Returns what a field's value expects of the `chosen` tickets, or of all. `None` if it is malformed.
fn expected(field: &str, chosen: Option<&Vec<Value>>) -> Option<Value> {
    let mut parts = field.split(' ');
    let currency: Currency = parts.next()?.parse().ok()?;
    let (mut tickets, mut sum_minor) = (Some(Vec::new()), 0_u64);
    for part in parts {
        let minor = match (part.split_once(':'), &mut tickets) {
            (Some((ticket, _)), _) if chosen.is_some_and(|chosen| chosen.iter().all(|it| it != ticket)) => continue,
            (Some((ticket, minor)), Some(tickets)) => {
                tickets.push(ticket);
                minor
            }
            (_, tickets) => {
                *tickets = None;
                part
            }
        };
        sum_minor = sum_minor.checked_add(minor.parse().ok()?)?;
    }
    Some(json!({ "amount": money::digits(sum_minor, currency.code()), "ticketIds": tickets }))
}

/// Adds what a form has shown to the body of its action. If the body has `ticketIds`, only those count.
pub fn expecting(visit: &Visit, form: &Form, body: Value) -> Value {
    let expected = expected(form.get(FIELD), body["ticketIds"].as_array());
    with(visit, expected, body)
}

/// Adds `expected` to the body of an action, if the cluster compares it.
pub fn with(visit: &Visit, expected: Option<Value>, mut body: Value) -> Value {
    if let Some(expected) = expected.filter(|_| visit.is_raised) {
        body["expected"] = expected;
    }
    body
}

/// Compares what a form has shown with what its page would show `now`, if the cluster does not. A change between this
/// and the action passes, and a repeated form is rejected, because the first has changed the stake.
pub async fn check_until_raised(
    visit: &Visit,
    form: &Form,
    body: &Value,
    now: impl Future<Output = Result<String, PageError>>,
) -> Result<(), PageError> {
    let chosen = body["ticketIds"].as_array();
    let Some(shown) = expected(form.get(FIELD), chosen).filter(|_| !visit.is_raised) else { return Ok(()) };
    if expected(&now.await?, chosen) == Some(shown) {
        return Ok(());
    }
    let message = format!("{NOTHING_DONE} If you have sent the form twice, it was carried out once.");
    Err(PageError::conflict("not_as_shown", &message))
}

/// Returns the sentences for staff about an action that was rejected as [`CHANGED`].
pub fn difference(error: &PageError) -> String {
    let amount = error.member_as::<Amount>("amount").zip(error.member("currency"));
    let tickets = error.member_as::<u64>("ticketCount").map(|count| match count {
        1 => "1 ticket".to_string(),
        _ => format!("{} tickets", money::Count(count)),
    });
    let now = Vec::from_iter(tickets.into_iter().chain(amount.map(|(amount, currency)| amount.shown(&currency))));
    format!("{NOTHING_DONE} It now concerns {}.", now.join(" and "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_expects_the_chosen_tickets_and_their_sum() {
        let read = |field, chosen: Option<Value>| expected(field, chosen.as_ref().and_then(Value::as_array));
        assert_eq!(read("EUR 3250", None), Some(json!({ "amount": "32.50", "ticketIds": null })));
        assert_eq!(read("EUR a:3250 b:1000", None), Some(json!({ "amount": "42.50", "ticketIds": ["a", "b"] })));
        assert_eq!(
            read("EUR a:3250 b:1025", Some(json!(["b"]))),
            Some(json!({ "amount": "10.25", "ticketIds": ["b"] }))
        );
        assert_eq!((read("", None), read("EUR ten", None)), (None, None));
    }
}

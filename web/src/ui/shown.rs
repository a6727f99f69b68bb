//! The tickets and the amount that a form has shown, which its action names to the API as `expected`.

use holdfast_ledger::id::TicketId;
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::form::Form;
use super::money::{self, Amount, AmountExt};
use super::visit::Visit;
use crate::client::error::PageError;

const FIELD: &str = "shown";
/// The code with which the API rejects an action whose stake has changed.
pub const CHANGED: &str = "not_as_expected";
pub const NOTHING_DONE: &str = "Nothing was done, because this has changed since you opened the page.";

/// The hidden field of a form, in JSON. Amounts are in minor units.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Shown {
    Amount(Currency, u64),
    Tickets(Currency, Vec<(TicketId, u64)>),
}

/// Returns the field's value for an action on money alone.
pub fn amount(minor: u64, currency: Currency) -> String {
    json!(Shown::Amount(currency, minor)).to_string()
}

/// Returns the field's value for an action on tickets, each with what is left of its price.
pub fn tickets(lines: impl IntoIterator<Item = (TicketId, u64)>, currency: Currency) -> String {
    json!(Shown::Tickets(currency, lines.into_iter().collect())).to_string()
}

/// Returns what a field's value expects of the `chosen` tickets, or of all. `None` if it is malformed.
fn expected(field: &str, chosen: Option<&Vec<Value>>) -> Option<Value> {
    let (currency, minor, ids) = match serde_json::from_str(field).ok()? {
        Shown::Amount(currency, minor) => (currency, minor, None),
        Shown::Tickets(currency, mut lines) => {
            lines.retain(|(id, _)| chosen.is_none_or(|chosen| chosen.contains(&json!(id))));
            let sum = lines.iter().try_fold(0_u64, |sum, (_, minor)| sum.checked_add(*minor))?;
            (currency, sum, Some(Vec::from_iter(lines.into_iter().map(|(id, _)| id))))
        }
    };
    Some(json!({ "amount": money::digits(minor, currency.code()), "ticketIds": ids }))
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
    use holdfast_ledger::id::Id;

    use super::*;

    #[test]
    fn a_field_expects_the_chosen_tickets_and_their_sum() {
        let [a, b] = [1, 2].map(|index| TicketId(Id::mint(0, index, 0)));
        let both = tickets([(a, 3250), (b, 1025)], Currency::USD);
        assert_eq!(expected(&amount(3250, Currency::USD), None), Some(json!({ "amount": "32.50", "ticketIds": null })));
        assert_eq!(expected(&both, None), Some(json!({ "amount": "42.75", "ticketIds": [a, b] })));
        assert_eq!(expected(&both, Some(&vec![json!(b)])), Some(json!({ "amount": "10.25", "ticketIds": [b] })));
        assert_eq!(expected("", None), None);
    }
}

//! The fields for a show's bank transfers, and the hints for an organiser whose buyers could not pay.

use holdfast_ledger::entities::BankTerms;
use holdfast_model::bank_transfers::{BankObstacleName, OwnBankAccountView};
use serde_json::{Value, json};

use crate::client::error::PageError;
use crate::seller::organiser::bank_account;
use crate::ui::form::{Form, FormState};
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// The checkbox, and the member of the API's body. The other fields have the names under which the API rejects them.
pub const OFFERED: &str = "bankTransfer";
const DAYS: &str = "bankTransfer.daysToPay";
const PERCENT: &str = "bankTransfer.percentMax";
pub const FIELDS: [&str; 3] = [OFFERED, DAYS, PERCENT];

/// Returns the fields for the terms that the API has.
pub fn values(saved: &Value) -> [(&'static str, String); 3] {
    let number = |member: &str| saved[member].as_u64().map(|number| number.to_string()).unwrap_or_default();
    let offered = if saved.is_object() { "yes" } else { "" };
    [(OFFERED, offered.into()), (DAYS, number("daysToPay")), (PERCENT, number("percentMax"))]
}

/// Returns the terms for the API; `None` if the form does not have their fields.
pub fn read(form: &Form) -> Result<Option<Value>, PageError> {
    if form.get(OFFERED).is_empty() {
        return Ok(form.fields().iter().any(|(name, _)| name == DAYS).then_some(Value::Null));
    }
    let number = |field| form.get(field).trim_end_matches(['%', ' ']).parse::<u32>();
    let number = |field| number(field).map_err(|_| PageError::field(field, "invalid", "Enter a whole number"));
    Ok(Some(json!({ "daysToPay": number(DAYS)?, "percentMax": number(PERCENT)? })))
}

/// Proposes terms in a form that has none, and returns the organiser's account. In a shop without cards, a full share
/// would stop the sale, and a new event could sell nothing without the offer.
pub async fn prefill(visit: &Visit, form_state: &mut FormState, is_new: bool) -> OwnBankAccountView {
    let account = bank_account::of_workplace(visit).await;
    if is_new && !visit.takes_cards() && account.permitted && form_state.is(DAYS, "") {
        form_state.prefill(OFFERED, "yes");
    }
    propose_terms(visit, form_state);
    account
}

/// Fills in the usual terms where a form has none.
pub fn propose_terms(visit: &Visit, form_state: &mut FormState) {
    let usual = BankTerms::default();
    form_state.prefill(DAYS, &usual.days_to_pay.to_string());
    form_state.prefill(PERCENT, &if visit.takes_cards() { usual.percent_max } else { 100 }.to_string());
}

/// Returns why buyers cannot pay by bank transfer, if that is not the organiser's choice or leaves them no way to pay.
/// The path of the remedy follows.
pub fn warning(visit: &Visit, show: &Show) -> Option<(String, String)> {
    if !show.has_price() || show.is_cancelled() {
        return None;
    }
    let here = format!("/sell{}", show.path());
    let (cause, remedy) = match show.transfer_obstacle()? {
        BankObstacleName::NotOffered if show.bank_transfer.is_some() => {
            ("the bank account or the operator’s permission is missing", visit.named("/sell/bank-account"))
        }
        _ if visit.takes_cards() => return None,
        BankObstacleName::TooLate if show.closed.is_some() && !show.is_draft() => return None,
        BankObstacleName::TooLate => {
            ("it starts within five days, so only the box office can sell", format!("{here}/box-office"))
        }
        BankObstacleName::WaitingRoom => ("it has a waiting room", format!("{here}/room")),
        _ => ("it does not offer bank transfers", format!("{here}/edit#bank-terms")),
    };
    let effect = if visit.takes_cards() {
        "Buyers cannot pay by bank transfer"
    } else {
        "This shop takes no cards, and buyers cannot pay for this event"
    };
    Some((format!("{effect}: {cause}."), remedy))
}

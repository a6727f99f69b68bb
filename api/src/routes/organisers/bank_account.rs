//! The account to which an organiser's buyers transfer.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{BankAccountEdit, Command, Edit};
use holdfast_ledger::entities::{BankAccess, Permission};
use holdfast_ledger::id::UserId;
use holdfast_ledger::storage::codec;
use holdfast_ledger::version::is_raised;
use holdfast_model::bank_transfers::{BankAccountView, OwnBankAccountView};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use iban::{Iban, IbanLike, ParseIbanError};

use crate::app::{App, Done, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{acting, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, filled, request};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::IdempotencyParam;

request! {
    /// A bank account. An omitted field keeps its value, and a new account needs `holder` and `iban`.
    #[schema(as = BankAccountChange, example = json!({"holder": "Old Vic Theatre Trust", "iban": "GB29 NWBK 6016 1331 9268 19"}))]
    pub struct AccountBody<'a> {
        /// The name that the bank has for the account, in up to 70 characters.
        holder: Change<String>,
        /// With or without spaces. It must have the form that its country prescribes, and be no QR-IBAN.
        iban: Change<String>,
        /// A line for buyers, such as the bank's name and BIC, in up to 200 characters.
        note: Change<String>,
    }
    READ_ONLY = ["permitted"];
}

/// Returns an IBAN as people copy it, without its label and its separators.
fn bare_iban(typed: &str) -> String {
    let iban = typed.replace(|it: char| !it.is_alphanumeric(), "").to_uppercase();
    iban.trim_prefix("IBAN").to_string()
}

/// Returns why no transfer can reach an IBAN whose check digits are right. They do not notice a zero that is added or
/// dropped just behind them. The ledger checks only the digits, because it replays the accounts that it has accepted.
fn country_fault(iban: &str) -> Option<&'static str> {
    match iban.parse::<Iban>() {
        Ok(iban) if is_qr_iban(&iban) => Some(
            "This is a QR-IBAN, which does not take the references of this shop; enter the account's ordinary IBAN",
        ),
        Err(ParseIbanError::InvalidBban(_)) => {
            Some("This IBAN does not have the length or form of its country; look for a missing or extra zero")
        }
        // Banks in countries such as Morocco issue IBANs that are not in the registry.
        Err(ParseIbanError::UnknownCountry(iban)) if rust_iso3166::from_alpha2(iban.country_code()).is_none() => {
            Some("This is no IBAN, because it does not begin with the code of a country")
        }
        _ => None,
    }
}

/// Returns whether an account takes only the QR references of Swiss QR-bills, and no creditor reference.
fn is_qr_iban(iban: &Iban) -> bool {
    matches!(iban.country_code(), "CH" | "LI") && ["30", "31"].iter().any(|bank| iban.bban().starts_with(bank))
}

impl AccountBody<'_> {
    /// Returns the fields that were sent. The ledger checks them too.
    fn edit(&self) -> Result<BankAccountEdit, ApiError> {
        let mut errors = FieldErrors::default();
        let mut read = |raw: Raw<'_>, field, clean: fn(&str) -> String| {
            raw.map(|_| {
                clean(&errors.optional(filled(raw), fields::text, field, "Must be a string").unwrap_or_default())
            })
        };
        let edit = BankAccountEdit {
            holder: read(self.holder, "holder", tidy),
            iban: read(self.iban, "iban", bare_iban),
            note: read(self.note, "note", tidy),
        };
        if let Some(fault) = edit.iban.as_deref().and_then(country_fault) {
            errors.add("iban", "invalid", fault);
        }
        errors.settle(Some(edit))
    }
}

fn respond(seen: Reading<BankAccess>) -> Response {
    let mut view = OwnBankAccountView { permitted: seen.value.is_permitted, ..OwnBankAccountView::default() };
    if let Some(BankAccountView { holder, iban, note }) = seen.value.account.map(Into::into) {
        (view.holder, view.iban, view.note) = (Some(holder), Some(iban), note);
    }
    json(StatusCode::OK, &view, seen.index)
}

/// `GET /api/organisers/me/bank-account`: returns the account for bank transfers of the organiser for whom the caller
/// works, and whether they may use it.
#[utoipa::path(
    get, path = "/api/organisers/me/bank-account", tag = "organisers", security(("session" = [])),
    responses((status = 200, description = "The account", body = OwnBankAccountView))
)]
pub async fn bank_account(State(app): State<App>, caller: Caller) -> Result<Response, ApiError> {
    let organiser = acting::workplace(&app, &caller, Permission::View, Consistency::Linearizable).await?;
    Ok(respond(app.read(Consistency::Stale, |state| state.bank_access(organiser)).await?))
}

/// `PUT /api/organisers/me/bank-account`: sets or corrects that account, and emails its owner. Orders that wait for a
/// transfer show the new one. Only for the owner's session, and with an operator's permission.
#[utoipa::path(
    put, path = "/api/organisers/me/bank-account", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam), request_body = AccountBody,
    responses((status = 200, description = "The account", body = OwnBankAccountView))
)]
pub async fn set_bank_account(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let sent = body.parse_known::<AccountBody>()?;
    let organiser = acting::workplace(&app, &caller, Permission::Staff, Consistency::Linearizable).await?;
    let read = |state: &Ledger| Ok((state.bank_access(organiser)?.account, is_raised(state.meta().version)));
    let (saved, ledger_merges) = app.read(Consistency::Stale, read).await?.value;
    let edit = sent.edit()?;
    // The key covers the whole account, so that a retry matches across a raise of the cluster's version.
    let whole = edit.whole(saved);
    let request = codec::encode(&whole);
    let command = if ledger_merges { Edit::BankAccount(edit).into_command() } else { whole };
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    respond_to_change(&app, organiser, &done).await
}

/// `DELETE /api/organisers/me/bank-account`: removes that account, so that nobody is asked to pay to it. Only for the
/// owner's session.
#[utoipa::path(
    delete, path = "/api/organisers/me/bank-account", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam),
    responses((status = 200, description = "The permission, without an account", body = OwnBankAccountView))
)]
pub async fn remove_bank_account(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let organiser = acting::workplace(&app, &caller, Permission::Staff, Consistency::Linearizable).await?;
    let command = Command::SetBankAccount { account: None, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_change(&app, organiser, &done).await
}

async fn respond_to_change(app: &App, organiser: UserId, done: &Done) -> Result<Response, ApiError> {
    Ok(marked(respond(app.read_own(done.index, |state| state.bank_access(organiser)).await?), done.replayed))
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::check_digits::{check_digits, is_iban};

    use super::*;

    #[test]
    fn an_iban_with_right_digits_must_follow_the_rules_of_its_country() {
        for (country, account, fault) in [
            ("PT", "000201231234567890154", None),
            ("PT", "00201231234567890154", Some("length")),
            ("CH", "000762011623852957", Some("length")),
            ("CH", "29999123000889012", None),
            ("CH", "30000123000889012", Some("QR-IBAN")),
            ("LI", "31999123000889012", Some("QR-IBAN")),
            ("CH", "32000123000889012", None),
            ("DE", "300400440532013000", None),
            ("MA", "011519000001205000534921", None),
            ("RF", "539007547034", Some("no IBAN")),
        ] {
            let iban = format!("{country}{}{account}", check_digits(country, account).unwrap());
            assert!(is_iban(&iban), "{iban}");
            let found = country_fault(&iban);
            assert_eq!(found.is_some(), fault.is_some(), "{iban}");
            assert!(found.unwrap_or_default().contains(fault.unwrap_or_default()), "{iban}: {found:?}");
        }
    }
}

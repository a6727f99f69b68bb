//! Parses and checks the email addresses and passwords in requests, and issues the sessions that they open.

use axum::response::Response;
use holdfast_intake as intake;
use holdfast_ledger::entities::{Personal, SignedIn, User};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::EMAIL_BYTES_MAX;
use holdfast_ledger::outcome::{Field, Refusal, Reply};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::header;

use super::guesses::AttemptOwner;
use crate::app::{App, Done, Ledger, RefusedCommand};
use crate::extract::session::{self, Caller};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{self, FieldErrors, Raw};

/// The bounds of a password, in characters after trimming.
const PASSWORD_CHARACTERS_MIN: usize = 4;
const PASSWORD_CHARACTERS_MAX: usize = 128;

pub(super) const BAD_EMAIL: &str = "Email must be valid";
/// The original application's message. Passwords of up to [`PASSWORD_CHARACTERS_MAX`] characters are accepted
/// nevertheless.
const BAD_PASSWORD: &str = "Password must be between 4 and 20 characters";
const NO_PASSWORD: &str = "You must supply a password";

/// Returns the session in a command's reply.
pub(super) fn session_of(done: &Done) -> SignedIn {
    let Reply::SignedIn { user, session, epoch } = done.reply else {
        unreachable!("a command that opens or continues a session replies with it")
    };
    SignedIn { user, session, epoch }
}

/// Adds the session's cookie to `response`.
pub(super) fn with_session(app: &App, mut response: Response, signed_in: SignedIn) -> Response {
    response.headers_mut().insert(header::SET_COOKIE, session::cookie(app, signed_in));
    response
}

/// Returns 400 unless `password` is the caller's own. So nobody can change the account from a browser that is left
/// open.
pub(super) async fn check_password(app: &App, caller: &Caller, password: String) -> Result<(), ApiError> {
    match is_password(app, caller, password).await? {
        true => Ok(()),
        false => Err(wrong_password()),
    }
}

pub(super) fn wrong_password() -> ApiError {
    ApiError::bad_field("password", "wrong_password", "This is not your password")
}

/// Returns whether `password` is the caller's own. A wrong one counts as a guess.
pub(super) async fn is_password(app: &App, caller: &Caller, password: String) -> Result<bool, ApiError> {
    let user = caller.signed_in.user;
    let personal = app.read(Consistency::Linearizable, |state| query::personal(state, user)).await?.value;
    AttemptOwner::Session(user).try_password(app, password, personal.map(|personal| personal.password_hash)).await
}

/// Reads the caller's current password, which the body must have.
pub(super) fn present_password(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<String> {
    errors.require(password(raw).filter(|password| !password.is_empty()), "password", NO_PASSWORD)
}

/// Reads a new password, in the form in which it is stored.
pub(super) fn new_password(raw: Raw<'_>, field: &'static str, errors: &mut FieldErrors) -> Option<String> {
    let in_bounds =
        |password: &String| (PASSWORD_CHARACTERS_MIN..=PASSWORD_CHARACTERS_MAX).contains(&password.chars().count());
    let chosen = password(raw).map(|password| intake::password::stored(&password));
    errors.require(chosen.filter(in_bounds), field, BAD_PASSWORD)
}

/// Reads a password and trims it, like the original application.
fn password(raw: Raw<'_>) -> Option<String> {
    Some(fields::text(raw)?.trim().to_string())
}

/// Reads an address for an account, which every mail server must accept. If the address is rejected, the error has
/// the reason.
pub fn new_email(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<String> {
    let read = intake::email::read(&fields::text(raw).unwrap_or_default());
    let reason = match read {
        Ok(email) => return Some(email),
        Err(unread) if unread.code == "invalid" => BAD_EMAIL.to_string(),
        Err(unread) => format!("{BAD_EMAIL}. {unread}"),
    };
    errors.add("email", "invalid", reason);
    None
}

/// Returns the normalised forms under which the account of an address may be stored. Older accounts can have one that
/// is now rejected.
pub(super) fn known_email(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<Vec<String>> {
    let forms = intake::email::stored(&fields::text(raw).unwrap_or_default());
    let has_domain = |form: &String| form.len() <= EMAIL_BYTES_MAX && form.split('@').all(|part| !part.is_empty());
    errors.require(Some(forms).filter(|forms| forms.first().is_some_and(has_domain)), "email", BAD_EMAIL)
}

/// Returns the account with one of these forms of an address.
pub fn account_at(state: &Ledger, forms: &[String]) -> Result<Option<(UserId, User, Personal)>, StoreError> {
    for form in forms {
        if let Some(found) = query::user_by_email(state, form)? {
            return Ok(Some(found));
        }
    }
    Ok(None)
}

/// Returns 400 if an older account has the address in another form than the one that is stored now.
pub async fn check_older_forms(app: &App, email: &str) -> Result<(), ApiError> {
    let forms = intake::email::stored(email);
    if forms.len() == 1 {
        return Ok(());
    }
    let taken = app.read(Consistency::Linearizable, |state| account_at(state, &forms)).await?.value;
    match taken {
        Some(_) => Err(refused(&Refusal::EmailInUse, 0)),
        None => Ok(()),
    }
}

/// Returns the error for a rejected change of an address, with the field that is wrong.
pub fn email_refused(refused: RefusedCommand) -> ApiError {
    match refused.refusal {
        Refusal::Invalid { field: Field::Email } => ApiError::bad_field("email", "invalid", BAD_EMAIL),
        Refusal::EmailInUse => ApiError::bad_field("email", "email_in_use", "Email in use"),
        _ => refused.into(),
    }
}

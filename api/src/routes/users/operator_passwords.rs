//! Keeps short passwords and the roles of operators apart. Sign-up accepts 4 characters, as the original application does.

use holdfast_ledger::id::UserId;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;

use crate::app::App;
use crate::app::password::{OPERATOR_CHARACTERS_MIN, is_marked_short, is_short_for_operator};
use crate::wire::error::ApiError;

fn too_short(field: &'static str, remedy: &str) -> ApiError {
    let message = format!("An operator needs a password of at least {OPERATOR_CHARACTERS_MIN} characters{remedy}");
    ApiError::bad_field(field, "password_too_short", message)
}

/// Returns 400 if a user's new password, which is in `field`, is too short for their roles.
pub(super) async fn check_new(app: &App, user: UserId, password: &str, field: &'static str) -> Result<(), ApiError> {
    if !is_short_for_operator(password) {
        return Ok(());
    }
    let user = app.read(Consistency::Linearizable, |state| query::user(state, user)).await?.value;
    match user.is_some_and(|user| user.roles.operator_read || user.roles.operator_admin) {
        true => Err(too_short(field, "")),
        false => Ok(()),
    }
}

/// Returns 400 for `field` if a user's password is too short for an operator's role.
pub async fn check_stored(app: &App, user: UserId, field: &'static str) -> Result<(), ApiError> {
    let personal = app.read(Consistency::Linearizable, |state| query::personal(state, user)).await?.value;
    match personal.is_some_and(|personal| is_marked_short(&personal.password_hash)) {
        true => Err(too_short(field, ". Change the account's password at /account first")),
        false => Ok(()),
    }
}

//! New passwords: the pages' rule for them, and their error messages.

use holdfast_language::t;

use super::form::Form;
use crate::client::api::{ApiCall, ApiResponse};
use crate::client::error::PageError;

/// The shortest new password that the pages accept. The API accepts 4 characters, for the original application's
/// clients.
const PASSWORD_CHARACTERS_MIN: usize = 8;
const PASSWORD_RULE: &str = "account-use-to-characters";

pub fn is_too_short(password: &str) -> bool {
    password.trim().chars().count() < PASSWORD_CHARACTERS_MIN
}

/// Sends `request` unless the new password in the form's field `name` is too short.
pub async fn with_new_password(form: &Form, name: &str, request: ApiCall<'_>) -> Result<ApiResponse, PageError> {
    if is_too_short(form.raw(name)) {
        return Err(PageError::field(name, "too_short", t!(PASSWORD_RULE)));
    }
    request.send().await
}

/// Replaces the original application's error messages. Its limit for passwords was lower.
pub fn with_page_messages(mut error: PageError) -> PageError {
    for field_error in &mut error.field_errors {
        if field_error.code == "email_in_use" {
            field_error.message = t!("account-there-account-address-already").into();
        }
        if field_error.code == "email_not_proven" {
            field_error.message = t!("account-open-link-in-email").into();
        }
        if field_error.message.starts_with("Password must be between") {
            field_error.message = t!(PASSWORD_RULE).into();
        }
    }
    error
}

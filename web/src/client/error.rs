//! An error, for the page that has to report it.

use axum::response::{IntoResponse, Response};
use holdfast_api::ApiError;
use holdfast_language::t;
use holdfast_language::{Locale, find};
use http::StatusCode;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

const OUT_OF_DATE: &str = "form_out_of_date";
/// Rejections for what an account lacks. The page of the form explains them.
const NEEDS_MORE_OF_ACCOUNT: [&str; 5] = [
    "account_required",
    "bank_transfers_not_permitted",
    "verified_account_required",
    "organiser_not_approved",
    "email_not_proven",
];

/// One error, and the field that it is about.
#[derive(Debug, Clone, Deserialize)]
pub struct FieldError {
    pub message: String,
    #[serde(default)]
    pub field: String,
    #[serde(default)]
    pub code: String,
}

impl FieldError {
    /// Returns the position and the member of a field such as `list[3].member`. The member may be empty.
    pub fn in_list(&self, list: &str) -> Option<(usize, &str)> {
        let (at, member) = self.field.strip_prefix(list)?.strip_prefix('[')?.split_once(']')?;
        Some((at.parse().ok()?, member.trim_start_matches('.')))
    }
}

/// An error of the API, or of a page.
#[derive(Debug, Clone)]
pub struct PageError {
    pub status: StatusCode,
    pub field_errors: Vec<FieldError>,
    pub retry_after_s: Option<u64>,
    pub request_id: String,
    members: Map<String, Value>,
}

/// Returns `None` if a route still waits for the ledger to index its older data.
pub fn if_indexed<T>(result: Result<T, PageError>) -> Result<Option<T>, PageError> {
    match result {
        Err(error) if error.code() == "not_indexed" => Ok(None),
        result => result.map(Some),
    }
}

impl PageError {
    /// Parses the error in the body of a failed response.
    pub fn read(status: StatusCode, retry_after_s: Option<u64>, body: &[u8]) -> PageError {
        let members: Map<String, Value> = serde_json::from_slice(body).unwrap_or_default();
        let errors = members.get("errors").cloned().unwrap_or_default();
        let mut field_errors: Vec<FieldError> = serde_json::from_value(errors).unwrap_or_default();
        for error in &mut field_errors {
            error.message = translated(&error.code, &error.field, &error.message).into();
            if error.message == "Invalid value" && !error.field.is_empty() {
                error.message = format!("Invalid value for “{}”", words_of(&error.field));
            }
        }
        let request_id = members.get("requestId").and_then(Value::as_str).unwrap_or_default().to_string();
        let error = PageError { status, field_errors, retry_after_s, request_id, members };
        // The API has two statuses for this code, and pages treat them alike.
        if error.code() == "not_owner" { PageError { status: StatusCode::UNAUTHORIZED, ..error } } else { error }
    }

    fn new(status: StatusCode, code: &str, message: &str) -> PageError {
        let error = FieldError { message: message.into(), field: String::new(), code: code.into() };
        let (request_id, members) = Default::default();
        PageError { status, field_errors: vec![error], retry_after_s: None, request_id, members }
    }

    /// Returns a 404: there is no such page.
    pub fn no_page() -> PageError {
        PageError::new(StatusCode::NOT_FOUND, "no_page", "There is no such page")
    }

    /// Returns a 500: a bug in this service.
    pub fn ours() -> PageError {
        PageError::new(StatusCode::INTERNAL_SERVER_ERROR, "internal", "Something of ours broke")
    }

    /// Returns a 503: this node's state may be outdated, so nothing was done.
    pub fn not_caught_up() -> PageError {
        PageError::new(StatusCode::SERVICE_UNAVAILABLE, "not_caught_up", "This node is behind the others")
    }

    /// Returns a 401: nobody is signed in.
    pub fn not_signed_in() -> PageError {
        PageError::new(StatusCode::UNAUTHORIZED, "not_signed_in", "Sign in first")
    }

    /// Returns a 401: the page belongs to another user.
    pub fn not_owner() -> PageError {
        PageError::new(StatusCode::UNAUTHORIZED, "not_owner", "Not authorized")
    }

    /// Returns a 403: the visitor's role does not allow it.
    pub fn forbidden() -> PageError {
        PageError::new(StatusCode::FORBIDDEN, "forbidden", "Your role does not allow this")
    }

    /// Returns a 403: only approved accounts sell.
    pub fn seller_not_approved() -> PageError {
        PageError::new(StatusCode::FORBIDDEN, "seller_not_approved", "Only approved accounts sell in this shop")
    }

    /// Returns the error of a form whose token is out of date.
    pub fn out_of_date() -> PageError {
        let message = t!("failure-page-open-too-long");
        PageError::new(StatusCode::FORBIDDEN, OUT_OF_DATE, message)
    }

    /// Returns the same error for a browser that sent no cookie. It has lost its cookies, for example by a restart, or
    /// it blocks them.
    pub fn without_cookies() -> PageError {
        let message = t!("failure-browser-sent-no-cookie");
        PageError::new(StatusCode::FORBIDDEN, OUT_OF_DATE, message)
    }

    /// Returns the first of several errors, with the field errors of all. There must be one.
    pub fn together(errors: Vec<PageError>) -> PageError {
        let field_errors = errors.iter().flat_map(|error| error.field_errors.clone()).collect();
        let first = errors.into_iter().next().expect("there is an error");
        PageError { field_errors, ..first }
    }

    /// Returns a 400 about a field of the page's own form.
    pub fn field(field: &str, code: &str, message: &str) -> PageError {
        let mut error = PageError::bad(code, message);
        error.field_errors[0].field = field.into();
        error
    }

    /// Returns a 400 about a field that cannot be read. The reader's `message` is English.
    pub fn unread(field: &str, code: &str, message: &str) -> PageError {
        PageError::field(field, code, translated(code, field, message))
    }

    /// Returns a 400 without a field.
    pub fn bad(code: &str, message: &str) -> PageError {
        PageError::new(StatusCode::BAD_REQUEST, code, message)
    }

    /// Returns a 409: what the page has shown has changed.
    pub fn conflict(code: &str, message: &str) -> PageError {
        PageError::new(StatusCode::CONFLICT, code, message)
    }

    /// Returns the first error's code.
    pub fn code(&self) -> &str {
        self.field_errors.first().map_or("", |error| &error.code)
    }

    pub fn message(&self) -> &str {
        self.field_errors.first().map_or("", |error| &error.message)
    }

    /// Returns an extension member of the body, as text.
    pub fn member(&self, name: &str) -> Option<String> {
        match self.members.get(name)? {
            Value::String(text) => Some(text.clone()),
            Value::Null => None,
            other => Some(other.to_string()),
        }
    }

    /// Adds an extension member.
    pub fn with_member(mut self, name: &str, value: String) -> PageError {
        self.members.insert(name.into(), value.into());
        self
    }

    /// Returns an extension member of the body, if it is a `T`.
    pub fn member_as<T: DeserializeOwned>(&self, name: &str) -> Option<T> {
        T::deserialize(self.members.get(name)?).ok()
    }

    /// Returns whether the visitor can fix the error on the page that they came from. Errors of their account or of
    /// this service are not of this kind.
    pub fn is_correctable(&self) -> bool {
        let elsewhere = matches!(self.status.as_u16(), 401 | 403 | 404 | 408 | 413 | 429);
        let is_explained = self.is_out_of_date() || NEEDS_MORE_OF_ACCOUNT.contains(&self.code());
        is_explained || self.status.is_client_error() && !elsewhere && self.code() != "malformed_id"
    }

    /// Returns whether the form was rejected only because it is out of date. The form on the new page is accepted.
    pub fn is_out_of_date(&self) -> bool {
        self.code() == OUT_OF_DATE
    }

    /// Returns whether signing in may help.
    pub fn wants_sign_in(&self) -> bool {
        self.status == StatusCode::UNAUTHORIZED && self.code() != "not_owner"
    }

    /// Returns whether the cluster is unavailable.
    pub fn is_unavailable(&self) -> bool {
        self.status == StatusCode::SERVICE_UNAVAILABLE
    }

    /// Returns whether the error is transient, so that a retry may succeed.
    pub fn is_transient(&self) -> bool {
        self.is_unavailable() || self.status == StatusCode::TOO_MANY_REQUESTS
    }
}

impl From<&ApiError> for PageError {
    fn from(fault: &ApiError) -> PageError {
        let message = translated(fault.first().code, "", &fault.first().message);
        PageError {
            retry_after_s: fault.retry_after_s(),
            ..PageError::new(fault.status(), fault.first().code, message)
        }
    }
}

impl IntoResponse for PageError {
    /// Returns an empty response with the error. The middleware that knows the visitor turns it into a page.
    fn into_response(self) -> Response {
        let mut response = self.status.into_response();
        response.extensions_mut().insert(self);
        response
    }
}

/// Returns a field of the API in words: `days to pay` for `bankTransfer.daysToPay`.
fn words_of(field: &str) -> String {
    let name = field.rsplit('.').next().unwrap_or(field);
    let letters = name.chars().take_while(|letter| *letter != '[');
    letters.flat_map(|it| it.is_uppercase().then_some(' ').into_iter().chain(it.to_lowercase())).collect()
}

/// Returns an English message of the API in the page's language, by its code and its field. An English page keeps it,
/// because it can be more exact.
pub fn translated<'a>(code: &str, field: &str, message: &'a str) -> &'a str {
    if Locale::current().is_english() {
        return message;
    }
    let ids = [format!("error-{code}-{field}"), format!("error-{code}"), format!("refusal-{code}")];
    ids.iter().find_map(|id| find(id)).unwrap_or(t!("failure-not-possible-at-moment"))
}

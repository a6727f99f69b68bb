//! The page behind the link in an email about a price. A mail provider posts to it without cookies (RFC 8058), so the
//! link's token is its only credential, and the response is no redirect.

use askama::Template;
use axum::response::Response;
use http::Uri;
use serde_json::json;

use crate::client::api::{encoded, parameter};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::visit::Visit;

#[derive(Template)]
#[template(path = "unsubscribe.html")]
struct UnsubscribePage {
    chrome: Chrome,
    /// The URL to which the form posts. `None` after an attempt.
    action: Option<String>,
    alert: String,
}

/// `GET /unsubscribe?token=`: asks for one click, because email scanners follow every link.
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let action = Some(format!("/unsubscribe?token={}", encoded(&parameter(&uri, "token"))));
    ok(&UnsubscribePage { chrome: Chrome::new(&visit, ""), action, alert: String::new() })
}

/// `POST /unsubscribe?token=`: ends the watch, whatever the body is.
pub async fn confirm(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let result = |alert: &str| UnsubscribePage { chrome: Chrome::new(&visit, ""), action: None, alert: alert.into() };
    match visit.api.post("/api/watches/unsubscribe", json!({ "token": parameter(&uri, "token") })).send().await {
        Ok(_) => ok(&result("")),
        Err(error) if error.is_correctable() => page(error.status, &result(error.message())),
        Err(error) => Err(error),
    }
}

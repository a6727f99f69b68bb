//! The buyer's name, for shows that ask for it.

use axum::extract::Path;
use axum::response::Response;
use holdfast_language::t;
use serde_json::json;

use super::orders;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::refusal_message::refusal_message;
use crate::ui::visit::Visit;

pub const FIELD: &str = "name";

/// Returns the name in a form, if the form asks for one.
pub fn typed(form: &Form) -> Result<Option<&str>, PageError> {
    match form.get(FIELD) {
        _ if form.fields().iter().all(|(field, _)| field != FIELD) => Ok(None),
        "" => Err(PageError::field(FIELD, "required", t!("order-enter-your-name"))),
        name => Ok(Some(name)),
    }
}

/// `POST /orders/{id}/name`: for an order that was completed without the checkout, or to correct the name.
pub async fn change(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let mut page = orders::found(&visit, &id, "").await?;
    let edits = form.edits(&page.saved_name());
    let path = format!("/api/orders/{}/name", encoded(&id));
    let done = match typed(&edits.form) {
        Ok(Some(name)) => edits.send(visit.api.put(path, json!({ "name": name })).uncounted()).await.map(drop),
        other => other.map(drop),
    };
    match done {
        Err(error) if error.is_correctable() => {
            page.reject(form.refused(&error), refusal_message(&error));
            orders::shown(error.status, &page)
        }
        done => orders::settled(&visit, &id, done.map(|()| "name")).await,
    }
}

//! The buyer's name, for shows that ask for it.

use axum::extract::Path;
use axum::response::Response;
use holdfast_language::t;
use serde_json::json;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::form::Form;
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

/// Stores the name in a form, if the form asks for one.
pub async fn save(visit: &Visit, order: &str, form: &Form) -> Result<(), PageError> {
    let Some(name) = typed(form)? else { return Ok(()) };
    let path = format!("/api/orders/{}/name", encoded(order));
    visit.api.put(path, json!({ "name": name })).uncounted().send().await.map(drop)
}

/// `POST /orders/{id}/name`: for an order that was completed without the checkout, or to correct the name.
pub async fn change(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let done = save(&visit, &id, &form).await;
    super::orders::settled(&visit, &id, done.map(|()| "name")).await
}

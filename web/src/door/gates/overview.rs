//! The seller's page of a door: who is in, each gate's link and QR code, and the conflicts of offline scans.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::gates::GateView;
use holdfast_printing::Code;
use http::{StatusCode, Uri};
use serde_json::json;

use super::files;
use super::views::{Conflict, Door};
use crate::client::api::{cursor_of, encoded};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::Grouped;
use crate::ui::views::Category;
use crate::ui::visit::{Visit, go};

type Gate = GateView<'static>;

/// Returns the QR code of the link as an SVG element.
fn code(gate: &Gate) -> Option<String> {
    Some(Code::new(gate.url.as_ref()?).ok()?.svg())
}

#[derive(Template)]
#[template(path = "sell_gates.html")]
struct GatesPage {
    chrome: Chrome,
    door: Door,
    gates: Vec<Gate>,
    /// Those of the show, if a gate can name some.
    categories: Vec<Category>,
    conflicts: Vec<Conflict>,
    /// The cursor of older conflicts.
    next: Option<String>,
    key: String,
    form_state: FormState,
}

impl GatesPage {
    fn names_of(&self, gate: &Gate) -> String {
        let named =
            self.categories.iter().filter(|category| gate.category_ids.iter().flatten().any(|id| *id == category.id));
        named.map(|category| &*category.name).collect::<Vec<_>>().join(", ")
    }

    fn has_add_ons(&self) -> bool {
        self.categories.iter().any(Category::is_add_on)
    }
}

/// Returns the page. `rejected` is the form of a gate that was not added.
async fn render(visit: &Visit, id: &str, cursor: &str, rejected: Option<FormState>) -> Result<GatesPage, PageError> {
    visit.signed_in()?;
    let door = Door::read(&visit.api, id).await?;
    // Without `limit`, the list has all gates that a door can have.
    let gates: Vec<Gate> = visit.api.get(door.route("gates")).json().await?;
    let (conflicts, next) = door.page(&visit.api, "conflicts", &[("cursor", cursor)]).await?;
    let form_state = rejected.unwrap_or_else(|| FormState::of(&[("name", &format!("Door {}", gates.len() + 1))]));
    let categories = visit.api.show(id).await?.categories.unwrap_or_default();
    Ok(GatesPage {
        chrome: Chrome::new(visit, "sell"),
        door,
        gates,
        categories,
        conflicts,
        next,
        key: fresh_key(),
        form_state,
    })
}

/// Leads back to the page after a form, or shows the form's error on it.
async fn finish<T>(visit: &Visit, id: &str, form: &Form, sent: Result<T, PageError>) -> Result<Response, PageError> {
    match sent {
        Ok(_) => Ok(go(&format!("/sell/shows/{}/gates", encoded(id)))),
        Err(error) if error.is_correctable() => {
            page(error.status, &render(visit, id, "", Some(form.refused(&error))).await?)
        }
        Err(error) => Err(error),
    }
}

/// `GET /sell/shows/{id}/gates`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    page(StatusCode::OK, &render(&visit, &id, &cursor_of(&uri), None).await?)
}

/// `POST /sell/shows/{id}/gates/add`
pub async fn add(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let (path, key) = (format!("/api/shows/{}/gates", encoded(&id)), form.key_for(&["name", "category"]));
    let ticked: Vec<_> = form.fields().iter().filter(|(name, _)| name == "category").map(|(_, id)| id).collect();
    let body = json!({ "name": form.get("name"), "categoryIds": Some(ticked).filter(|ids| !ids.is_empty()) });
    let sent = visit.api.post(path, body).once(&key).send().await;
    finish(&visit, &id, &form, sent).await
}

/// `POST /sell/shows/{id}/gates/replace`
pub async fn replace(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let path = format!("/api/shows/{}/gates/{}/replace", encoded(&id), encoded(form.get("gate")));
    let sent = visit.api.post(path, json!({})).send().await;
    finish(&visit, &id, &form, sent).await
}

/// `POST /sell/shows/{id}/gates/revoke`
pub async fn revoke(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let sent =
        visit.api.delete(format!("/api/shows/{}/gates/{}", encoded(&id), encoded(form.get("gate")))).send().await;
    finish(&visit, &id, &form, sent).await
}

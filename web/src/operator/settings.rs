//! The form of the shop's public URL, publishable key, links and allowed origins.

use askama::Template;
use axum::response::Response;
use holdfast_model::operator::settings::ShopSettingsView;
use http::Uri;
use serde_json::{Value, json};

use super::desk::{OperatorLayout, done};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::visit::Visit;

const PATH: &str = "/api/operator/settings";
/// The fields of the form, which have the names of the API's members.
const FIELDS: [&str; 6] = ["publicUrl", "stripePublishableKey", "helpAddress", "termsUrl", "privacyUrl", "corsOrigins"];

#[derive(Template)]
#[template(path = "operator_settings.html")]
struct SettingsPage {
    chrome: Chrome,
    desk: OperatorLayout,
    node_flags: Vec<String>,
    form_state: FormState,
}

impl SettingsPage {
    async fn read(visit: &Visit, uri: &Uri) -> Result<SettingsPage, PageError> {
        let (chrome, desk) = OperatorLayout::new(visit, "settings", uri)?;
        let saved: ShopSettingsView = visit.api.get(PATH).json().await?;
        let form_state = FormState::of(&[
            ("publicUrl", saved.public_url.as_deref().unwrap_or_default()),
            ("stripePublishableKey", saved.stripe_publishable_key.as_deref().unwrap_or_default()),
            ("helpAddress", saved.help_address.as_deref().unwrap_or_default()),
            ("termsUrl", saved.terms_url.as_deref().unwrap_or_default()),
            ("privacyUrl", saved.privacy_url.as_deref().unwrap_or_default()),
            ("corsOrigins", &saved.cors_origins.join(", ")),
        ]);
        Ok(SettingsPage { chrome, desk, node_flags: saved.node_flags, form_state })
    }
}

/// `GET /operator/settings`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&SettingsPage::read(&visit, &uri).await?)
}

/// `POST /operator/settings/save`
pub async fn save(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    let shown = SettingsPage::read(&visit, &uri).await?;
    let edits = form.edits(&shown.form_state);
    let mut body: Value = FIELDS.iter().map(|name| (*name, form.get(name))).collect();
    body["corsOrigins"] = json!([form.get("corsOrigins")]);
    match edits.send(visit.api.put(PATH, edits.of_body(body))).await {
        Ok(_) => done("/operator/settings", "saved"),
        Err(error) if error.is_correctable() => {
            page(error.status, &SettingsPage { form_state: edits.form.refused(&error), ..shown })
        }
        Err(error) => Err(error),
    }
}

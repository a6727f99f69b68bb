//! The settings of the shop that buyers see: its public URL, the key of its card form, its links and allowed origins.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::shop;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{ShopSetting, ShopSettings};
use holdfast_ledger::limits::CORS_ORIGINS_MAX;
use holdfast_model::operator::settings::ShopSettingsView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde_json::value::RawValue;

use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::idempotency;
use crate::extract::roles::{Operator, OperatorReader};
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, array, request, text};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::IdempotencyParam;

fn respond(app: &App, seen: &Reading<ShopSettings>) -> Response {
    // The operator's next page shows the result at once.
    app.refresh_shop();
    let value = |setting| seen.value.get(setting).map(String::from);
    let view = ShopSettingsView {
        public_url: value(ShopSetting::PublicUrl),
        stripe_publishable_key: value(ShopSetting::PublishableKey),
        help_address: value(ShopSetting::HelpAddress),
        terms_url: value(ShopSetting::TermsUrl),
        privacy_url: value(ShopSetting::PrivacyUrl),
        cors_origins: seen.value.cors_origins(),
        node_flags: app.settings.flags.0.keys().map(|setting| setting.flag().into()).collect(),
    };
    json(StatusCode::OK, &view, seen.index)
}

/// `GET /api/operator/settings`: returns the shop's public URL, publishable key, links and allowed origins.
#[utoipa::path(
    get, path = "/api/operator/settings", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The settings", body = ShopSettingsView))
)]
pub async fn show(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    Ok(respond(&app, &app.read(Consistency::Linearizable, Ledger::shop_settings).await?))
}

request! {
    /// The settings to change. An omitted one keeps its value, and `null` or an empty one removes it.
    #[schema(as = ShopSettingsChange)]
    #[serde(rename_all = "camelCase")]
    struct ChangeBody<'a> {
        public_url: Change<String>,
        stripe_publishable_key: Change<String>,
        help_address: Change<String>,
        terms_url: Change<String>,
        privacy_url: Change<String>,
        #[schema(max_items = 64)]
        cors_origins: Change<Vec<String>>,
    }
}

impl ChangeBody<'_> {
    fn changes(&self) -> Result<ShopSettings, ApiError> {
        let mut errors = FieldErrors::default();
        let mut changes = ShopSettings::default();
        for (setting, field, raw) in [
            (ShopSetting::PublicUrl, "publicUrl", self.public_url),
            (ShopSetting::PublishableKey, "stripePublishableKey", self.stripe_publishable_key),
            (ShopSetting::HelpAddress, "helpAddress", self.help_address),
            (ShopSetting::TermsUrl, "termsUrl", self.terms_url),
            (ShopSetting::PrivacyUrl, "privacyUrl", self.privacy_url),
            (ShopSetting::CorsOrigins, "corsOrigins", self.cors_origins),
        ] {
            match raw.map(|raw| read(setting, raw)) {
                Some(Ok(value)) => changes.0.extend([(setting, value)]),
                Some(Err(message)) => errors.add(field, "invalid", message),
                None => {}
            }
        }
        errors.settle(Some(changes))
    }
}

/// Returns the value that the ledger stores for a member. It is empty if the member removes the setting.
fn read(setting: ShopSetting, raw: &RawValue) -> Result<String, String> {
    let typed = match setting {
        _ if raw.get() == "null" => String::new(),
        ShopSetting::CorsOrigins => {
            let elements = array(Some(raw), CORS_ORIGINS_MAX);
            let origins: Option<Vec<_>> = elements.and_then(|all| all.into_iter().map(|it| text(Some(it))).collect());
            origins.ok_or_else(|| format!("Must be a list of at most {CORS_ORIGINS_MAX} origins"))?.join(" ")
        }
        _ => text(Some(raw)).ok_or("Must be a string")?.into_owned(),
    };
    if typed.trim().is_empty() {
        return Ok(String::new());
    }
    let value = shop::read(setting, &typed)?;
    // The pages link to each other from the root.
    if setting == ShopSetting::PublicUrl && !ShopSetting::CorsOrigins.accepts(&value) {
        return Err("Must be a URL in ASCII and without a path, such as https://tickets.example".into());
    }
    Ok(value)
}

/// `PUT /api/operator/settings`: changes those settings. Every node follows within about a second, unless it has a flag
/// for one.
#[utoipa::path(
    put, path = "/api/operator/settings", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = ChangeBody,
    responses((status = 200, description = "The changed settings", body = ShopSettingsView))
)]
pub async fn change(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<ChangeBody, ShopSettingsView>();
    let changes = body.parse_known::<ChangeBody>()?.changes()?;
    let command = Command::SetShopSettings { changes, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(respond(&app, &app.read_own(done.index, Ledger::shop_settings).await?), done.replayed))
}

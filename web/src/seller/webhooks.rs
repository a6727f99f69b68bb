//! An organiser's webhooks: the URLs that get the events of their own sales.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::operator::webhooks::WebhookView;
use http::StatusCode;
use serde_json::json;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::visit::{Visit, go};

const PAGE: &str = "/sell/webhooks";
const API: &str = "/api/organisers/me/webhooks";

type Webhook = WebhookView<'static>;

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page(PAGE, Load::Exempt, show)
        .form(PAGE, "", Load::Exempt, add)
        .form(PAGE, "/{id}/enable", Load::Exempt, enable)
        .form(PAGE, "/{id}/secret", Load::Exempt, replace_secret)
        .form(PAGE, "/{id}/remove", Load::Exempt, remove)
}

#[derive(Template)]
#[template(path = "seller_webhooks.html")]
struct WebhooksPage {
    chrome: Chrome,
    webhooks: Vec<Webhook>,
    /// The webhook with a new secret.
    signed: Option<Webhook>,
    form_state: FormState,
}

impl WebhooksPage {
    async fn read(visit: &Visit) -> Result<WebhooksPage, PageError> {
        visit.signed_in()?;
        let webhooks = visit.api.get(API).json().await?;
        Ok(WebhooksPage {
            chrome: Chrome::new(visit, back_office::SETTINGS),
            webhooks,
            signed: None,
            form_state: FormState::default(),
        })
    }

    fn events(&self, webhook: &Webhook) -> String {
        if webhook.event_types.is_empty() { "All events".into() } else { webhook.event_types.join(", ") }
    }

    fn last_response(&self, webhook: &Webhook) -> String {
        match webhook.last_answer.as_ref().map(|answer| (answer.status, &answer.error)) {
            Some((Some(status), _)) => format!("Last response: {status}"),
            Some((None, error)) => format!("No response: {}", error.as_deref().unwrap_or("unknown")),
            None => "Nothing posted yet".into(),
        }
    }
}

/// `GET /sell/webhooks`
async fn show(visit: Visit) -> Result<Response, PageError> {
    ok(&WebhooksPage::read(&visit).await?)
}

/// `POST /sell/webhooks`: adds a webhook. The response is the page itself, because the secret can be shown only now.
async fn add(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let events: Vec<&str> = form.get("eventTypes").split([',', ' ']).filter(|event| !event.is_empty()).collect();
    let body = json!({ "url": form.get("url"), "eventTypes": events });
    match visit.api.post(API, body).json::<Webhook>().await {
        Ok(added) => {
            page(StatusCode::CREATED, &WebhooksPage { signed: Some(added), ..WebhooksPage::read(&visit).await? })
        }
        Err(error) if error.is_correctable() => {
            page(error.status, &WebhooksPage { form_state: form.refused(&error), ..WebhooksPage::read(&visit).await? })
        }
        Err(error) => Err(error),
    }
}

/// Saves a webhook as it is, which enables it.
async fn save(visit: &Visit, id: &str, has_new_secret: bool) -> Result<Webhook, PageError> {
    let webhooks = WebhooksPage::read(visit).await?.webhooks;
    let webhook = webhooks.iter().find(|webhook| webhook.id.to_string() == id).ok_or_else(PageError::no_page)?;
    let body = json!({ "url": webhook.url, "eventTypes": webhook.event_types, "newSecret": has_new_secret });
    visit.api.put(format!("{API}/{}", webhook.id), body).json().await
}

/// `POST /sell/webhooks/{id}/enable`
async fn enable(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    save(&visit, &id, false).await?;
    Ok(go(&visit.named(PAGE)))
}

/// `POST /sell/webhooks/{id}/secret`: replaces the secret, and shows the new one.
async fn replace_secret(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    let signed = Some(save(&visit, &id, true).await?);
    ok(&WebhooksPage { signed, ..WebhooksPage::read(&visit).await? })
}

/// `POST /sell/webhooks/{id}/remove`
async fn remove(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    visit.api.delete(format!("{API}/{}", encoded(&id))).send().await?;
    Ok(go(&visit.named(PAGE)))
}

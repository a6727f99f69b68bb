//! Webhooks: the URLs that events are delivered to, their receivers' last responses, and the signing secrets.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::operator::webhooks::WebhookView;
use http::{StatusCode, Uri};
use serde_json::json;

use super::desk::{ListQuery, OperatorLayout, done};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::money::Grouped;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

type Webhook = WebhookView<'static>;

#[derive(Template)]
#[template(path = "operator_webhooks.html")]
struct WebhooksPage {
    chrome: Chrome,
    desk: OperatorLayout,
    webhooks: Vec<Webhook>,
    /// The webhook with a new secret.
    signed: Option<Webhook>,
    form_state: FormState,
}

async fn found(visit: &Visit, uri: &Uri) -> Result<WebhooksPage, PageError> {
    let (chrome, mut desk) = OperatorLayout::new(visit, "webhooks", uri)?;
    match ListQuery::of(uri).done.as_str() {
        "enabled" => desk.notice = "Events are posted there again, beginning with those that were missed.",
        "resent" => desk.notice = "The missed events are on their way.",
        _ => {}
    }
    let webhooks = visit.api.get("/api/operator/webhooks").json().await?;
    Ok(WebhooksPage { chrome, desk, webhooks, signed: None, form_state: FormState::default() })
}

/// `GET /operator/webhooks`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&found(&visit, &uri).await?)
}

/// `POST /operator/webhooks`: adds a webhook. The response is the page itself, because the secret can be shown only
/// now.
pub async fn add(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let events: Vec<&str> =
        form.get("eventTypes").split([',', ' ', '\n', '\r']).filter(|event| !event.is_empty()).collect();
    let body = json!({ "url": form.get("url"), "eventTypes": events });
    match visit.api.post("/api/operator/webhooks", body).json::<Webhook>().await {
        Ok(added) => {
            let mut webhooks = found(&visit, &uri).await?;
            webhooks.signed = Some(added);
            page(StatusCode::CREATED, &webhooks)
        }
        Err(error) if error.is_correctable() => {
            let mut webhooks = found(&visit, &uri).await?;
            webhooks.form_state = form.refused(&error);
            page(error.status, &webhooks)
        }
        Err(error) => Err(error),
    }
}

/// `POST /operator/webhooks/{id}/secret`: replaces the secret, and shows the new one.
pub async fn replace_secret(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let mut webhooks = found(&visit, &uri).await?;
    let Some(webhook) = webhooks.webhooks.iter_mut().find(|webhook| webhook.id.to_string() == id) else {
        return Err(PageError::no_page());
    };
    let body = json!({ "url": webhook.url, "eventTypes": webhook.event_types, "newSecret": true });
    match visit.api.put(format!("/api/operator/webhooks/{}", encoded(&id)), body).json::<Webhook>().await {
        Ok(signed) => {
            webhook.former_secret_until = signed.former_secret_until;
            webhooks.signed = Some(signed);
            ok(&webhooks)
        }
        Err(error) => refused(&visit, &uri, error).await,
    }
}

/// `POST /operator/webhooks/{id}/enable`
pub async fn enable(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let response = visit.api.post(format!("/api/operator/webhooks/{}/enable", encoded(&id)), json!({})).send().await;
    match response {
        Ok(_) => done("/operator/webhooks", "enabled"),
        Err(error) => refused(&visit, &uri, error).await,
    }
}

/// `POST /operator/webhooks/{id}/resend`
pub async fn resend(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let response = visit.api.post(format!("/api/operator/webhooks/{}/resend", encoded(&id)), json!({})).send().await;
    match response {
        Ok(_) => done("/operator/webhooks", "resent"),
        Err(error) => refused(&visit, &uri, error).await,
    }
}

/// `POST /operator/webhooks/{id}/remove`
pub async fn remove(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    match visit.api.delete(format!("/api/operator/webhooks/{}", encoded(&id))).send().await {
        Ok(_) => done("/operator/webhooks", "removed"),
        Err(error) => refused(&visit, &uri, error).await,
    }
}

/// Returns the page again with the reason why nothing was done.
async fn refused(visit: &Visit, uri: &Uri, error: PageError) -> Result<Response, PageError> {
    if !error.is_correctable() && error.code() != "broker_away" {
        return Err(error);
    }
    let mut webhooks = found(visit, uri).await?;
    webhooks.desk.alert(&error);
    page(error.status, &webhooks)
}

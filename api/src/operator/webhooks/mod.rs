//! Webhooks: URLs that events are delivered to.

mod deliveries;
mod masking;
pub mod organisers;

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::broker::BrokerError;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Command, Edit, WebhookEdit};
use holdfast_ledger::entities::Webhook;
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{UserId, WebhookId};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::codec;
use holdfast_model::operator::webhooks::WebhookView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use self::deliveries::{Deliveries, Delivery};
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::change::change_schema;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::session::Caller;
use crate::extract::{PathText, idempotency, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Members, Raw, path_id};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, IfMatchParam, Problem};

/// The size of a new secret, in bytes.
const SECRET_BYTES: usize = 32;

fn webhook_view<'a>(id: WebhookId, webhook: &'a Webhook, now_ms: u64) -> WebhookView<'a> {
    let former = webhook.previous.as_ref().filter(|former| now_ms < former.until_ms);
    WebhookView {
        id,
        url: masking::masked(&webhook.url),
        organiser_id: webhook.organiser,
        event_types: webhook.event_types.iter().map(|event| event.name().into()).collect(),
        secret: None,
        created_at: rfc3339(webhook.created_ms),
        updated_at: rfc3339(webhook.updated_ms),
        disabled_at: webhook.disabled.as_ref().map(|disabled| rfc3339(disabled.at_ms)),
        disabled_reason: webhook.disabled.as_ref().map(|disabled| disabled.reason.as_str()).map(Cow::from),
        former_secret_until: former.map(|former| rfc3339(former.until_ms)),
        last_answer: None,
        waiting: None,
        missed: None,
    }
}

fn with_delivery<'a>(view: WebhookView<'a>, delivery: Delivery) -> WebhookView<'a> {
    let Delivery { last_answer, waiting, missed } = delivery;
    WebhookView { last_answer, waiting, missed, ..view }
}

/// The fields of a new or updated webhook.
#[derive(Deserialize, ToSchema)]
#[schema(as = NewWebhook)]
#[serde(rename_all = "camelCase")]
struct WebhookBody<'a> {
    /// An `https` URL, or an `http` one for tests.
    #[serde(borrow, default, deserialize_with = "fields::given")]
    #[schema(value_type = String, required = true)]
    url: Raw<'a>,
    /// Event types such as `order:completed`. Without any, all events are delivered. An organiser can choose only those
    /// of tickets, orders, refunds, shows and categories.
    #[serde(borrow, default, deserialize_with = "fields::given")]
    #[schema(value_type = Option<Vec<holdfast_model::choices::EventTypeName>>)]
    event_types: Raw<'a>,
    /// Rotates the secret. For a day, deliveries are signed with both the old and the new one.
    #[serde(default)]
    new_secret: bool,
}

impl Members for WebhookBody<'_> {}

change_schema!(WebhookChange of WebhookBody);

impl WebhookBody<'_> {
    /// Returns the URL and the event types of a new webhook.
    fn read(&self, is_for_organiser: bool) -> Result<(String, Vec<EventType>), ApiError> {
        let mut errors = FieldErrors::default();
        let url = self.url(&mut errors);
        let event_types = self.event_types(is_for_organiser, &mut errors).unwrap_or_default();
        errors.settle(url.map(|url| (url, event_types)))
    }

    fn url(&self, errors: &mut FieldErrors) -> Option<String> {
        let url = fields::text(self.url).map(|url| url.trim().to_string());
        let url = errors.require(url, "url", "Must be a URL such as https://example.com/hook")?;
        let has_scheme = url.starts_with("https://") || url.starts_with("http://");
        errors.require(has_scheme.then_some(url), "url", "Must begin with https:// or http://")
    }

    /// Returns `None` if they are omitted.
    fn event_types(&self, is_for_organiser: bool, errors: &mut FieldErrors) -> Option<Vec<EventType>> {
        let names = serde_json::from_str::<Option<Vec<String>>>(self.event_types?.get()).ok();
        let by_name = |name: &String| EventType::ALL.iter().copied().find(|known| known.name() == name);
        let types: Option<Vec<EventType>> = names.and_then(|names| names.iter().flatten().map(by_name).collect());
        let types = errors.require(types, "eventTypes", "Must be names of events such as order:completed")?;
        if let Some(kind) = types.iter().find(|kind| is_for_organiser && !kind.is_for_organisers()) {
            let message = format!(
                "Organisers get events of tickets, orders, refunds, shows and categories, and not {}",
                kind.name()
            );
            errors.add("eventTypes", "invalid", message);
        }
        Some(types)
    }

    fn edit(&self, webhook: WebhookId, is_for_organiser: bool) -> Result<WebhookEdit, ApiError> {
        let mut errors = FieldErrors::default();
        let url = self.url.and_then(|_| self.url(&mut errors)).map(Secret);
        let event_types = self.event_types(is_for_organiser, &mut errors);
        let secret = self.new_secret.then(new_secret);
        errors.settle(Some(WebhookEdit { webhook, is_for_organiser, url, secret, event_types }))
    }
}

/// Returns a new secret in the format of Standard Webhooks.
fn new_secret() -> Secret {
    use base64::Engine;
    let bytes: [u8; SECRET_BYTES] = rand::random();
    Secret(format!("whsec_{}", base64::engine::general_purpose::STANDARD.encode(bytes)))
}

/// `GET /api/operator/webhooks`: returns all webhooks, without their secrets, with the receivers' last responses.
#[utoipa::path(
    get, path = "/api/operator/webhooks", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "All webhooks", body = Vec<WebhookView>))
)]
pub async fn list(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    let seen = app.read(Consistency::Linearizable, query::webhooks).await?;
    let deliveries = Deliveries::read(&app).await;
    let views = seen.value.iter().map(|(id, webhook)| {
        let view = webhook_view(*id, webhook, seen.now_ms);
        with_delivery(view, deliveries.of(*id))
    });
    Ok(json(StatusCode::OK, &views.collect::<Vec<_>>(), seen.index))
}

/// `POST /api/operator/webhooks`: adds a webhook. Only this response contains its secret.
#[utoipa::path(
    post, path = "/api/operator/webhooks", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = WebhookBody,
    responses(
        (status = 201, description = "The webhook, with its secret", body = WebhookView),
        (status = 409, description = "The limit of webhooks is reached", body = Problem),
    )
)]
pub async fn create(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<WebhookBody, WebhookView>();
    let (url, event_types) = body.parse_known::<WebhookBody>()?.read(false)?;
    add(&app, &caller, &headers, None, (url, event_types)).await
}

/// Adds a webhook of an organiser, or else of the operators. A retry gets the first one, with its secret.
async fn add(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    organiser: Option<UserId>,
    (url, event_types): (String, Vec<EventType>),
) -> Result<Response, ApiError> {
    if masking::is_masked(&url) {
        return Err(masked_password());
    }
    let secret = new_secret();
    let request = codec::encode(&("webhook", organiser, &url, &event_types));
    let command = {
        let (webhook, url, secret, event_types) =
            (None, Secret(url.clone()), Some(secret.clone()), event_types.clone());
        match organiser {
            Some(_) => Command::PutOrganiserWebhook { webhook, url, secret, event_types },
            None => Command::PutWebhook { webhook, url, secret, event_types },
        }
    };
    let done = idempotency::once_for(app, caller, headers, &request, command).await??;
    let Reply::Webhook { webhook: id } = done.reply else { unreachable!("creating a webhook replies with its id") };
    let (created_ms, updated_ms, disabled, previous) = (done.now_ms, done.now_ms, None, None);
    let webhook = match done.replayed {
        true => row(app.read_own(done.index, query::webhooks).await?.value, id)?,
        // It is not read back: if that failed, the secret would be lost.
        false => Webhook { url, secret: secret.0, event_types, created_ms, updated_ms, disabled, previous, organiser },
    };
    let view = WebhookView { secret: Some(Cow::from(&webhook.secret)), ..webhook_view(id, &webhook, done.now_ms) };
    Ok(marked(json(StatusCode::CREATED, &view, done.index), done.replayed))
}

/// `PUT /api/operator/webhooks/:id`: changes the URL or the event types. `newSecret` rotates the secret.
#[utoipa::path(
    put, path = "/api/operator/webhooks/{id}", tag = "operators", security(("session" = ["operator-admin"])),
    params(IfMatchParam), request_body = WebhookChange,
    responses((status = 200, description = "The webhook, with a secret that is new", body = WebhookView))
)]
pub async fn change(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let edit = read_edit(body, &id, false)?;
    let saved = row(app.read(Consistency::Linearizable, query::webhooks).await?.value, edit.webhook)?;
    apply(&app, &caller, &headers, edit, &saved).await
}

fn read_edit(body: JsonBody, id: &str, is_for_organiser: bool) -> Result<WebhookEdit, ApiError> {
    let body = body.without_read_only::<WebhookBody, WebhookView>();
    body.parse_known::<WebhookBody>()?.edit(path_id(id, "id")?, is_for_organiser)
}

/// Proposes an edit of the webhook `saved`, and responds with its result.
async fn apply(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    mut edit: WebhookEdit,
    saved: &Webhook,
) -> Result<Response, ApiError> {
    // A client may send back the masked URL that it has read. The stored password never goes to another URL.
    if edit.url.take_if(|url| masking::is_masked(url)).is_some_and(|url| url.0 != masking::masked(&saved.url)) {
        return Err(masked_password());
    }
    let command = Edit::Webhook(edit.clone()).into_command();
    let done = precondition::propose(app, caller, headers, command).await??;
    let webhook = match app.read_own(done.index, query::webhooks).await {
        // This node is behind, and no other response has the new secret.
        Err(_) if edit.secret.is_some() => {
            let url = edit.url.map_or_else(|| saved.url.clone(), |url| url.0);
            let event_types = edit.event_types.unwrap_or_else(|| saved.event_types.clone());
            Webhook { url, event_types, updated_ms: done.now_ms, ..saved.clone() }
        }
        seen => row(seen?.value, edit.webhook)?,
    };
    let view = webhook_view(edit.webhook, &webhook, done.now_ms);
    Ok(json(StatusCode::OK, &WebhookView { secret: edit.secret.as_deref().map(Cow::from), ..view }, done.index))
}

fn masked_password() -> ApiError {
    ApiError::bad_field("url", "invalid", "The password in this URL is masked; send the URL with its password")
}

fn row(webhooks: Vec<(WebhookId, Webhook)>, id: WebhookId) -> Result<Webhook, ApiError> {
    let found = webhooks.into_iter().find(|(known, _)| *known == id);
    found.map(|(_, webhook)| webhook).ok_or_else(|| ApiError::not_found("webhook_not_found"))
}

/// `POST /api/operator/webhooks/:id/enable`: re-enables a disabled webhook. Delivery resumes with the events that it
/// missed.
#[utoipa::path(
    post, path = "/api/operator/webhooks/{id}/enable", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses((status = 200, description = "The webhook", body = WebhookView))
)]
pub async fn enable(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id: WebhookId = path_id(&id, "id")?;
    let done = idempotency::once(&app, &caller, &headers, Command::EnableWebhook { webhook: id }).await??;
    let seen = app.read_own(done.index, query::webhooks).await?;
    let webhook = row(seen.value, id)?;
    Ok(marked(json(StatusCode::OK, &webhook_view(id, &webhook, seen.now_ms), seen.index), done.replayed))
}

/// The number of events that are redelivered.
#[derive(Serialize, ToSchema)]
#[schema(as = Resent)]
struct ResentView {
    events: u64,
}

/// `POST /api/operator/webhooks/:id/resend`: redelivers the events that the receiver did not accept within three days,
/// up to 1,000 of them.
#[utoipa::path(
    post, path = "/api/operator/webhooks/{id}/resend", tag = "operators", security(("session" = ["operator-admin"])),
    params(IfMatchParam),
    responses(
        (status = 202, description = "The events are queued for redelivery", body = ResentView),
        (status = 409, description = "This node has no broker to redeliver from", body = Problem),
    )
)]
pub async fn resend(
    State(app): State<App>,
    _: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id: WebhookId = path_id(&id, "id")?;
    precondition::check_untagged(&headers)?;
    let seen = app.read(Consistency::Linearizable, query::webhooks).await?;
    if !seen.value.iter().any(|(known, _)| *known == id) {
        return Err(ApiError::not_found("webhook_not_found").log_index(seen.index));
    }
    let no_broker = || ApiError::conflict("no_broker", "This node has no broker to redeliver from");
    let events = app.settings.events.as_ref().ok_or_else(no_broker)?;
    let away = |error: BrokerError| {
        tracing::warn!(%error, "events could not be redelivered");
        ApiError::busy("broker_away", "The broker that stores the events is unreachable")
    };
    let events = deliveries::resend(events, id).await.map_err(away)?;
    Ok(json(StatusCode::ACCEPTED, &ResentView { events }, seen.index))
}

/// `DELETE /api/operator/webhooks/:id`: removes the webhook.
#[utoipa::path(
    delete, path = "/api/operator/webhooks/{id}", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses((status = 204, description = "Removed"))
)]
pub async fn remove(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::RemoveWebhook { webhook: path_id(&id, "id")? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}

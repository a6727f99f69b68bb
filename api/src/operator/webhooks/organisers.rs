//! An organiser's webhooks, which get the events of their own sales.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Permission, Webhook};
use holdfast_ledger::id::{UserId, WebhookId};
use holdfast_ledger::query;
use holdfast_model::operator::webhooks::WebhookView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

use super::deliveries::Deliveries;
use super::{WebhookBody, WebhookChange, apply, read_edit, row, webhook_view, with_delivery};
use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::session::Caller;
use crate::extract::{PathText, idempotency};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, IfMatchParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(list_own), Need::SignIn, Load::Exempt)
        .route(routes!(create_own), Need::SignIn, Load::Exempt)
        .errors(&["seller_not_approved too_many_webhooks"])
        .route(routes!(change_own), Need::SignIn, Load::Exempt)
        .errors(&["seller_not_approved"])
        .route(routes!(remove_own), Need::SignIn, Load::Exempt)
}

/// The organiser for whom the caller works, and their webhooks.
struct OwnWebhooks {
    organiser: UserId,
    webhooks: Vec<(WebhookId, Webhook)>,
}

async fn own(app: &App, caller: &Caller) -> Result<Reading<OwnWebhooks>, ApiError> {
    let principal = caller.principal();
    let read = |state: &Ledger| {
        let organiser = query::workplace(state, principal)?;
        let mut webhooks = query::webhooks(state)?;
        webhooks.retain(|(_, webhook)| webhook.organiser == Some(organiser));
        Ok(query::permit(state, principal, organiser, Permission::Shows)?.map(|()| OwnWebhooks { organiser, webhooks }))
    };
    let Reading { value, index, now_ms, time, extensions_max, version } =
        app.read(Consistency::Linearizable, read).await?;
    let value = value.map_err(|refusal| refused(&refusal, now_ms).log_index(index))?;
    Ok(Reading { value, index, now_ms, time, extensions_max, version })
}

/// `GET /api/organisers/me/webhooks`: returns the organiser's webhooks, without their secrets.
#[utoipa::path(
    get, path = "/api/organisers/me/webhooks", tag = "shows", security(("session" = [])),
    responses((status = 200, description = "The organiser's webhooks", body = Vec<WebhookView>))
)]
async fn list_own(State(app): State<App>, caller: Caller) -> Result<Response, ApiError> {
    let seen = own(&app, &caller).await?;
    let webhooks = &seen.value.webhooks;
    let deliveries = if webhooks.is_empty() { Deliveries::default() } else { Deliveries::read(&app).await };
    let views =
        webhooks.iter().map(|(id, webhook)| with_delivery(webhook_view(*id, webhook, seen.now_ms), deliveries.of(*id)));
    Ok(json(StatusCode::OK, &views.collect::<Vec<_>>(), seen.index))
}

/// `POST /api/organisers/me/webhooks`: adds a webhook for the events of the organiser's tickets, orders, refunds, shows
/// and categories. Only this response contains its secret.
#[utoipa::path(
    post, path = "/api/organisers/me/webhooks", tag = "shows", security(("session" = [])), params(IdempotencyParam),
    request_body = WebhookBody,
    responses(
        (status = 201, description = "The webhook, with its secret", body = WebhookView),
        (status = 409, description = "The limit of webhooks is reached", body = Problem),
    )
)]
async fn create_own(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (url, event_types) =
        body.without_read_only::<WebhookBody, WebhookView>().parse_known::<WebhookBody>()?.read(true)?;
    let organiser = own(&app, &caller).await?.value.organiser;
    super::add(&app, &caller, &headers, Some(organiser), (url, event_types)).await
}

/// `PUT /api/organisers/me/webhooks/:id`: changes the URL or the event types, and enables a disabled webhook.
/// `newSecret` rotates the secret.
#[utoipa::path(
    put, path = "/api/organisers/me/webhooks/{id}", tag = "shows", security(("session" = [])),
    params(IfMatchParam), request_body = WebhookChange,
    responses((status = 200, description = "The webhook, with a secret that is new", body = WebhookView))
)]
async fn change_own(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let edit = read_edit(body, &id, true)?;
    let saved = row(own(&app, &caller).await?.value.webhooks, edit.webhook)?;
    apply(&app, &caller, &headers, edit, &saved).await
}

/// `DELETE /api/organisers/me/webhooks/:id`: removes the webhook.
#[utoipa::path(
    delete, path = "/api/organisers/me/webhooks/{id}", tag = "shows", security(("session" = [])),
    params(IdempotencyParam), responses((status = 204, description = "Removed"))
)]
async fn remove_own(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::RemoveOrganiserWebhook { webhook: path_id(&id, "id")? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}

//! Endpoints for services to look up orders, email addresses, price watchers and webhooks.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::id::{OrderId, RequestId, TicketId, UserId, WebhookId};
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::orders::OrderView;
use holdfast_model::services::ServiceWebhook;
use holdfast_model::services::{ContactView, LinkView};
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PageQuery, PathText, QueryOf, ReadQuery, precondition};
use crate::routes::order_details::OrderDetails;
use crate::routes::orders::view::order_view;
use crate::routes::users::{Reach, Subject, guest_link, mailed_link};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{json, no_content};
use crate::wire::shapes::{EntityId, IfMatchParam};

/// `GET /api/services/orders/:id`: returns one order.
#[utoipa::path(
    get, path = "/api/services/orders/{id}", tag = "services", security(("service" = [])), params(ReadQuery),
    responses((status = 200, description = "The order", body = OrderView))
)]
pub async fn order(
    State(app): State<App>,
    _caller: ServiceCaller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "id")?;
    let seen = app.read(freshness, |state| query::order(state, id)).await?;
    let order = seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
    let details = OrderDetails::of(&app, &[(id, &order)]).await;
    let view = order_view(id, &order, seen.time, seen.extensions_max, &details);
    Ok(json(StatusCode::OK, &view, seen.index))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ContactQuery {
    /// The subject of the email: up to 100 ids of orders and tickets, separated by commas, or `all` for the email that
    /// sends all tickets again. Without it, a guest's link opens their order if they have only one, and else nothing.
    about: Option<String>,
}

/// `GET /api/services/users/:id/contact`: returns an account's email address, with the state that decides which emails
/// it gets.
#[utoipa::path(
    get, path = "/api/services/users/{id}/contact", tag = "services", security(("service" = [])),
    params(ContactQuery, ReadQuery), responses((status = 200, description = "The contact details", body = ContactView))
)]
pub async fn contact(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    QueryOf(asked): QueryOf<ContactQuery>,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let subject = match asked.about.as_deref() {
        None => Subject::Unknown,
        Some("all") => Subject::All,
        Some(ids) if ids.split_terminator(',').count() > ORDER_TICKETS_MAX => {
            return Err(ApiError::bad_field("about", "invalid", format!("about has at most {ORDER_TICKETS_MAX} ids")));
        }
        Some(ids) => {
            Subject::Named(ids.split_terminator(',').map(|id| path_id(id, "about")).collect::<Result<_, _>>()?)
        }
    };
    let id = path_id(&id, "id")?;
    let seen = app.read(freshness, |state| Contact::read(state, id, &subject)).await?;
    let contact = seen.value.ok_or_else(|| ApiError::not_found("user_not_found").log_index(seen.index))?;
    Ok(json(StatusCode::OK, &contact.view(&app), seen.index))
}

/// A user's contact details, before a guest's link is signed.
pub(super) struct Contact {
    view: ContactView,
    reach: Option<Reach>,
    pub is_in_good_standing: bool,
}

impl Contact {
    /// Reads them for an email about `subject`.
    pub fn read(state: &Ledger, id: UserId, subject: &Subject) -> Result<Option<Contact>, StoreError> {
        let Some(user) = query::user(state, id)? else { return Ok(None) };
        let reach = user.guest.map(|_| Reach::of(state, id, subject)).transpose()?;
        let is_account = user.guest.is_none();
        let summary = if is_account { query::summary_choice(state, id)? } else { None };
        let view = ContactView {
            id,
            email: query::personal(state, id)?.map(|personal| personal.email),
            verified: user.verified,
            banned: user.banned,
            erased: user.erased,
            approved: is_account && query::organiser(state, id)?.approved,
            language: user.tagged.language.map(Into::into),
            guest_link: None,
            guest_link_proves: reach.as_ref().is_some_and(|reach| reach.proves),
            sales_summary_since: summary.map(|choice| rfc3339(choice.since_ms)),
        };
        Ok(Some(Contact { view, reach, is_in_good_standing: user.in_good_standing() }))
    }

    pub fn view(self, app: &App) -> ContactView {
        let Contact { view, reach, .. } = self;
        let contact = view.email.as_deref().filter(|email| !email.is_empty()).zip(reach);
        ContactView { guest_link: contact.map(|(email, reach)| guest_link(app, view.id, email, reach)), ..view }
    }
}

request! {
    /// The request that the link is for.
    #[schema(as = LinkRequest)]
    struct LinkBody<'a> {
        request: Required<EntityId>,
    }
}

/// `POST /api/services/users/:id/link` `{request}`: returns a freshly signed link for an email request. Returns 404
/// once the request is used or expired.
#[utoipa::path(
    post, path = "/api/services/users/{id}/link", tag = "services", security(("service" = [])), request_body = LinkBody,
    responses((status = 200, description = "The link", body = LinkView))
)]
pub async fn link(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let user: UserId = path_id(&id, "id")?;
    let mut errors = FieldErrors::default();
    let request = fields::id::<RequestId>(body.parse::<LinkBody>()?.request);
    let request = errors.require(request, "request", "Invalid value");
    let link = mailed_link(&app, user, errors.settle(request)?).await?;
    let link = link.ok_or_else(|| ApiError::not_found("request_not_found"))?;
    let view = LinkView { purpose: link.purpose.into(), url: link.url, expires_at: rfc3339(link.expires_ms) };
    let index = app.node.status().applied_index;
    Ok(json(StatusCode::OK, &view, index))
}

/// `GET /api/services/tickets/:id/watchers`: returns the ids of the accounts that watch the ticket's price.
#[utoipa::path(
    get, path = "/api/services/tickets/{id}/watchers", tag = "services", security(("service" = [])), params(PageQuery),
    responses((status = 200, description = "A page of ids", body = Vec<EntityId>))
)]
pub async fn watchers(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    listing: Paging,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let id: TicketId = path_id(&id, "id")?;
    let seen = listing.read(&app, |state, after, limit| query::watchers(state, id, after, limit)).await?;
    Ok(listing.respond(&seen, |user| *user))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct WebhooksQuery {
    /// `true` adds the webhooks of organisers. A service that does not filter their events must not get them.
    organisers: Option<bool>,
}

/// `GET /api/services/webhooks`: returns all webhooks, with their secrets.
#[utoipa::path(
    get, path = "/api/services/webhooks", tag = "services", security(("service" = [])), params(WebhooksQuery, ReadQuery),
    responses((status = 200, description = "All webhooks", body = Vec<ServiceWebhook>))
)]
pub async fn webhooks(
    State(app): State<App>,
    caller: ServiceCaller,
    QueryOf(asked): QueryOf<WebhooksQuery>,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let read = |state: &Ledger| {
        let mut listed = Vec::new();
        for (id, webhook) in query::webhooks(state)? {
            match webhook.organiser {
                None => listed.push((id, webhook, false)),
                Some(organiser) if asked.organisers == Some(true) => {
                    listed.push((id, webhook, query::user(state, organiser)?.is_none_or(|user| user.banned)));
                }
                Some(_) => {}
            }
        }
        Ok(listed)
    };
    let seen = app.read(freshness, read).await?;
    let view = |(id, webhook, is_banned): (WebhookId, holdfast_ledger::entities::Webhook, bool)| ServiceWebhook {
        id: id.to_string(),
        organiser_id: webhook.organiser,
        secrets: webhook.secrets(seen.now_ms).map(str::to_string).collect(),
        disabled: webhook.disabled.is_some() || is_banned,
        url: webhook.url,
        secret: webhook.secret,
        event_types: webhook.event_types.iter().map(|event_type| event_type.name().into()).collect(),
        created_at: rfc3339(webhook.created_ms),
        updated_at: rfc3339(webhook.updated_ms),
    };
    let views: Vec<_> = seen.value.into_iter().map(view).collect();
    Ok(json(StatusCode::OK, &views, seen.index))
}

request! {
    /// The reason why a webhook is disabled.
    #[schema(as = WebhookFailure)]
    struct DisableBody<'a> {
        reason: Required<String>,
    }
}

/// `POST /api/services/webhooks/:id/disable`: disables a webhook whose receiver has returned 410. An operator can
/// re-enable it.
#[utoipa::path(
    post, path = "/api/services/webhooks/{id}/disable", tag = "services", security(("service" = [])),
    params(IfMatchParam), request_body = DisableBody, responses((status = 200, description = "Disabled"))
)]
pub async fn disable_webhook(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let webhook: WebhookId = path_id(&id, "id")?;
    precondition::check_untagged(&headers)?;
    let mut errors = FieldErrors::default();
    let reason = fields::text(body.parse::<DisableBody>()?.reason).map(|reason| reason.into_owned());
    let reason = errors.require(reason, "reason", "Invalid value");
    let command = Command::DisableWebhook { webhook, reason: errors.settle(reason)? };
    let done = app.propose(Actor::Service(caller.0), None, command).await??;
    Ok(json(StatusCode::OK, &serde_json::Map::new(), done.decided_at))
}

/// `DELETE /api/services/webhooks/:id`: removes a webhook whose receiver has returned 410.
#[utoipa::path(
    delete, path = "/api/services/webhooks/{id}", tag = "services", security(("service" = [])), params(IfMatchParam),
    responses((status = 204, description = "Removed"))
)]
pub async fn remove_webhook(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let webhook: WebhookId = path_id(&id, "id")?;
    precondition::check_untagged(&headers)?;
    let done = app.propose(Actor::Service(caller.0), None, Command::RemoveWebhook { webhook }).await??;
    Ok(no_content(done.decided_at))
}

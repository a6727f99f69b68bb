//! The endpoints from which the notifications service gets an organiser's emailed links, and at which it records a test
//! email.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::entities::{StaffMember, StaffStatus, TestEmailResult};
use holdfast_ledger::id::{RequestId, UserId};
use holdfast_ledger::limits::TEXT_CHARS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::services::OrganiserLink;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;

use crate::app::token::Purpose;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PathText, PathTexts, ReadQuery, precondition};
use crate::routes::organisers::links::Claims;
use crate::routes::organisers::views::name_of;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::Problem;

/// Returns the link of an open request.
fn open_link(app: &App, state: &Ledger, claims: Claims) -> Result<Option<OrganiserLink>, StoreError> {
    let (Claims { sub: organiser, request }, now_ms) = (claims, state.meta().now_ms);
    let (email, role) = match (query::staff_member(state, organiser, request)?, query::profile(state, organiser)?) {
        (Some(StaffMember { role, status: StaffStatus::Invited { email, expires_ms }, .. }), _)
            if now_ms < expires_ms =>
        {
            (email, Some(role.into()))
        }
        (_, Some(profile)) if profile.confirmation.is_some_and(|it| it.id == request && now_ms < it.expires_ms) => {
            (profile.details.contact_email, None)
        }
        _ => return Ok(None),
    };
    if !query::user(state, organiser)?.is_some_and(|user| user.in_good_standing()) {
        return Ok(None);
    }
    let (page, purpose) = if role.is_some() { ("join", Purpose::Invitation) } else { ("contact", Purpose::Contact) };
    let site = &app.shop().public_url;
    let url = format!("{site}/organiser/{page}?token={}", claims.token(app, purpose));
    Ok(Some(OrganiserLink { email, url, organiser_name: name_of(state, organiser)?, role }))
}

/// `GET /api/services/organisers/:id/links/:request`: returns the address and the link of an open invitation, or of the
/// confirmation of a contact address.
#[utoipa::path(
    get, path = "/api/services/organisers/{id}/links/{request}", tag = "services", security(("service" = [])),
    params(ReadQuery),
    responses(
        (status = 200, description = "The address and the link", body = OrganiserLink),
        (status = 404, description = "The request is not open", body = Problem),
    )
)]
pub async fn organiser_link(
    State(app): State<App>,
    caller: ServiceCaller,
    PathTexts(id, request): PathTexts,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let (sub, request): (UserId, RequestId) = (path_id(&id, "id")?, path_id(&request, "request")?);
    let seen = app.read(freshness, |state| open_link(&app, state, Claims { sub, request })).await?;
    let link = seen.value.ok_or_else(|| ApiError::not_found("request_not_found").log_index(seen.index))?;
    Ok(json(StatusCode::OK, &link, seen.index))
}

/// What became of a test email.
#[derive(Deserialize, ToSchema)]
#[schema(as = TestEmailReport)]
struct ReportBody {
    /// Why it was not accepted. It is cut to 200 characters.
    failure: Option<String>,
    /// Whether it was written to a directory, and not given to a mail server.
    stored: Option<bool>,
}

/// `POST /api/services/test-emails/:id`: records what became of a test email. Only the first result of the last test
/// counts.
#[utoipa::path(
    post, path = "/api/services/test-emails/{id}", tag = "services", security(("service" = [])),
    request_body = ReportBody, responses((status = 200, description = "Recorded, or outdated"))
)]
pub async fn record_test_email(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    precondition::check_untagged(&headers)?;
    let ReportBody { failure, stored } = body.parse()?;
    let result = match failure {
        Some(why) => {
            let shown = why.chars().map(|c| if c.is_ascii_graphic() || c.is_alphanumeric() { c } else { ' ' });
            TestEmailResult::Failed(shown.take(TEXT_CHARS_MAX).collect())
        }
        None if stored == Some(true) => TestEmailResult::Stored,
        None => TestEmailResult::Accepted,
    };
    let command = Command::RecordTestEmail { request: path_id(&id, "id")?, result };
    let done = app.propose(Actor::Service(caller.0), None, command).await??;
    Ok(json(StatusCode::OK, &serde_json::Map::new(), done.decided_at))
}

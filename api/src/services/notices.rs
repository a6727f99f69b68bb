//! The endpoint from which the notifications service reads the content of a show job's notices.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::command::Service;
use holdfast_ledger::query;
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::{App, Ledger};
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PathTexts, ReadQuery};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// A job's message, and its show as it is now.
#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
#[schema(as = Announcement)]
#[serde(rename_all = "camelCase")]
struct AnnouncementView<'a> {
    /// A later move or the cancellation has made the job's notices obsolete.
    superseded: bool,
    /// May be empty.
    message: &'a str,
    name: &'a str,
    /// May be empty.
    venue: &'a str,
    time_zone: Option<&'a str>,
    starts_at: Rfc3339,
    doors_at: Option<Rfc3339>,
    /// Until then, payers who bought before the last move are refunded on request.
    refunds_end_at: Option<Rfc3339>,
}

/// `GET /api/services/shows/:id/jobs/:job`: returns the content of a job's notices.
#[utoipa::path(
    get, path = "/api/services/shows/{id}/jobs/{job}", tag = "services", security(("service" = [])), params(ReadQuery),
    responses((status = 200, description = "The message and the show", body = AnnouncementView))
)]
pub async fn show(
    State(app): State<App>,
    caller: ServiceCaller,
    PathTexts(id, job): PathTexts,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let (id, job_id) = (path_id(&id, "id")?, path_id(&job, "job")?);
    let read = |state: &Ledger| Ok(query::show(state, id)?.zip(query::show_job(state, id, job_id)?));
    let seen = app.read(freshness, read).await?;
    let (show, job) = seen.value.ok_or_else(|| ApiError::not_found("show_not_found").log_index(seen.index))?;
    let view = AnnouncementView {
        superseded: job.kind.is_superseded(job_id, &show),
        message: &job.message,
        name: &show.details.name,
        venue: &show.details.venue,
        time_zone: show.details.zone.as_deref(),
        starts_at: rfc3339(show.details.starts_ms),
        doors_at: show.details.doors_ms.map(rfc3339),
        refunds_end_at: show.moved.as_ref().map(|moved| rfc3339(moved.refunds_end_ms)),
    };
    Ok(json(StatusCode::OK, &view, seen.index))
}

//! The endpoint from which the notifications service reads the content of a show job's notices.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Service;
use holdfast_ledger::id::JobId;
use holdfast_ledger::query::{self, SeasonDates};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::seasons::SeasonNoticeView;
use holdfast_model::services::AnnouncementView;
use http::StatusCode;

use crate::app::{App, Ledger};
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PathTexts, ReadQuery};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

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
    let read = |state: &Ledger| {
        let season = season_of(state, job_id)?;
        Ok(query::show(state, id)?.zip(query::show_job(state, id, job_id)?.map(|job| (job, season))))
    };
    let seen = app.read(freshness, read).await?;
    let (show, (job, season)) =
        seen.value.ok_or_else(|| ApiError::not_found("show_not_found").log_index(seen.index))?;
    let view = AnnouncementView {
        superseded: job.kind.is_superseded(job_id, &show),
        message: Cow::from(&job.message),
        name: Cow::from(&show.details.name),
        venue: Cow::from(&show.details.venue),
        time_zone: show.details.zone.as_deref().map(Cow::from),
        starts_at: rfc3339(show.details.starts_ms),
        doors_at: show.details.doors_ms.map(rfc3339),
        refunds_end_at: show.moved.as_ref().map(|moved| rfc3339(moved.refunds_end_ms)),
        season,
    };
    Ok(json(StatusCode::OK, &view, seen.index))
}

fn season_of(state: &Ledger, job: JobId) -> Result<Option<SeasonNoticeView>, StoreError> {
    let Some(job) = query::season_job(state, job)? else { return Ok(None) };
    Ok(query::season(state, job.season, state.meta().now_ms)?.map(|SeasonDates { id, season, .. }| {
        let renew_until = season.renews.filter(|_| job.is_invitation()).map(|renews| rfc3339(renews.until_ms));
        SeasonNoticeView { id, name: season.name, renew_until }
    }))
}

//! The jobs of a show and the sums of its refunds, for its organiser and for operators.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{JobKind, JobStage, RefundSum, RefundSums, Show, ShowJob};
use holdfast_ledger::id::{JobId, ShowId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::jobs::{JobView, JobsView, KindView, StatusView, SumView, SumsView};
use holdfast_raft::node::Consistency;
use http::StatusCode;

use super::visibility::{found, permit, visible};
use crate::app::{App, Done, Ledger};
use crate::extract::session::Caller;
use crate::extract::{Fresh, PathText, ReadQuery};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, located, marked};

fn job_view(id: JobId, job: ShowJob) -> JobView {
    JobView {
        id,
        kind: match job.kind {
            JobKind::Cancellation => KindView::Cancellation,
            JobKind::Move => KindView::Move,
            JobKind::Message => KindView::Message,
            JobKind::Reminder => KindView::Reminder,
        },
        status: match job.stage {
            JobStage::Done if job.tickets_done < job.tickets || job.notices < job.recipients => StatusView::Superseded,
            JobStage::Done => StatusView::Done,
            _ => StatusView::Running,
        },
        message: Some(job.message).filter(|message| !message.is_empty()),
        tickets: job.tickets.max(job.tickets_done),
        tickets_done: job.tickets_done,
        people: job.recipients,
        notices: job.notices,
        created_at: rfc3339(job.created_ms),
        finished_at: job.finished_ms.map(rfc3339),
    }
}

fn sums_view((currency, sums): (Currency, RefundSums)) -> SumsView {
    let view = |RefundSum { refunds, amount_minor }| SumView {
        refunds,
        amount: Price::new(amount_minor, currency),
        amount_minor,
    };
    let [owed, pending, done, failed] = [sums.owed, sums.pending, sums.done, sums.failed].map(view);
    SumsView { currency, owed, pending, done, failed }
}

/// The role with which an operator may act in the organiser's place.
#[derive(Clone, Copy)]
pub enum Role {
    Read,
    Change,
}

/// Returns a show that the caller can see, and whether they organise it or have the operator's role.
fn managed(state: &Ledger, caller: &Caller, id: ShowId, role: Role) -> Result<Option<(Show, bool)>, StoreError> {
    let Some(show) = visible(state, id, Some(caller))? else { return Ok(None) };
    let user = query::user(state, caller.signed_in.user)?.filter(|_| !caller.is_program());
    let is_operator =
        user.is_some_and(|user| user.roles.operator_admin || (user.roles.operator_read && matches!(role, Role::Read)));
    let is_allowed = is_operator || permit(state, caller, &show, holdfast_ledger::entities::Permission::Shows)?.is_ok();
    Ok(Some((show, is_allowed)))
}

/// Returns the current state of a show that the caller organises, or of any if they have the operator's role.
pub async fn managed_show(app: &App, caller: &Caller, id: ShowId, role: Role) -> Result<Show, ApiError> {
    let seen = found(app.read(Consistency::Linearizable, |state| managed(state, caller, id, role)).await?)?;
    let (show, is_allowed) = seen.value;
    if is_allowed { Ok(show) } else { Err(ApiError::not_owner().log_index(seen.index)) }
}

/// Responds with the job that a command has started. After a repeated cancellation, it is the show's last job.
pub async fn accepted(app: &App, show: ShowId, done: &Done) -> Result<Response, ApiError> {
    let begun = if let Reply::ShowJob { job, .. } = done.reply { Some(job) } else { None };
    let find = |state: &Ledger| {
        Ok(query::show_jobs(state, show)?.into_iter().rfind(|(id, _)| begun.is_none_or(|begun| begun == *id)))
    };
    let seen = found(app.read_own(done.index, find).await?)?;
    let response = json(StatusCode::ACCEPTED, &job_view(seen.value.0, seen.value.1), seen.index);
    Ok(located(marked(response, done.replayed), &format!("/api/shows/{show}/jobs")))
}

/// `GET /api/shows/:id/jobs`: returns the progress of a show's cancellation, moves, messages and reminders, and the
/// sums of its refunds. For its organiser and for operators.
#[utoipa::path(
    get, path = "/api/shows/{id}/jobs", tag = "shows", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The jobs and the sums", body = JobsView))
)]
pub async fn list(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let read = |state: &Ledger| match managed(state, &caller, id, Role::Read)? {
        Some((_, true)) => Ok(Some(Some((query::show_jobs(state, id)?, query::refund_sums(state, id)?)))),
        other => Ok(other.map(|_| None)),
    };
    let seen = found(app.read(freshness, read).await?)?;
    let (jobs, sums) = seen.value.ok_or_else(|| ApiError::not_owner().log_index(seen.index))?;
    let jobs = jobs.into_iter().rev().map(|(id, job)| job_view(id, job)).collect();
    Ok(json(StatusCode::OK, &JobsView { jobs, refunds: sums.into_iter().map(sums_view).collect() }, seen.index))
}

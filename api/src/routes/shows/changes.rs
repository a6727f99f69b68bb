//! Changes that affect all buyers of a show: a move, a cancellation, or a message. Each starts a job.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::moment::Zone;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{Command, MoneyAction, MoveTerms, ShowChange};
use holdfast_ledger::entities::{JobKind, Show, ShowStatus};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::identity::{is_move, keeps_tickets};
use holdfast_ledger::limits::MESSAGE_CHARS_MAX;
use holdfast_ledger::outcome::{Closed, Field, Refusal};
use holdfast_ledger::query;
use holdfast_ledger::storage::codec;
use holdfast_ledger::version::Version;
use holdfast_model::jobs::{DryRun, JobView};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::IntoParams;

use super::body::ShowBody;
use super::details::revised;
use super::dry_run::read_dry_run;
use super::jobs::{self, Role};
use super::productions::{check_start, revision};
use super::visibility::own_show;
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::precondition::if_match;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, QueryOf, idempotency};
use crate::routes::expected::{ExpectedBody, read_expected};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{self, FieldErrors, Raw, filled, path_id, request};
use crate::wire::headers::json;
use crate::wire::shapes::{IdempotencyParam, Problem, Time};

/// Other parameters are rejected, because a misspelt `dryRun` would make the change.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct DryRunQuery {
    /// The same as `dryRun` in the body.
    dry_run: Option<bool>,
}

request! {
    /// The cancellation of a show. The body may be omitted.
    #[schema(as = Cancellation)]
    #[serde(rename_all = "camelCase")]
    pub struct CancelBody<'a> {
        /// Up to 2,000 characters for the email to the buyers.
        message: Option<String>,
        /// `true`: returns the affected orders and the total, and changes nothing.
        dry_run: Option<bool>,
        expected: Option<ExpectedBody>,
    }
}

request! {
    /// The move of a show. It needs a different start, venue, city or address. Omitted members are unchanged.
    #[schema(as = Move, example = json!({"startsAt": "2031-04-17T19:30", "message": "Our Hamlet is ill."}))]
    #[serde(rename_all = "camelCase")]
    #[expect(dead_code, reason = "`ShowBody` reads the members that are details of the show")]
    pub struct MoveBody<'a> {
        /// Shifts the doors time and the show's deadlines by the same amount.
        starts_at: Option<Time>,
        /// A sale that has not begun, and starts within two days of the show, moves with a new start, unless this is `false`.
        sale_follows_start: Option<bool>,
        doors_at: Option<Time>,
        venue: Option<String>,
        city: Option<String>,
        /// The street address. A new venue or city removes the old one.
        address: Option<String>,
        ends_at: Option<Time>,
        time_zone: Option<String>,
        /// Until then, payers are refunded on request. By default for 14 days, or until the start if that is sooner. At
        /// least for 2 days, or until the start.
        refunds_until: Option<Time>,
        /// Up to 2,000 characters for the email to the buyers.
        message: Option<String>,
        /// `true`: returns the affected orders and the total that their payers could reclaim, and changes nothing.
        dry_run: Option<bool>,
    }
}

request! {
    /// A message to all payers and holders of a show.
    #[schema(as = ShowMessage, example = json!({"message": "The doors open half an hour earlier."}))]
    pub struct MessageBody<'a> {
        /// Up to 2,000 characters, in several lines.
        message: Required<String>,
    }
}

/// Reads an optional message of several lines.
fn message(raw: Raw<'_>, errors: &mut FieldErrors) -> String {
    let sent = errors.optional(filled(raw), fields::text, "message", "Must be a string").unwrap_or_default();
    let message = sent.lines().map(tidy).collect::<Vec<_>>().join("\n").trim().to_string();
    errors.check_length(&message, "message", MESSAGE_CHARS_MAX);
    message
}

pub fn required_message(raw: Raw<'_>, errors: &mut FieldErrors) -> String {
    let message = message(raw, errors);
    if message.is_empty() && errors.is_empty() {
        errors.add("message", "required", "Write a message");
    }
    message
}

/// Rejects a draft or a cancelled show, as the ledger does.
pub fn check_published(id: ShowId, show: &Show) -> Result<(), ApiError> {
    let reason = match show.status {
        ShowStatus::Published => return Ok(()),
        ShowStatus::Draft => Closed::Draft,
        ShowStatus::Cancelled => Closed::Cancelled,
    };
    Err(refused(&Refusal::NotOnSale { show: id, reason }, 0))
}

/// `POST /api/shows/:id/cancel`: cancels a show permanently, as its organiser or as an operator. Its codes are voided
/// immediately. A job then refunds every payer, and notifies each payer and holder. A repeated request returns that
/// job.
#[utoipa::path(
    post, path = "/api/shows/{id}/cancel", tag = "shows", security(("session" = [])),
    params(DryRunQuery, IdempotencyParam), request_body = Option<CancelBody>,
    responses(
        (status = 200, description = "The result of the dry run", body = DryRun),
        (
            status = 202, description = "The job", body = JobView,
            headers(("Location" = String, description = "The show's jobs")),
        ),
        (status = 409, description = "The show is a draft, or its tickets are still being migrated", body = Problem),
    )
)]
pub async fn cancel(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    QueryOf(query): QueryOf<DryRunQuery>,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (sent, id, mut errors) = (body.parse_known::<CancelBody>()?, path_id(&id, "id")?, FieldErrors::default());
    let read = (message(sent.message, &mut errors), errors.flag(sent.dry_run, "dryRun"));
    let (message, is_dry_run) = errors.settle(Some(read))?;
    let show = jobs::managed_show(&app, &caller, id, Role::Change).await?;
    if is_dry_run || query.dry_run == Some(true) {
        check_published(id, &show)?;
        let (found, index) = read_dry_run(&app, (&caller, limited), id, JobKind::Cancellation).await?;
        return Ok(json(StatusCode::OK, &found, index));
    }
    let command = MoneyAction::CancelShow { show: id, message }.expecting(read_expected(sent.expected)?);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    jobs::accepted(&app, id, &done).await
}

/// `POST /api/shows/:id/move`: gives a published show another start or place. Its codes stay valid. A job notifies each
/// payer and holder, and until a deadline payers are refunded on request.
#[utoipa::path(
    post, path = "/api/shows/{id}/move", tag = "shows", security(("session" = [])),
    params(DryRunQuery, IdempotencyParam), request_body = MoveBody,
    responses(
        (status = 200, description = "The result of the dry run", body = DryRun),
        (
            status = 202, description = "The job", body = JobView,
            headers(("Location" = String, description = "The show's jobs")),
        ),
        (status = 409, description = "The show is not published, or another is at the new place and time", body = Problem),
    )
)]
pub async fn relocate(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    QueryOf(query): QueryOf<DryRunQuery>,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (sent, id, expected) = (body.parse_known::<MoveBody>()?, path_id(&id, "id")?, if_match(&headers)?);
    let show = own_show(&app, &caller, id).await?;
    check_published(id, &show)?;
    let (change, tagged) = body.parse::<ShowBody>()?.change(&show, app.now_ms(), false)?;
    let (details, now_ms, mut errors) = (&change.date.details, app.now_ms(), FieldErrors::default());
    let zone = details.zone.as_deref().and_then(|name| Zone::read(name).ok());
    let refunds_end_ms = errors.time_ms(filled(sent.refunds_until), "refundsUntil", zone.as_ref());
    let read = (message(sent.message, &mut errors), errors.flag(sent.dry_run, "dryRun"));
    let (message, is_dry_run) = errors.settle(Some(read))?;
    if is_dry_run || query.dry_run == Some(true) {
        check_start(&app, &show, &change)?;
        let version = app.cluster_version();
        let categories = app.read(Consistency::Stale, |state| query::categories(state, &show)).await?.value;
        let (categories, place) = (categories.iter().map(|(_, it)| it), (details, &*change.date.extras.address));
        if keeps_tickets(&show, categories, place, tagged.clock.unwrap_or_default(), version) {
            return Err(refused(&Refusal::Invalid { field: Field::SlotMove }, now_ms));
        }
        let refunds_end_at = Some(rfc3339(checked_deadline_ms(&show, &change, refunds_end_ms, now_ms, version)?));
        let (found, index) = read_dry_run(&app, (&caller, limited), id, JobKind::Move).await?;
        return Ok(json(StatusCode::OK, &DryRun { refunds_end_at, ..found }, index));
    }
    // The command depends on the show's state, which differs on a retry. So the idempotency key covers the request
    // instead.
    let covered = |body: &[u8]| codec::encode(&("move", id, expected, body)).to_vec();
    let key = idempotency::key(&headers, &idempotency::request_with_body(&headers, &body, covered))?;
    let change = ShowChange { terms: Some(MoveTerms { refunds_end_ms, message }), ..change };
    let command = revision(&app, (id, &show), expected, (change, tagged), false).await?;
    let done = revised(app.propose(caller.actor(), key, command).await?, expected)?;
    jobs::accepted(&app, id, &done).await
}

/// Returns the deadline for refunds that a move would set, or the ledger's rejection of that move.
fn checked_deadline_ms(
    show: &Show,
    ShowChange { date, .. }: &ShowChange,
    wanted_ms: Option<u64>,
    now_ms: u64,
    version: Version,
) -> Result<u64, ApiError> {
    let invalid = |field| refused(&Refusal::Invalid { field }, now_ms);
    if !is_move(show, &date.details, &date.extras.address, version) {
        return Err(invalid(Field::Move));
    }
    show.move_refunds_end_ms(date.details.starts_ms, wanted_ms, now_ms).ok_or_else(|| invalid(Field::RefundsUntil))
}

/// `POST /api/shows/:id/messages`: emails a message to each payer and holder of a show. A show has at most 10.
#[utoipa::path(
    post, path = "/api/shows/{id}/messages", tag = "shows", security(("session" = [])), params(IdempotencyParam),
    request_body = MessageBody,
    responses(
        (
            status = 202, description = "The job", body = JobView,
            headers(("Location" = String, description = "The show's jobs")),
        ),
        (status = 409, description = "The show is not published, or has reached its message limit", body = Problem),
    )
)]
pub async fn send_message(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (sent, id, mut errors) = (body.parse_known::<MessageBody>()?, path_id(&id, "id")?, FieldErrors::default());
    let message = required_message(sent.message, &mut errors);
    let message = errors.settle(Some(message))?;
    own_show(&app, &caller, id).await?;
    let done = idempotency::once(&app, &caller, &headers, Command::MessageBuyers { show: id, message }).await??;
    jobs::accepted(&app, id, &done).await
}

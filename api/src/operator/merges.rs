//! The merge of two shows without an organiser.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::id::ShowId;
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query;
use holdfast_model::listings::{CloseDeadline, MergePreviewView, MergeProgressView, StayingTicket};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::IntoParams;

use super::postponements::COMMANDS_MAX;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{PathText, QueryOf, idempotency, precondition};
use crate::routes::shows::{StockedShow, show_view};
use crate::routes::tickets::Views;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{self, path_id, request};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{EntityId, IdempotencyParam};

const MERGES: &str = "sale_suspended show_begun show_cancelled show_is_organised show_merged shows_not_ready";

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(preview_merge), Need::SignIn, Load::Exempt)
        .errors(&[MERGES])
        .route(routes!(merge_shows), Need::SignIn, Load::Exempt)
        .errors(&[MERGES])
        .route(routes!(lift_merge), Need::SignIn, Load::Exempt)
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct MergeQuery {
    /// The show that gets the tickets.
    #[param(value_type = EntityId)]
    into: String,
}

/// `GET /api/operator/shows/:id/merge`: returns what a merge into another show would do, and changes nothing. After a
/// merge, it lists the tickets that have stayed behind.
#[utoipa::path(
    get, path = "/api/operator/shows/{id}/merge", tag = "operators", security(("session" = ["operator-read"])),
    params(MergeQuery),
    responses((status = 200, description = "The preview", body = MergePreviewView))
)]
async fn preview_merge(
    State(app): State<App>,
    _: OperatorReader,
    PathText(id): PathText,
    QueryOf(asked): QueryOf<MergeQuery>,
) -> Result<Response, ApiError> {
    let (id, into): (ShowId, ShowId) = (path_id(&id, "id")?, path_id(&asked.into, "into")?);
    let read = |state: &Ledger| {
        let Some((show, target)) = query::show(state, id)?.zip(query::show(state, into)?) else {
            return Ok(Err(Refusal::ShowNotFound));
        };
        let now_ms = app.time_of(state).now_ms;
        if let Err(refusal) = query::check_merge(state, (id, &show), (into, &target), now_ms) {
            return Ok(Err(refusal));
        }
        let effect = query::merge_effect(state, (id, &show), (into, &target), now_ms)?;
        Ok(Ok((StockedShow::read(&app, state, id, show)?, StockedShow::read(&app, state, into, target)?, effect)))
    };
    let seen = app.read(Consistency::Linearizable, read).await?;
    let (show, target, effect) = seen.value.map_err(|refusal| refused(&refusal, seen.now_ms).log_index(seen.index))?;
    let views = Views::new(seen.version, seen.now_ms);
    let deadlines = effect.deadlines.iter().map(|(id, ticket, order, deadline_ms)| CloseDeadline {
        ticket: views.of(*id, ticket),
        order_id: *order,
        send_by: rfc3339(*deadline_ms),
    });
    let staying = effect.staying.iter();
    let view = MergePreviewView {
        show: show_view(&show),
        buyers: effect.buyers[0],
        into: show_view(&target),
        into_buyers: effect.buyers[1],
        deadlines: deadlines.collect(),
        staying: staying
            .map(|(id, ticket, other)| StayingTicket { ticket: views.of(*id, ticket), other_ticket_id: *other })
            .collect(),
        partial: effect.is_partial,
    };
    Ok(json(StatusCode::OK, &view, seen.index))
}

request! {
    #[schema(as = Merge)]
    pub struct MergeBody<'a> {
        /// The show that gets the tickets.
        into: Required<EntityId>,
    }
}

/// `POST /api/operator/shows/:id/merge`: gives the tickets of a show without an organiser the name, venue and start of
/// another such show, about 2,000 in one request. Their buyers are told, and deadlines, payouts and gates follow. The
/// old show then sells nothing, and its page leads to the other. A repetition continues the merge.
#[utoipa::path(
    post, path = "/api/operator/shows/{id}/merge", tag = "operators", security(("session" = ["operator-admin"])),
    request_body = MergeBody, responses((status = 200, description = "What is left to do", body = MergeProgressView))
)]
async fn merge_shows(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let show: ShowId = path_id(&id, "id")?;
    let into = fields::id(body.parse_known::<MergeBody>()?.into).ok_or_else(|| ApiError::malformed_id("into"))?;
    let command = Command::MergeShows { show, into, tagged: Default::default() };
    precondition::check(&app, &caller, &headers, None, &command).await?;
    let (mut index, mut done) = (0, false);
    for _ in 0..COMMANDS_MAX {
        let batch = app.propose(caller.actor(), None, command.clone()).await??;
        (index, done) = (batch.index, batch.reply == Reply::Unchanged);
        if done {
            break;
        }
    }
    let seen = app.read_own(index, |state| query::show(state, show)).await?;
    let tickets_left = seen.value.map_or(0, |show| show.stock.live());
    Ok(json(StatusCode::OK, &MergeProgressView { done, tickets_left }, seen.index))
}

/// `DELETE /api/operator/shows/:id/merge`: lets a merged show sell again, and ends its redirect. It moves no ticket back.
#[utoipa::path(
    delete, path = "/api/operator/shows/{id}/merge", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), responses((status = 204, description = "The show is not merged"))
)]
async fn lift_merge(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::LiftMerge { show: path_id(&id, "id")?, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}

//! Waiting rooms for operators: all active ones, and the ceiling of their common pace.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::limits::ROOM_CEILING_MAX;
use holdfast_ledger::query::{self, CeilingSource, Page, RoomCeiling};
use holdfast_model::operator::rooms::{CeilingView, SourceName};
use holdfast_model::rooms::RoomView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;

use crate::app::{App, Reading};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::session::Caller;
use crate::extract::{PageQuery, idempotency};
use crate::routes::room::RoomReading;
use crate::wire::error::ApiError;
use crate::wire::fields::Members;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::IdempotencyParam;

/// `GET /api/operator/rooms`: the active waiting rooms, the oldest show first.
#[utoipa::path(
    get, path = "/api/operator/rooms", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery), responses((status = 200, description = "A page of them", body = Vec<RoomView>))
)]
pub async fn list(State(app): State<App>, _: OperatorReader, listing: Paging) -> Result<Response, ApiError> {
    let seen = listing.read(&app, |state, after, limit| {
        let Page { rows, next } = query::rooms_active(state, after, limit)?;
        let rows = rows.iter().filter_map(|(id, _)| RoomReading::read(&app, state, *id).transpose());
        Ok(Page { rows: rows.collect::<Result<_, _>>()?, next })
    });
    Ok(listing.respond(&seen.await?, RoomReading::view))
}

/// An operator's limit for all waiting rooms together.
#[derive(Deserialize, ToSchema)]
#[schema(as = NewRoomCeiling)]
#[serde(rename_all = "camelCase")]
pub struct CeilingBody {
    /// Each pass is about one purchase. A room in which people wait gets at least 1.
    #[schema(minimum = 1, maximum = 100_000)]
    passes_per_second: u32,
}

impl Members for CeilingBody {}

fn ceiling_response(seen: Reading<RoomCeiling>) -> Response {
    let source = match seen.value.source {
        CeilingSource::Operator => SourceName::Operator,
        CeilingSource::Provider => SourceName::Provider,
        CeilingSource::Default => SourceName::Default,
    };
    json(StatusCode::OK, &CeilingView { passes_per_second: seen.value.passes_per_s, source }, seen.index)
}

/// `GET /api/operator/room-ceiling`: the most passes per second that all waiting rooms issue together.
#[utoipa::path(
    get, path = "/api/operator/room-ceiling", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The ceiling", body = CeilingView))
)]
pub async fn ceiling(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    app.read(Consistency::Linearizable, query::room_ceiling).await.map(ceiling_response)
}

/// `PUT /api/operator/room-ceiling`: sets a ceiling, which replaces that of the payment provider's rate limit.
#[utoipa::path(
    put, path = "/api/operator/room-ceiling", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = CeilingBody,
    responses((status = 200, description = "The ceiling", body = CeilingView))
)]
pub async fn set_ceiling(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<CeilingBody, CeilingView>();
    let CeilingBody { passes_per_second: passes_per_s } = body.parse_known()?;
    if !(1..=ROOM_CEILING_MAX).contains(&passes_per_s) {
        return Err(ApiError::bad_field("passesPerSecond", "invalid", format!("Must be 1 to {ROOM_CEILING_MAX}")));
    }
    change_ceiling(&app, &caller, &headers, passes_per_s).await
}

/// `DELETE /api/operator/room-ceiling`: removes the operator's ceiling, so that the payment provider's rate limit decides.
#[utoipa::path(
    delete, path = "/api/operator/room-ceiling", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), responses((status = 200, description = "The ceiling that now applies", body = CeilingView))
)]
pub async fn remove_ceiling(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    change_ceiling(&app, &caller, &headers, 0).await
}

async fn change_ceiling(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    passes_per_s: u32,
) -> Result<Response, ApiError> {
    let done = idempotency::once(app, caller, headers, Command::SetRoomCeiling { passes_per_s }).await??;
    Ok(marked(ceiling_response(app.read_own(done.index, query::room_ceiling).await?), done.replayed))
}

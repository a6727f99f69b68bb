//! The public record of a room, from which anybody can verify its lottery. It names no users.

use axum::extract::State;
use axum::response::Response;
use data_encoding::HEXLOWER;
use holdfast_ledger::entities::{Draw, ShowStatus};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::outcome::{Refusal, RoomRefusal};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::rooms::Lottery;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::status::RoomReading;
use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::{PageQuery, PathText, QueryOf};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// Selects one of a room's draws.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct DrawQuery {
    /// The number of the draw, from 1. Default: the current one.
    #[param(minimum = 1, maximum = 1_000_000)]
    draw: Option<u32>,
}

/// The head of the record of one draw. `record/advances` and `record/passes` have its lists.
#[derive(Serialize, ToSchema)]
#[schema(as = RoomRecord)]
#[serde(rename_all = "camelCase")]
struct RecordView {
    #[serde(flatten)]
    lottery: Lottery,
    /// When the secret was fixed.
    created_at_ms: u64,
    /// The number of draws that the room has had.
    draws: u32,
    /// The number of passes of this draw.
    passes: u64,
    /// How often the room was closed. Tickets were then sold without passes.
    closures: u32,
}

/// One move of the frontier.
#[derive(Serialize, ToSchema)]
#[schema(as = RoomAdvance)]
#[serde(rename_all = "camelCase")]
struct AdvanceView {
    frontier: String,
    at_ms: u64,
}

/// The exchange of a rank for a pass.
#[derive(Serialize, ToSchema)]
#[schema(as = RecordedPass)]
#[serde(rename_all = "camelCase")]
struct RecordedPass {
    rank: String,
    /// The token's subject. It reveals neither a user nor an address.
    subject: String,
    at_ms: u64,
}

/// Returns the room of a show that is not a draft, and the wanted draw.
fn published(
    app: &App,
    state: &Ledger,
    id: ShowId,
    wanted: &DrawQuery,
) -> Result<Option<(RoomReading, Draw)>, StoreError> {
    let found = RoomReading::read(app, state, id)?.filter(|found| found.show.status != ShowStatus::Draft);
    let Some(found) = found else { return Ok(None) };
    let number = wanted.draw.map_or(found.room.draw().number, |number| number.wrapping_sub(1));
    Ok(query::room_draw(state, id, &found.room, number)?.map(|draw| (found, draw)))
}

fn no_room() -> ApiError {
    refused(&Refusal::Room(RoomRefusal::NotFound), 0)
}

/// `GET /api/shows/:id/room/record`: the commitment and the secret of the lottery. `holdfast room verify` checks them
/// against the advances and passes.
#[utoipa::path(
    get, path = "/api/shows/{id}/room/record", tag = "shows", params(DrawQuery),
    responses((status = 200, description = "The record", body = RecordView))
)]
pub async fn show(
    State(app): State<App>,
    PathText(id): PathText,
    QueryOf(wanted): QueryOf<DrawQuery>,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let seen = app.read(Consistency::Linearizable, |state| published(&app, state, id, &wanted)).await?;
    let (found, draw) = seen.value.ok_or_else(no_room)?;
    let view = RecordView {
        lottery: Lottery::of(&draw, found.ledger_ms),
        created_at_ms: draw.created_ms,
        draws: found.room.draw().number + 1,
        passes: draw.passes,
        closures: found.room.counts.closures,
    };
    Ok(json(StatusCode::OK, &view, seen.index))
}

/// `GET /api/shows/:id/room/record/advances`: every move of the frontier, the first one first.
#[utoipa::path(
    get, path = "/api/shows/{id}/room/record/advances", tag = "shows", params(DrawQuery, PageQuery),
    responses((status = 200, description = "A page of them", body = Vec<AdvanceView>))
)]
pub async fn advances(
    State(app): State<App>,
    PathText(id): PathText,
    QueryOf(wanted): QueryOf<DrawQuery>,
    mut list: Paging,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let (_, draw) =
        list.read_first(&app, |state| published(&app, state, id, &wanted)).await?.value.ok_or_else(no_room)?;
    let seen =
        list.read(&app, |state, after, limit| query::room_advances(state, (id, draw.number), after, limit)).await?;
    Ok(list.respond(&seen, |(frontier, advance)| AdvanceView { frontier: frontier.to_string(), at_ms: advance.at_ms }))
}

/// `GET /api/shows/:id/room/record/passes`: every pass, the lowest rank first.
#[utoipa::path(
    get, path = "/api/shows/{id}/room/record/passes", tag = "shows", params(DrawQuery, PageQuery),
    responses((status = 200, description = "A page of them", body = Vec<RecordedPass>))
)]
pub async fn passes(
    State(app): State<App>,
    PathText(id): PathText,
    QueryOf(wanted): QueryOf<DrawQuery>,
    mut list: Paging,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let (_, draw) =
        list.read_first(&app, |state| published(&app, state, id, &wanted)).await?.value.ok_or_else(no_room)?;
    let seen = list.read(&app, |state, after, limit| query::ranks_used(state, (id, draw.number), after, limit)).await?;
    Ok(list.respond(&seen, |(rank, used)| RecordedPass {
        rank: rank.to_string(),
        subject: HEXLOWER.encode(&used.subject),
        at_ms: used.entered_ms,
    }))
}

//! What has become of one token. It needs only the token's subject and time, which the public record has too.

use axum::extract::State;
use axum::response::Response;
use data_encoding::HEXLOWER_PERMISSIVE;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::RoomToken;
use holdfast_ledger::query::{self, Turn};
use holdfast_model::rooms::{TurnStatus, TurnView};
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::status::RoomReading;
use crate::app::{App, Ledger};
use crate::extract::{PathText, QueryOf};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// Names a token without its signature.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct TurnQuery {
    /// The token's `subject` and `issuedAtMs`, joined by a hyphen.
    #[param(max_length = 53)]
    receipt: String,
}

impl TurnQuery {
    fn token(&self) -> Option<RoomToken> {
        let (subject, issued_ms) = self.receipt.split_once('-')?;
        let subject = HEXLOWER_PERMISSIVE.decode(subject.as_bytes()).ok()?.try_into().ok()?;
        Some(RoomToken { subject, issued_ms: issued_ms.parse().ok()? })
    }
}

/// `GET /api/shows/:id/room/turn`: whether a token waits, has its turn, or has had it. It changes nothing. Poll the room's
/// status, which caches can serve, and ask here once the token's rank has been called.
#[utoipa::path(
    get, path = "/api/shows/{id}/room/turn", tag = "shows", params(TurnQuery),
    responses((status = 200, description = "The turn", body = TurnView))
)]
pub async fn show(
    State(app): State<App>,
    PathText(id): PathText,
    QueryOf(sent): QueryOf<TurnQuery>,
) -> Result<Response, ApiError> {
    let malformed = || ApiError::bad_field("receipt", "invalid", "receipt is a token's subject, a hyphen and its time");
    let (id, token) = (path_id(&id, "id")?, sent.token().ok_or_else(malformed)?);
    let now_ms = RoomReading::active(&app, id).await?.value.now_ms;
    let find = |state: &Ledger| query::turn(state, id, &token, now_ms);
    let mut seen = app.read(Consistency::Stale, find).await?;
    // A visitor gives up their place after this response, so it must not come from an old state.
    if seen.value == Turn::Over {
        seen = app.read(Consistency::Linearizable, find).await?;
    }
    let (status, ends_ms) = match seen.value {
        Turn::Waiting => (TurnStatus::Waiting, None),
        Turn::Called { ends_ms } => (TurnStatus::Called, Some(ends_ms)),
        Turn::Entered { ends_ms } => (TurnStatus::Entered, Some(ends_ms)),
        Turn::Over => (TurnStatus::Over, None),
    };
    Ok(json(StatusCode::OK, &TurnView { status, ends_at: ends_ms.map(rfc3339) }, seen.index))
}

//! Activating and closing a room, for its organiser and for operators.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Command, Edit, RoomEdit};
use holdfast_ledger::entities::{RoomMode, RoomSecrets};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::storage::codec;
use holdfast_model::rooms::{ModeView, RoomView};
use http::{HeaderMap, StatusCode};

use super::status::RoomReading;
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{PathText, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Time};

request! {
    #[schema(as = NewRoom, example = json!({"mode": "anonymous"}))]
    #[serde(rename_all = "camelCase")]
    pub(super) struct RoomBody<'a> {
        /// Omit it to change only `accountsCreatedBefore` of an open room in account mode. That requires cluster version 12.
        mode: Change<ModeView>,
        /// Only in account mode: later accounts get no token.
        accounts_created_before: Change<Time>,
    }
}

impl RoomBody<'_> {
    fn is_cut_off_alone(&self) -> bool {
        self.mode.is_none() && self.accounts_created_before.is_some()
    }

    fn mode(&self) -> Result<RoomMode, ApiError> {
        let mut errors = FieldErrors::default();
        let created_before_ms =
            errors.time_ms(fields::filled(self.accounts_created_before), "accountsCreatedBefore", None);
        let mode = match fields::text(self.mode).as_deref() {
            Some("anonymous") => Some(RoomMode::Anonymous),
            Some("account") => Some(RoomMode::Account { created_before_ms }),
            _ => self.is_cut_off_alone().then_some(RoomMode::Account { created_before_ms }),
        };
        if mode == Some(RoomMode::Anonymous) && created_before_ms.is_some() {
            errors.add("accountsCreatedBefore", "ambiguous", "A cut-off for accounts needs the mode account");
        }
        let mode = errors.require(mode, "mode", "mode is anonymous or account");
        errors.settle(mode)
    }
}

/// Reads a room after a change, and replaces this node's cached status.
async fn changed(app: &App, id: ShowId, index: u64) -> Result<RoomReading, ApiError> {
    let seen = app.read_own(index, |state| RoomReading::read(app, state, id)).await?;
    let found = seen.value.ok_or_else(ApiError::internal)?;
    found.publish(app, seen.index);
    Ok(found)
}

/// `PUT /api/shows/:id/room`: sells a show through a waiting room, or changes the room's mode, as its organiser or as an
/// operator. The room opens with the sale. Its secret survives later requests.
#[utoipa::path(
    put, path = "/api/shows/{id}/room", tag = "shows", security(("session" = [])),
    params(IdempotencyParam),
    request_body = RoomBody, responses((status = 200, description = "The room", body = RoomView))
)]
pub async fn put(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let show = path_id(&id, "id")?;
    let body = body.without_read_only::<RoomBody, RoomView>();
    let sent = body.parse_known::<RoomBody>()?;
    let (mode, keeps_cut_off) = (sent.mode()?, sent.accounts_created_before.is_none());
    let secrets = RoomSecrets { lottery: rand::random(), mailbox_key: rand::random() };
    let edit = match mode {
        RoomMode::Account { created_before_ms } if sent.is_cut_off_alone() => {
            Edit::RoomCutOff { show, created_before_ms }
        }
        _ => Edit::Room(RoomEdit { show, mode, keeps_cut_off, secrets }),
    };
    let request = codec::encode(&("room", show, mode));
    let done = idempotency::once_for(&app, &caller, &headers, &request, edit.into_command()).await??;
    Ok(marked(json(StatusCode::OK, &changed(&app, show, done.index).await?.view(), done.index), done.replayed))
}

/// `DELETE /api/shows/:id/room`: closes the waiting room, so that anybody can order. Its record stays public.
#[utoipa::path(
    delete, path = "/api/shows/{id}/room", tag = "shows", security(("session" = [])), params(IdempotencyParam),
    responses((status = 204, description = "The room is closed"))
)]
pub async fn close(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let show = path_id(&id, "id")?;
    let done = idempotency::once(&app, &caller, &headers, Command::CloseRoom { show }).await??;
    changed(&app, show, done.index).await?;
    Ok(marked(no_content(done.index), done.replayed))
}

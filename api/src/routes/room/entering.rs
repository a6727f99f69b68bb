//! Passes: the exchange of a called token. A request that cannot succeed is rejected by a read, without a log entry.

use std::time::Duration;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{Pass, RoomToken, SignedIn};
use holdfast_ledger::id::{ShowId, UserId};
use holdfast_ledger::outcome::{Refusal, Reply, RoomRefusal};
use holdfast_ledger::query;
use holdfast_model::rooms::RoomStatus;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout};
use utoipa::ToSchema;
use xxhash_rust::xxh3::xxh3_128;

use super::status::RoomReading;
use super::tokens::{optional_caller, verified};
use crate::app::rooms::address_passes::{RoomAddress, share_max};
use crate::app::rooms::pace::PACE_START;
use crate::app::{App, Done, Ledger, Reading, RefusedCommand};
use crate::extract::body::JsonBody;
use crate::extract::session::{self, Caller, Identity};
use crate::extract::{Limited, PathText, idempotency, precondition};
use crate::routes::users::agent_label;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, Members, Raw, path_id};
use crate::wire::headers::json;
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

/// How long a request waits for the next advance of an empty room: a node's report, and then the leader's tick.
const EMPTY_ROOM_WAIT: Duration = Duration::from_secs(3);
const BAD_TOKEN: &str = "This is not a token of this show's waiting room";
const SHARE_IS_FULL: &str =
    "It is your turn, but many people on your network are choosing tickets; wait for one of them";

#[derive(Deserialize, ToSchema)]
#[schema(as = NewPass)]
#[serde(rename_all = "camelCase")]
pub(super) struct PassBody<'a> {
    /// The token from joining the room.
    #[serde(borrow)]
    #[schema(value_type = String)]
    token: Raw<'a>,
    /// `true`: a new guest's session is in the response's body, and no cookie is set.
    #[serde(default)]
    with_token: bool,
}

impl Members for PassBody<'_> {}

/// The right to order tickets of a show that has a waiting room.
#[derive(Serialize, ToSchema)]
#[schema(as = Pass)]
#[serde(rename_all = "camelCase")]
struct PassView {
    #[schema(value_type = EntityId)]
    user_id: UserId,
    rank: String,
    /// Orders that were placed by then keep their own deadline.
    expires_at: Rfc3339,
    /// A new guest's token for `Authorization: Bearer`. Only if the request had `withToken`.
    #[serde(skip_serializing_if = "Option::is_none")]
    session_token: Option<String>,
}

impl PassView {
    fn new(user_id: UserId, pass: Pass) -> PassView {
        PassView { user_id, rank: pass.rank.to_string(), expires_at: rfc3339(pass.expires_ms), session_token: None }
    }
}

/// A request for a pass, after the check of its token.
struct PassRequest {
    show: ShowId,
    user: Option<UserId>,
    token: RoomToken,
    retry: Option<u128>,
}

impl PassRequest {
    async fn refusal(&self, app: &App, consistency: Consistency) -> Result<Reading<Option<Refusal>>, ApiError> {
        let read = |state: &Ledger| {
            let Some(found) = RoomReading::read(app, state, self.show)? else { return Ok(None) };
            let (room, token) = ((self.show, &found.room), (&self.token, self.retry));
            let refusal = query::refusal_of_entrant(state, room, self.user, token, found.now_ms)?;
            Ok(refusal.map(|refusal| found.dead_end().filter(|_| means_wait(&refusal)).unwrap_or(refusal)))
        };
        app.read(consistency, read).await
    }

    /// Rejects the request if a read shows that the command would be refused. In an empty room it waits for its turn.
    async fn check(&self, app: &App, found: &RoomReading) -> Result<(), ApiError> {
        let (room, until) = (&found.room, Instant::now() + EMPTY_ROOM_WAIT);
        let waiting = room.queue.waiting() + app.rooms.unreported(self.show);
        let is_empty = found.status() == RoomStatus::Open
            && waiting <= u64::from(PACE_START)
            && (!room.is_full() || room.counts.unused == 0);
        let not_yet = Some(Refusal::Room(RoomRefusal::NotYourTurn));
        let mut seen = self.refusal(app, Consistency::Stale).await?;
        if is_empty && seen.value == not_yet {
            app.rooms.request_advance(self.show, self.token.issued_ms);
            let uncounted =
                app.read(Consistency::Stale, |state| query::uncounted_ranks(state, self.show, room)).await?;
            // After a restore the room may only look empty.
            let may_be_next = uncounted.value.is_none();
            let left = || until.saturating_duration_since(Instant::now());
            // Raft's own entries advance the applied index, and not the state's.
            let mut applied = seen.index;
            while may_be_next
                && seen.value == not_yet
                && let Ok(index) = timeout(left(), app.node.applied_beyond(applied)).await
            {
                applied = index;
                seen = self.refusal(app, Consistency::Stale).await?;
            }
        }
        // A client gives up after any other refusal, so that must not come from an old state.
        if seen.value.as_ref().is_some_and(|refusal| !means_wait(refusal)) {
            seen = self.refusal(app, Consistency::Linearizable).await?;
        }
        seen.value.map_or(Ok(()), |refusal| Err(RefusedCommand::new(refusal, seen.now_ms, seen.index).into()))
    }

    /// Counts the request against its address's share of the unused passes, if one applies and the pass would be new.
    async fn reserve(&self, app: &App, found: &RoomReading, limited: Limited) -> Result<Option<RoomAddress>, ApiError> {
        let Limited(Some(peer)) = limited else { return Ok(None) };
        let percent = app.read(Consistency::Stale, query::visitor_quotas).await?.value.show_percent_per_address_max;
        let Some(max) = share_max(found.room.pace.unused_max, percent) else { return Ok(None) };
        let address = (self.show, peer.network());
        if app.rooms.address_passes.reserve(&app.node, address, max).await? {
            return Ok(Some(address));
        }
        let has_entered = |state: &Ledger| {
            let Some(room) = query::room(state, self.show)? else { return Ok(false) };
            query::has_entered(state, (self.show, &room), self.user, (&self.token, self.retry), found.now_ms)
        };
        match app.read(Consistency::Stale, has_entered).await?.value {
            false => Err(ApiError::conflict("room_full", SHARE_IS_FULL).member("max", &max).retry_after(2)),
            true => Ok(None),
        }
    }

    /// Proposes the request. Returns the user's pass, and the session if they are a new guest.
    async fn propose(&self, app: &App, actor: Actor, agent: String) -> Result<Entered, ApiError> {
        let command = Command::EnterRoom { show: self.show, token: self.token, agent, retry: self.retry };
        let done = app.propose(actor, None, command).await??;
        let guest = match done.reply {
            Reply::SignedIn { user, session, epoch } => Some(SignedIn { user, session, epoch }),
            _ => None,
        };
        let user = guest.map(|guest| guest.user).or(self.user).ok_or_else(ApiError::internal)?;
        let pass = app.read_own(done.index, |state| query::pass(state, self.show, user, done.now_ms)).await?.value;
        Ok(Entered { user, pass: pass.ok_or_else(ApiError::internal)?, guest, done })
    }
}

/// A request for a pass that the ledger has accepted.
struct Entered {
    user: UserId,
    pass: Pass,
    guest: Option<SignedIn>,
    done: Done,
}

fn means_wait(refusal: &Refusal) -> bool {
    matches!(refusal, Refusal::Room(RoomRefusal::NotYourTurn | RoomRefusal::Full))
}

/// `POST /api/shows/:id/room/passes`: exchanges a token whose rank has been called for a pass. A caller who is not signed
/// in becomes a guest, and needs an `Idempotency-Key` to retry. A user who has a live pass gets it again.
#[utoipa::path(
    post, path = "/api/shows/{id}/room/passes", tag = "shows", security((), ("session" = [])),
    params(IdempotencyParam), request_body = PassBody,
    responses(
        (status = 201, description = "The pass", body = PassView),
        (status = 401, description = "The room is for accounts, and the caller is not signed in", body = Problem),
    )
)]
pub async fn enter(
    State(app): State<App>,
    identity: Identity,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let (show, sent, caller) = (path_id(&id, "id")?, body.parse_known::<PassBody>()?, optional_caller(identity)?);
    let text = fields::text(sent.token).ok_or_else(|| ApiError::bad_field("token", "invalid", BAD_TOKEN))?;
    let retry = idempotency::key(&headers, &[])?.map(|key| xxh3_128(key.key.as_bytes()));
    let found = RoomReading::active(&app, show).await?.value;
    let token = verified(&app, show, &text).await?;
    let token = token.ok_or_else(|| ApiError::bad_field("token", "invalid_token", BAD_TOKEN))?;
    let request = PassRequest { show, user: caller.map(|caller| caller.signed_in.user), token, retry };
    request.check(&app, &found).await?;

    let actor = caller.map_or(Actor::Anonymous, |caller| caller.actor());
    let reserved = request.reserve(&app, &found, limited).await?;
    let entered = request.propose(&app, actor, agent_label(&headers)).await;
    if let Some(address) = reserved {
        app.rooms.address_passes.settle(address, entered.as_ref().ok().map(|entered| entered.user));
    }
    let Entered { user, pass, guest, done } = entered?;
    let mut view = PassView::new(user, pass);
    metrics::counter!("holdfast_room_passes_total").increment(u64::from(done.reply != Reply::Unchanged));
    view.session_token = guest.filter(|_| sent.with_token).map(|guest| session::token(&app, guest));
    let mut response = json(StatusCode::CREATED, &view, done.index);
    if let Some(guest) = guest.filter(|_| !sent.with_token) {
        response.headers_mut().append(header::SET_COOKIE, session::cookie(&app, guest));
    }
    Ok(response)
}

/// `GET /api/shows/:id/room/pass`: the caller's pass, unless it has expired.
#[utoipa::path(
    get, path = "/api/shows/{id}/room/pass", tag = "shows", security(("session" = [])),
    responses((status = 200, description = "The pass", body = PassView))
)]
pub async fn own_pass(State(app): State<App>, caller: Caller, PathText(id): PathText) -> Result<Response, ApiError> {
    let (found, user) = (RoomReading::active(&app, path_id(&id, "id")?).await?.value, caller.signed_in.user);
    let find = |state: &Ledger| query::pass(state, found.id, user, found.now_ms);
    let mut seen = app.read(Consistency::Stale, find).await?;
    // The pass may have been issued through another node a moment ago.
    if seen.value.is_none() && found.room.opened_ms(found.now_ms).is_some() {
        seen = app.read(Consistency::Linearizable, find).await?;
    }
    let missing = || ApiError::not_found("pass_not_found").log_index(seen.index);
    Ok(json(StatusCode::OK, &PassView::new(user, seen.value.ok_or_else(missing)?), seen.index))
}

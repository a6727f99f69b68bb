//! Tokens: a node signs who joined a room and when. Nothing is stored about them.

use axum::extract::State;
use axum::response::Response;
use cookie::time::Duration;
use data_encoding::HEXLOWER;
use holdfast_ledger::entities::{RoomMode, RoomToken, TokenSpan};
use holdfast_ledger::id::{ShowId, UserId};
use holdfast_ledger::limits::ROOM_TURN_MS;
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::query;
use holdfast_raft::node::{Consistency, Unavailable};
use http::{HeaderMap, HeaderValue, StatusCode, header};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::status::RoomReading;
use crate::app::token::Purpose;
use crate::app::{App, Reading};
use crate::extract::session::{self, Caller, Identity};
use crate::extract::{Limited, PathText, idempotency, precondition};
use crate::wire::cookies;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::{IdempotencyParam, Problem};

/// How long after the opening, or after joining later, a browser keeps its token, in seconds.
const COOKIE_TTL_S: u64 = 2 * 24 * 3_600;

#[derive(Serialize, Deserialize)]
struct Claims {
    show: ShowId,
    /// The subject, in hex.
    sub: String,
    /// Milliseconds since the Unix epoch.
    at: u64,
}

/// A place in a waiting room.
#[derive(Serialize, ToSchema)]
#[schema(as = RoomToken)]
#[serde(rename_all = "camelCase")]
struct TokenView<'a> {
    /// Keep it secret: in an anonymous room, the first who presents it gets the pass.
    token: &'a str,
    /// 16 bytes in hex. With the room's secret, they decide the lot.
    subject: &'a str,
    issued_at_ms: u64,
    /// Missing until the room opens.
    #[serde(skip_serializing_if = "Option::is_none")]
    rank: Option<String>,
}

/// Returns the name of the cookie with a browser's token for this show.
pub fn cookie_name(app: &App, show: impl std::fmt::Display) -> String {
    format!("{}room-{show}", if app.is_https() { "__Host-" } else { "" })
}

/// Returns the caller, if there is one. A session that cannot be looked up is an error, so that nobody becomes a guest by
/// accident.
pub(super) fn optional_caller(identity: Identity) -> Result<Option<Caller>, ApiError> {
    match identity {
        Identity::SignedIn(caller) => Ok(Some(caller)),
        Identity::Unknown(error) => Err(error),
        Identity::Anonymous | Identity::Service(_) => Ok(None),
    }
}

/// Returns the content of a token that a node has signed for this show.
pub(super) async fn verified(app: &App, show: ShowId, token: &str) -> Result<Option<RoomToken>, ApiError> {
    let claims: Option<Claims> = session::read_token(app, Purpose::Room, token).await?;
    Ok(claims.filter(|claims| claims.show == show).and_then(|claims| {
        let subject = HEXLOWER.decode(claims.sub.as_bytes()).ok()?.try_into().ok()?;
        Some(RoomToken { subject, issued_ms: claims.at })
    }))
}

/// Returns the time of a new token. A node that is cut off issues none, because the room may have changed. Neither does
/// one that has not learned the cluster's time since its start, because its last entry may be old.
fn issue_time_ms(app: &App, found: &RoomReading) -> Result<u64, ApiError> {
    if !app.is_cut_off() && app.node.agreed_time_ms() > 0 {
        return Ok(found.now_ms);
    }
    if at_work(Bug::CutOffNodeBackdates) { Ok(found.ledger_ms) } else { Err(Unavailable::NoLeader.into()) }
}

/// Returns a new token for this caller. `key`: the request's idempotency key.
async fn draw(
    app: &App,
    found: &RoomReading,
    (user, Limited(peer)): (Option<UserId>, Limited),
    key: Option<&str>,
) -> Result<RoomToken, ApiError> {
    let required = app.read(Consistency::Stale, |state| query::token_subject(state, &found.room, user)).await?;
    let subject = required.value.map_err(|refusal| refused(&refusal, found.now_ms))?;
    if let (None, Some(peer)) = (subject, peer) {
        app.limiter.room_tokens(peer).check()?;
    }
    // With the sender in it, a key that is easy to guess gives nobody else this place.
    let of_key = |key: &str| {
        let sender = user.map_or_else(|| HEXLOWER.encode(&peer.map_or([0; 8], |it| it.network())), |id| id.to_string());
        found.room.subject_of_request(format!("{sender} {key}").as_bytes())
    };
    let subject = subject.or_else(|| key.map(of_key)).unwrap_or_else(rand::random);
    Ok(RoomToken { subject, issued_ms: issue_time_ms(app, found)? })
}

/// Adds a token to the queue. A repeat of a lot, or of an account within one turn, is no further person: the frontier
/// only has to pass it.
fn count(app: &App, found: &RoomReading, token: &RoomToken, has_key: bool) {
    let time_ms = if found.room.opened_ms(token.issued_ms).is_some() { token.issued_ms } else { 0 };
    let may_repeat = found.room.mode != RoomMode::Anonymous || (has_key && time_ms == 0);
    let is_repeat = may_repeat && app.rooms.is_repeat(&token.subject, time_ms.div_ceil(ROOM_TURN_MS));
    app.rooms.count(found.id, TokenSpan { first_ms: time_ms, last_ms: time_ms, tokens: u32::from(!is_repeat) });
}

/// `POST /api/shows/:id/room/tokens`: joins the waiting room. Tokens from before its opening rank by lot, and later ones by
/// time. The token is also set as a cookie. A retry with the same `Idempotency-Key`, from the same user or else the same
/// address, gets the same subject and so the same lot. After the opening, it has the time of the retry.
#[utoipa::path(
    post, path = "/api/shows/{id}/room/tokens", tag = "shows", security((), ("session" = [])), params(IdempotencyParam),
    responses(
        (status = 201, description = "The token", body = TokenView),
        (status = 401, description = "The room is for accounts, and the caller is not signed in", body = Problem),
    )
)]
pub async fn issue(
    State(app): State<App>,
    identity: Identity,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let user = optional_caller(identity)?.map(|caller| caller.signed_in.user);
    let Reading { value: found, index, .. } = RoomReading::active(&app, path_id(&id, "id")?).await?;
    if let Some(refusal) = found.dead_end() {
        return Err(refused(&refusal, found.now_ms).log_index(index));
    }
    let key = idempotency::key(&headers, &[])?.map(|key| key.key);
    let drawn = draw(&app, &found, (user, limited), key.as_deref()).await?;
    count(&app, &found, &drawn, key.is_some());
    metrics::counter!("holdfast_room_tokens_total").increment(1);

    let claims = Claims { show: found.id, sub: HEXLOWER.encode(&drawn.subject), at: drawn.issued_ms };
    let token = app.tokens.sign(Purpose::Room, &claims, app.now_s(), None);
    let rank = found.room.rank(&drawn, found.ledger_ms).map(|rank| rank.to_string());
    let view = TokenView { token: &token, subject: &claims.sub, issued_at_ms: claims.at, rank };
    let mut response = json(StatusCode::CREATED, &view, index);
    let until_opening_ms = found.room.opens_ms.unwrap_or(0).saturating_sub(found.now_ms);
    let cookie = cookie(&app, found.id, &token, until_opening_ms).expect("a compact JWS is a header value");
    response.headers_mut().append(header::SET_COOKIE, cookie);
    Ok(response)
}

/// Returns the cookie with which a browser keeps its token; `None` if the token is no header value.
pub fn cookie(app: &App, show: impl std::fmt::Display, token: &str, until_opening_ms: u64) -> Option<HeaderValue> {
    let lifetime = Duration::seconds((until_opening_ms / 1_000 + COOKIE_TTL_S) as i64);
    cookies::to_header(cookies::build(&cookie_name(app, show), token).secure(app.is_https()).max_age(lifetime))
}

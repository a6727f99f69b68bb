//! The page on which a buyer waits. It reads only the status document and the token in the browser's cookie, and the
//! token's turn once that has been called.
//!
//! The token's signature is not checked for display: a forged one gains nothing but a wrong page. Without JavaScript the
//! page reloads itself; with it, `assets/room.js` polls the status document.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use data_encoding::HEXLOWER;
use holdfast_api::app::signing_key::base64url_decode;
use holdfast_api::for_pages::{cookies, room_cookie, room_cookie_name};
use holdfast_language::t;
use holdfast_ledger::entities::RoomToken;
use holdfast_ledger::limits::ROOM_TURN_MS;
use holdfast_model::rooms::{Position, TurnStatus, TurnView};
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use serde_json::json;
use xxhash_rust::xxh3::xxh3_128;

use super::admission::{Opening, pass_expiry_ms};
use super::view::{Room, opening, read_room, route};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::Form;
use crate::ui::money::Count;
use crate::ui::money::Grouped;
use crate::ui::visit::{Visit, go};
use crate::ui::when::{self, MomentExt};

/// The bounds of the interval at which a browser without JavaScript reloads the page, in seconds.
const RELOAD_S_MIN: u64 = 5;
const RELOAD_S_MAX: u64 = 30;
/// Rejections after which only a new token helps.
const SPENT: [&str; 4] = ["turn_missed", "rank_used", "foreign_token", "invalid_token"];
const TURN_IS_OVER: &str = "room-turn-over-join-waiting";

#[derive(Template)]
#[template(path = "room.html")]
struct RoomPage {
    chrome: Chrome,
    room: Room,
    /// `join`, `lottery`, `line`, `turn` or `sold_out`.
    phase: &'static str,
    token: Option<RoomToken>,
    ahead: Count,
    opening: Option<Opening>,
    /// The time that is left to take the turn, in seconds.
    turn_left_s: u64,
    alert: String,
}

impl RoomPage {
    fn is(&self, phase: &str) -> bool {
        self.phase == phase
    }

    fn receipt(&self) -> Option<String> {
        self.token.as_ref().map(receipt)
    }

    fn turn_message(&self) -> String {
        when::duration(self.turn_left_s)
    }

    fn wait_s(&self) -> u64 {
        match &self.opening {
            Some(opening) => opening.left_s,
            None => self.ahead.0 / u64::from(self.room.pace.max(1)),
        }
    }

    /// `assets/room.js` has the same words.
    fn wait_message(&self) -> String {
        match self.wait_s().div_ceil(60) {
            _ if self.room.is("paused") => t!("room-wait-unknown").into(),
            0 | 1 => t!("room-under-a-minute").into(),
            minutes => t!("count-min", count = minutes),
        }
    }

    fn reload_s(&self) -> Option<u64> {
        (self.is("lottery") || self.is("line")).then(|| (self.wait_s() / 4).clamp(RELOAD_S_MIN, RELOAD_S_MAX))
    }
}

/// Returns what has become of a token that was called.
async fn read_turn(visit: &Visit, show: &str, token: &RoomToken) -> Option<TurnView> {
    visit.api.get(format!("{}/turn?receipt={}", route(show), receipt(token))).uncounted().json().await.ok()
}

/// Returns a token's subject and time, from which anybody can compute its rank.
fn receipt(token: &RoomToken) -> String {
    format!("{}-{}", HEXLOWER.encode(&token.subject), token.issued_ms)
}

/// Returns the browser's token for this show.
fn cookie<'a>(visit: &Visit, headers: &'a HeaderMap, show: &str) -> Option<&'a str> {
    cookies::get(headers, &room_cookie_name(&visit.pages.app, show))
}

fn unverified(token: &str) -> Option<RoomToken> {
    #[derive(Deserialize)]
    struct Claims {
        sub: String,
        at: u64,
    }
    let Claims { sub, at } = serde_json::from_slice(&base64url_decode(token.split('.').nth(1)?)?).ok()?;
    Some(RoomToken { subject: HEXLOWER.decode(sub.as_bytes()).ok()?.try_into().ok()?, issued_ms: at })
}

fn to_show(id: &str, rest: &str) -> Response {
    go(&format!("/shows/{}{rest}", encoded(id)))
}

/// Responds with the page for this token, and with the reason why a form was rejected.
async fn render(
    visit: &Visit,
    id: &str,
    token: Option<&str>,
    error: Option<&PageError>,
) -> Result<Response, PageError> {
    let Some(room) = read_room(&visit.api, id).await?.filter(|room| !room.is("closed")) else {
        return Ok(to_show(id, ""));
    };
    let (signed, now_ms) = (token, visit.now_ms());
    let token = signed.and_then(unverified);
    let position = token.map(|token| room.position(&token));
    let turn = match (&token, &position) {
        (Some(token), Some(Some(Position::Called))) => read_turn(visit, id, token).await,
        _ => None,
    };
    if turn.as_ref().is_some_and(|turn| turn.status == TurnStatus::Entered) && pass_expiry_ms(visit, id).await.is_some()
    {
        return Ok(to_show(id, ""));
    }
    let is_over = turn.as_ref().is_some_and(|turn| turn.status == TurnStatus::Over);
    let (phase, ahead) = match position {
        _ if room.is("sold_out") => ("sold_out", 0),
        _ if is_over => ("join", 0),
        None => ("join", 0),
        Some(None) => ("lottery", 0),
        Some(Some(Position::Behind(ahead))) => ("line", ahead),
        Some(Some(Position::Called)) => ("turn", 0),
    };
    let alert = error.map(PageError::message).or(is_over.then_some(t!(TURN_IS_OVER))).filter(|_| phase != "sold_out");
    let shown = RoomPage {
        chrome: Chrome::new(visit, "home"),
        phase,
        token,
        ahead: Count(ahead),
        opening: opening(&room, now_ms),
        turn_left_s: turn.and_then(|turn| turn.ends_at?.ms()).map_or(ROOM_TURN_MS, |ms| ms.saturating_sub(now_ms))
            / 1_000,
        alert: alert.unwrap_or_default().to_string(),
        room,
    };
    let mut response = page(error.map_or(StatusCode::OK, |error| error.status), &shown)?;
    if let Some(seconds) = error.and_then(|error| error.retry_after_s) {
        response.headers_mut().insert(header::RETRY_AFTER, seconds.into());
    }
    // The opening may have been postponed beyond the cookie's end.
    let renewed = signed.zip(shown.opening.as_ref());
    if let Some(renewed) =
        renewed.and_then(|(token, at)| room_cookie(&visit.pages.app, shown.room.show_id, token, at.left_s * 1_000))
    {
        response.headers_mut().append(header::SET_COOKIE, renewed);
    }
    Ok(response)
}

/// Explains a rejection on the room's page, if it is about the room or the account.
async fn rejected(visit: &Visit, id: &str, token: Option<&str>, error: PageError) -> Result<Response, PageError> {
    let is_spent = SPENT.contains(&error.code());
    if !(is_spent
        || error.is_correctable()
        || error.is_transient()
        || ["account_too_new", "room_not_found"].contains(&error.code()))
    {
        return Err(error);
    }
    render(visit, id, token.filter(|_| !is_spent), Some(&error)).await
}

/// Requests a pass. The token is its own idempotency key, so a browser that lost the response gets the same guest again.
async fn request_pass(visit: &Visit, id: &str, token: &str) -> Result<(), PageError> {
    let key = format!("room-{:032x}", xxh3_128(token.as_bytes()));
    visit.api.post(format!("{}/passes", route(id)), json!({ "token": token })).once(&key).send().await.map(drop)
}

/// `GET /shows/{id}/room`
pub async fn show(visit: Visit, Path(id): Path<String>, headers: HeaderMap) -> Result<Response, PageError> {
    render(&visit, &id, cookie(&visit, &headers, &id), None).await
}

/// `POST /shows/{id}/room/join`: gets a token, and goes straight through an empty room. A browser that has a token keeps
/// its place, unless that is spent.
pub async fn join(visit: Visit, Path(id): Path<String>, headers: HeaderMap, form: Form) -> Result<Response, PageError> {
    #[derive(Deserialize)]
    struct Issued {
        token: String,
    }
    let kept = cookie(&visit, &headers, &id).and_then(unverified).filter(|_| form.get("again").is_empty());
    if let Some(token) = kept
        && !read_turn(&visit, &id, &token).await.is_some_and(|turn| turn.status == TurnStatus::Over)
    {
        return Ok(to_show(&id, "/room"));
    }
    match visit.api.post(format!("{}/tokens", route(&id)), json!({})).json().await {
        Ok(Issued { token }) if request_pass(&visit, &id, &token).await.is_ok() => Ok(to_show(&id, "")),
        Ok(_) => Ok(to_show(&id, "/room")),
        Err(error) => rejected(&visit, &id, None, error).await,
    }
}

/// `POST /shows/{id}/room/enter`: exchanges the browser's token for a pass, and leads to the tickets.
pub async fn enter(visit: Visit, Path(id): Path<String>, headers: HeaderMap, _: Form) -> Result<Response, PageError> {
    let Some(token) = cookie(&visit, &headers, &id) else { return Ok(to_show(&id, "/room")) };
    match request_pass(&visit, &id, token).await {
        Ok(()) => Ok(to_show(&id, "")),
        Err(error) => rejected(&visit, &id, Some(token), error).await,
    }
}

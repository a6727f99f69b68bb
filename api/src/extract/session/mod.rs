//! Authentication: the token in a cookie or in `Authorization: Bearer`, and its session or API key.
//!
//! A valid signature is not enough. Each request looks up the session, the user's epoch and a ban in this node's state.
//! The id of a session contains the log index that created it. If this node has not applied that index yet, the request
//! waits for it.

pub mod api_key;
pub mod client;
pub(crate) mod credential;
pub mod secrets;

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use axum::extract::FromRequestParts;
use cookie::time::OffsetDateTime;
use holdfast_ledger::command::{Actor, Service};
use holdfast_ledger::entities::{ApiKey, ApiVersion, KeyHolder, Language, Principal, Scopes, SignedIn, Workplace};
use holdfast_ledger::id::{ApiKeyId, SessionId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::request::Parts;
use http::{HeaderMap, HeaderValue, header};
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use crate::app::route_rules::Need;
use crate::app::token::{Purpose, Verified};
use crate::app::{App, Ledger};
use crate::wire::cookies;
use crate::wire::error::ApiError;
use crate::wire::headers::ORGANISER_ID;

/// The cookie's name over plain HTTP, and over HTTPS, where browsers bind the prefix to this host.
const COOKIE: &str = "session";
const COOKIE_HTTPS: &str = "__Host-session";
/// The timeout for this node to apply the entry that created a request's session.
const SESSION_WAIT: Duration = Duration::from_secs(2);

/// A signed-in user, or a client that acts for a user with an API key.
#[derive(Debug, Clone, Copy)]
pub struct Caller {
    /// For an API key, the key's id takes the place of the session's id.
    pub signed_in: SignedIn,
    /// When the token was issued, in seconds since the Unix epoch. For an API key, which does not expire, the current
    /// time.
    pub issued_s: u64,
    /// The token came in a cookie, which browsers add automatically.
    pub by_cookie: bool,
    /// The API key, if the caller used one.
    key: Option<KeyHolder>,
    language: Option<Language>,
    workplace: Workplace,
    /// The scopes of the API key. A session needs none.
    scopes: Option<Scopes>,
    /// The version of the API to which the key is pinned.
    pub pinned_version: Option<ApiVersion>,
    /// `false` for an API key without the scope `sell`, from which [`secrets`] withholds buyers and codes.
    sees_secrets: bool,
    is_by_link: bool,
}

impl Caller {
    fn new(verified: &Verified, by_cookie: bool) -> Caller {
        Caller {
            signed_in: verified.signed_in,
            issued_s: verified.issued_s,
            by_cookie,
            key: None,
            scopes: None,
            pinned_version: None,
            workplace: Workplace::Chosen,
            sees_secrets: true,
            is_by_link: false,
            language: None,
        }
    }

    fn program((holder, key): (KeyHolder, ApiKey), now_s: u64) -> Caller {
        let signed_in = SignedIn { user: holder.user, session: SessionId(holder.key.0), epoch: 0 };
        Caller {
            signed_in,
            issued_s: now_s,
            by_cookie: false,
            key: Some(holder),
            scopes: Some(key.scopes),
            pinned_version: key.tagged.api_version,
            workplace: key.workplace(),
            sees_secrets: key.scopes.sell,
            is_by_link: false,
            language: None,
        }
    }

    pub fn actor(&self) -> Actor {
        let actor = match (self.key, self.workplace) {
            (Some(holder), _) => Actor::ApiKey(holder),
            (None, Workplace::Named(organiser)) => Actor::ForOrganiser { signed_in: self.signed_in, organiser },
            (None, _) => Actor::User(self.signed_in),
        };
        actor.in_language(self.language)
    }

    pub fn principal(&self) -> Principal {
        Principal { user: self.signed_in.user, workplace: self.workplace }
    }

    /// Returns the same session as that of one of the guests that it has created.
    pub fn as_holder(self, user: UserId) -> Caller {
        let epoch = if user == self.signed_in.user { self.signed_in.epoch } else { 0 };
        Caller { signed_in: SignedIn { user, epoch, ..self.signed_in }, ..self }
    }

    /// Returns the caller in the copy of their session that an order's link has made.
    pub(super) fn by_link(self, signed_in: SignedIn) -> Caller {
        Caller { signed_in, is_by_link: true, ..self }
    }

    /// Returns whether the caller has the request's order only by its emailed link.
    pub fn is_by_link(&self) -> bool {
        self.is_by_link
    }

    /// Returns the caller of a page, whose URL may name an organiser. Only a cookie signs in to pages.
    pub fn of_page(self, organiser: Option<UserId>) -> Option<Caller> {
        self.by_cookie.then_some(Caller { workplace: organiser.map_or(Workplace::Chosen, Workplace::Named), ..self })
    }

    /// Returns the caller with the organiser that their request names. A key can only name its own.
    fn for_organiser(self, headers: &HeaderMap) -> Result<Caller, ApiError> {
        let Some(named) = headers.get(ORGANISER_ID) else { return Ok(self) };
        let named = named.to_str().ok().and_then(|id| id.trim().parse().ok());
        let named =
            named.ok_or_else(|| ApiError::bad_field("Organiser-Id", "malformed_id", "Must be an organiser's id"))?;
        match self.key {
            None => Ok(Caller { workplace: Workplace::Named(named), ..self }),
            Some(_) if self.workplace == Workplace::OfKey(named) => Ok(self),
            Some(_) => {
                Err(ApiError::forbidden("key_for_other_organiser", "This API key was not created for that organiser"))
            }
        }
    }

    /// Returns 403 for an API key without a scope, where that depends on the request's entity.
    pub fn check_scope(&self, need: Need) -> Result<(), ApiError> {
        self.scopes.map_or(Ok(()), |scopes| need.check(scopes))
    }

    /// Returns whether the caller used an API key.
    pub fn is_program(&self) -> bool {
        self.key.is_some()
    }
}

/// The result of authentication. The outermost middleware adds it to every request.
#[derive(Debug, Clone)]
pub enum Identity {
    /// No token, or none that is valid.
    Anonymous,
    SignedIn(Caller),
    /// A service with its own signing key.
    Service(Service),
    /// A token whose session could not be looked up, or an API key that does not allow the request.
    Unknown(ApiError),
}

impl Identity {
    pub fn caller(&self) -> Option<&Caller> {
        match self {
            Identity::SignedIn(caller) => Some(caller),
            _ => None,
        }
    }
}

/// The state of a session on this node.
enum SessionState {
    Holds,
    Over,
    /// This node has not applied the entry that created the session yet.
    NotYetHere,
}

/// Authenticates a request. Every request passes through here, so no route can forget to check an API key's scopes.
///
/// `key` is the request's API key, if the rate limits have just looked it up.
pub async fn identify(app: &App, parts: &Parts, key: Option<(KeyHolder, ApiKey)>) -> Identity {
    let Some((token, by_cookie)) = token_of(app, &parts.headers) else { return Identity::Anonymous };
    if let Some(key_id) = service_key_id(app, token, by_cookie) {
        return match verify_service(app, token, &key_id).await {
            Ok(service) => service.map_or(Identity::Anonymous, Identity::Service),
            Err(error) => Identity::Unknown(error),
        };
    }
    let found = if !by_cookie && api_key::is_token(token) {
        let need = app.routes.of(parts).need;
        let found = api_key::look_up(app, token, key, need).await;
        found.map(|found| found.map(|holder| Caller::program(holder, app.now_s())))
    } else {
        look_up_token(app, token).await.map(|found| found.map(|verified| Caller::new(&verified, by_cookie)))
    };
    match found {
        Ok(Some(caller)) => Caller { language: super::language::of_request(&parts.headers), ..caller }
            .for_organiser(&parts.headers)
            .map_or_else(Identity::Unknown, Identity::SignedIn),
        Ok(None) => Identity::Anonymous,
        Err(error) => Identity::Unknown(error),
    }
}

/// Returns the service that signed a request, using the keys that this node knows. It runs before rate limiting, so it
/// verifies one signature and contacts no other node.
pub async fn service(app: &App, headers: &HeaderMap) -> Option<Service> {
    let (token, by_cookie) = token_of(app, headers)?;
    let key_id = service_key_id(app, token, by_cookie)?;
    let key = app.read(Consistency::Stale, |state: &Ledger| query::service_key(state, &key_id)).await.ok()?.value?;
    app.service_tokens.signed_by(token, &key, &app.settings.issuer, app.now_s())
}

/// Returns the id of the key that a service's token names. The header of a user's known token is not decoded.
fn service_key_id(app: &App, token: &str, by_cookie: bool) -> Option<Arc<str>> {
    if by_cookie || app.tokens.remembered(token).is_some() { None } else { app.service_tokens.key_id(token) }
}

/// Returns the service that has signed a token; `None` if the token is not valid.
async fn verify_service(app: &App, token: &str, key_id: &str) -> Result<Option<Service>, ApiError> {
    let find = |state: &Ledger| query::service_key(state, key_id);
    let key = match app.read(Consistency::Stale, find).await?.value {
        Some(key) => Some(key),
        // A key that was just registered may not be replicated to this node yet.
        None => app.read(Consistency::Linearizable, find).await?.value,
    };
    Ok(key.and_then(|key| app.service_tokens.signed_by(token, &key, &app.settings.issuer, app.now_s())))
}

/// Returns a request's token if its signature and its session are valid. The token may have expired: the expiry bounds
/// how long other services trust it offline, but this node looks up the session each time.
pub async fn look_up(app: &App, headers: &HeaderMap) -> Result<Option<Verified>, ApiError> {
    let Some((token, _)) = token_of(app, headers) else { return Ok(None) };
    look_up_token(app, token).await
}

async fn look_up_token(app: &App, token: &str) -> Result<Option<Verified>, ApiError> {
    let Some(verified) = verify(app, token).await? else { return Ok(None) };
    Ok(counts(app, &verified).await?.then_some(verified))
}

/// Returns the caller of a request whose token is valid except for its epoch. The ledger accepts the request only if it
/// is a retry of the one that started the current epoch.
pub async fn superseded(app: &App, headers: &HeaderMap) -> Result<Option<Caller>, ApiError> {
    let Some((token, by_cookie)) = token_of(app, headers) else { return Ok(None) };
    let Some(verified) = verify(app, token).await? else { return Ok(None) };
    let SignedIn { user, session, .. } = verified.signed_in;
    let is_there = app.read(Consistency::Stale, |state| query::session(state, user, session)).await?.value.is_some();
    let caller = Caller::new(&verified, by_cookie);
    Ok((is_there && !verified.is_expired(app.now_s())).then_some(caller))
}

/// Returns the user for whom the request's session token was signed, even if the session has ended.
pub async fn token_owner(app: &App, headers: &HeaderMap) -> Result<Option<UserId>, ApiError> {
    let Some((token, _)) = token_of(app, headers) else { return Ok(None) };
    Ok(verify(app, token).await?.map(|verified| verified.signed_in.user))
}

async fn verify(app: &App, token: &str) -> Result<Option<Verified>, ApiError> {
    if let Some(verified) = app.tokens.remembered(token) {
        return Ok(Some(verified));
    }
    let Some((key_id, key)) = key_of(app, token).await? else { return Ok(None) };
    Ok(app.tokens.verify(token, &key_id, &key))
}

/// Returns the claims of a token for `purpose`; `None` if it is forged, expired, for another purpose, or malformed.
pub async fn read_token<T: DeserializeOwned>(app: &App, purpose: Purpose, token: &str) -> Result<Option<T>, ApiError> {
    Ok(read_dated_token(app, purpose, token).await?.map(|(claims, _)| claims))
}

/// Like [`read_token`], and also returns when the token was signed, in seconds since the Unix epoch.
pub async fn read_dated_token<T: DeserializeOwned>(
    app: &App,
    purpose: Purpose,
    token: &str,
) -> Result<Option<(T, u64)>, ApiError> {
    let Some((_, key)) = key_of(app, token).await? else { return Ok(None) };
    Ok(app.tokens.read(purpose, token, &key, app.now_s()))
}

/// Returns the id and the public key that a token names, if it is the key of a node.
async fn key_of(app: &App, token: &str) -> Result<Option<(String, Vec<u8>)>, ApiError> {
    let Some(key_id) = app.tokens.key_id(token) else { return Ok(None) };
    let find = |state: &Ledger| query::node_key(state, &key_id);
    let key = match app.read(Consistency::Stale, find).await?.value {
        Some(key) => Some(key),
        // The key of a node that has just joined may not be replicated to this node yet.
        None => app.read(Consistency::Linearizable, find).await?.value,
    };
    Ok(key.map(|key| (key_id, key.public_key)))
}

/// Returns whether a token's session is still valid, and its key still trusted, as far as this node knows.
async fn counts(app: &App, verified: &Verified) -> Result<bool, ApiError> {
    settled(app, verified.signed_in, |state| state_of_token(state, verified)).await
}

fn state_of_token(state: &Ledger, verified: &Verified) -> Result<SessionState, StoreError> {
    // A request looks its token up several times, and a page makes several requests, mostly at one index.
    let index = state.meta().index;
    if index > 0 && verified.valid_at.load(Ordering::Relaxed) == index {
        return Ok(SessionState::Holds);
    }
    let session = standing(state, verified.signed_in)?;
    if !matches!(session, SessionState::Holds) {
        return Ok(session);
    }
    // A key that this node has not applied yet is not retired: it has just verified the token.
    if query::node_key(state, &verified.key_id)?.is_some_and(|key| key.retired_ms.is_some()) {
        return Ok(SessionState::Over);
    }
    verified.valid_at.store(index, Ordering::Relaxed);
    Ok(SessionState::Holds)
}

/// Returns whether a session or an API key is still valid, as far as this node knows.
pub async fn holds(app: &App, signed_in: SignedIn) -> Result<bool, ApiError> {
    settled(app, signed_in, |state| standing(state, signed_in)).await
}

/// Looks up the state of a session. If this node has not applied the session yet, waits for it.
async fn settled(
    app: &App,
    signed_in: SignedIn,
    find: impl Fn(&Ledger) -> Result<SessionState, StoreError> + Send + Sync,
) -> Result<bool, ApiError> {
    match app.node.read(Consistency::Stale, &find).await? {
        SessionState::Holds => return Ok(true),
        SessionState::Over => return Ok(false),
        SessionState::NotYetHere => {}
    }
    let made_at = Consistency::AtLeast(signed_in.session.0.log_index());
    match timeout(SESSION_WAIT, app.node.read(made_at, &find)).await {
        Ok(standing) => Ok(matches!(standing?, SessionState::Holds)),
        Err(_) => Err(ApiError::undone("not_caught_up", "This node has not caught up with your session yet")),
    }
}

fn standing(state: &Ledger, signed_in: SignedIn) -> Result<SessionState, StoreError> {
    let Some(session) = query::session(state, signed_in.user, signed_in.session)? else {
        // Ids are unique, so no session has the id of a key. A key's row is deleted when the key is revoked or its
        // account is erased.
        if query::api_key(state, signed_in.user, ApiKeyId(signed_in.session.0))?.is_some() {
            return Ok(SessionState::Holds);
        }
        let arrived = state.meta().index >= signed_in.session.0.log_index();
        return Ok(if arrived { SessionState::Over } else { SessionState::NotYetHere });
    };
    let user = query::user(state, signed_in.user)?;
    let good = user.is_some_and(|user| user.accepts(&signed_in, &session, state.meta().version, state.meta().now_ms));
    Ok(if good { SessionState::Holds } else { SessionState::Over })
}

/// Returns the token of a request, and whether it came in a cookie. A bearer token has priority. Over HTTPS only the
/// `__Host-` cookie is accepted, which no other host of the domain can set.
fn token_of<'a>(app: &App, headers: &'a HeaderMap) -> Option<(&'a str, bool)> {
    if let Some(token) = bearer_token(headers) {
        return Some((token, false));
    }
    Some((cookies::get(headers, cookie_name(app))?, true))
}

/// Returns the token in `Authorization: Bearer`. Other schemes are meant for a proxy in front of this server, and are
/// ignored.
pub fn bearer_token(headers: &HeaderMap) -> Option<&str> {
    let values = headers.get_all(header::AUTHORIZATION).iter().filter_map(|value| value.to_str().ok());
    let mut parts = values.map(|value| value.trim().split_once(' ').unwrap_or((value.trim(), "")));
    parts.find(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer")).map(|(_, token)| token.trim())
}

fn is_session_cookie(name: &str) -> bool {
    name == COOKIE || name == COOKIE_HTTPS
}

/// Returns whether a response sets or clears the session's cookie.
pub fn is_set_in(headers: &HeaderMap) -> bool {
    let mut set = headers.get_all(header::SET_COOKIE).iter().filter_map(cookies::from_header);
    set.any(|cookie| is_session_cookie(cookie.name()))
}

/// Replaces the cookie of a request by a fresh one, for the handlers that follow.
pub fn replace_cookie(headers: &mut HeaderMap, set_cookie: &HeaderValue) {
    let others = cookies::all(headers).filter(|cookie| !is_session_cookie(cookie.name()));
    let all = cookies::from_header(set_cookie).into_iter().chain(others);
    let pairs: Vec<String> = all.map(|cookie| cookie.stripped().to_string()).collect();
    if let Ok(line) = HeaderValue::try_from(pairs.join("; ")) {
        headers.insert(header::COOKIE, line);
    }
}

/// Returns a fresh token for the session.
pub fn token(app: &App, signed_in: SignedIn) -> String {
    app.tokens.issue(signed_in, app.now_s(), app.settings.token_ttl_s)
}

/// Returns a `Set-Cookie` with a fresh token for the session.
pub fn cookie(app: &App, signed_in: SignedIn) -> HeaderValue {
    let token = token(app, signed_in);
    let cookie = cookies::build(cookie_name(app), &token).secure(app.is_https());
    cookies::to_header(cookie).expect("a compact JWS is a header value")
}

/// Returns a `Set-Cookie` that deletes the cookie.
pub fn cookie_cleared(app: &App) -> HeaderValue {
    let cookie = cookies::build(cookie_name(app), "").secure(app.is_https()).expires(OffsetDateTime::UNIX_EPOCH);
    cookies::to_header(cookie).expect("constants are a header value")
}

/// Returns the name of the session's cookie.
pub fn cookie_name(app: &App) -> &'static str {
    if app.is_https() { COOKIE_HTTPS } else { COOKIE }
}

impl FromRequestParts<App> for Identity {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _app: &App) -> Result<Identity, Infallible> {
        Ok(parts.extensions.get().cloned().unwrap_or(Identity::Anonymous))
    }
}

impl FromRequestParts<App> for Caller {
    type Rejection = ApiError;

    /// Returns 401 for callers who are not signed in, and 403 for an API key that does not allow the request.
    async fn from_request_parts(parts: &mut Parts, _app: &App) -> Result<Caller, ApiError> {
        match parts.extensions.get() {
            Some(Identity::SignedIn(caller)) => Ok(*caller),
            Some(Identity::Unknown(error)) => Err(error.clone()),
            Some(Identity::Anonymous | Identity::Service(_)) | None => Err(ApiError::not_signed_in()),
        }
    }
}

//! Queries about users: their data, sessions, requests, API keys, and idempotency keys.

use super::pages::id_at_end;
use crate::email;
use crate::entities::{ApiKey, Bootstrap, IdempotencyRecord, Personal, Request, Session, User};
use crate::id::{ApiKeyId, RequestId, SessionId, UserId};
use crate::limits::{API_KEYS_PER_USER_MAX, SESSIONS_PER_USER_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::decode;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

pub fn user<S: Read>(state: &State<S>, id: UserId) -> Result<Option<User>, StoreError> {
    state.row(Table::Users, id.as_bytes())
}

/// Returns the personal data of a user, or `None` if it was erased.
pub fn personal<S: Read>(state: &State<S>, id: UserId) -> Result<Option<Personal>, StoreError> {
    state.row(Table::Personal, id.as_bytes())
}

/// Returns the account with this address, regardless of case.
pub fn user_by_email<S: Read>(state: &State<S>, email: &str) -> Result<Option<(UserId, User, Personal)>, StoreError> {
    let Some(id) = state.row::<UserId>(Table::UsersByEmail, email::folded(email).as_bytes())? else {
        return Ok(None);
    };
    let user = state.row_required(Table::Users, id.as_bytes())?;
    let personal = state.row_required(Table::Personal, id.as_bytes())?;
    Ok(Some((id, user, personal)))
}

pub fn session<S: Read>(state: &State<S>, user: UserId, session: SessionId) -> Result<Option<Session>, StoreError> {
    state.row(Table::Sessions, &keys::pair(user.0, session.0))
}

/// Returns all live sessions of a user, oldest first.
pub fn sessions_of_user<S: Read>(state: &State<S>, user: UserId) -> Result<Vec<(SessionId, Session)>, StoreError> {
    let (from, to) = (user.as_bytes(), prefix_end(user.as_bytes()));
    let limit = SESSIONS_PER_USER_MAX as usize;
    let rows = state.store().range(Table::Sessions, from, to.as_deref(), Direction::Ascending, limit)?;
    let mut sessions = Vec::with_capacity(rows.len());
    for (key, row) in &rows {
        let session: Session = decode(Table::Sessions, key, row)?;
        if state.meta().now_ms < session.expires_ms {
            sessions.push((SessionId(id_at_end(Table::Sessions, key)?), session));
        }
    }
    Ok(sessions)
}

/// Returns a user's request for an email, unless it has ended.
pub fn request<S: Read>(state: &State<S>, user: UserId, request: RequestId) -> Result<Option<Request>, StoreError> {
    let row: Option<Request> = state.row(Table::Requests, &keys::pair(user.0, request.0))?;
    Ok(row.filter(|row| state.meta().now_ms < row.expires_ms))
}

/// Returns a user's API key, unless it was revoked.
pub fn api_key<S: Read>(state: &State<S>, user: UserId, key: ApiKeyId) -> Result<Option<ApiKey>, StoreError> {
    state.row(Table::ApiKeys, &keys::pair(user.0, key.0))
}

/// Returns all API keys of a user, oldest first: at most [`API_KEYS_PER_USER_MAX`].
pub fn api_keys_of_user<S: Read>(state: &State<S>, user: UserId) -> Result<Vec<(ApiKeyId, ApiKey)>, StoreError> {
    let (from, to) = (user.as_bytes(), prefix_end(user.as_bytes()));
    let rows = state.store().range(Table::ApiKeys, from, to.as_deref(), Direction::Ascending, API_KEYS_PER_USER_MAX)?;
    let keys = rows
        .iter()
        .map(|(key, row)| Ok((ApiKeyId(id_at_end(Table::ApiKeys, key)?), decode(Table::ApiKeys, key, row)?)));
    keys.collect()
}

/// Returns whether an outcome is recorded under a user's idempotency key.
pub fn is_remembered<S: Read>(state: &State<S>, user: UserId, key: &str) -> Result<bool, StoreError> {
    Ok(state.row::<IdempotencyRecord>(Table::Idempotency, &keys::text(user.0, key))?.is_some())
}

/// Returns the bootstrap token's hash, and the user who claimed it. `None` before a token is set.
pub fn bootstrap<S: Read>(state: &State<S>) -> Result<Option<Bootstrap>, StoreError> {
    state.row(Table::Bootstrap, &[])
}

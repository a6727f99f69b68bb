//! The caller's API keys: creating, listing, unpinning and revoking them.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{ApiKey, Scopes};
use holdfast_ledger::id::ApiKeyId;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_model::choices;
use holdfast_model::users::KeyView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;

use super::credentials::{check_password, present_password};
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::session::{Caller, api_key};
use crate::extract::{PathText, api_version, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Members, Raw, path_id, request};
use crate::wire::headers::{json, no_content};
use crate::wire::shapes::{IfMatchParam, Problem};

/// The names of the scopes.
const SCOPES: [&str; 3] = choices::KeyScope::WORDS;

fn key_view<'a>(id: ApiKeyId, key: &'a ApiKey, token: Option<String>) -> KeyView<'a> {
    let Scopes { read, sell, buy } = key.scopes;
    let scopes = SCOPES.into_iter().zip([read, sell, buy]).filter(|(_, has)| *has).map(|(name, _)| name);
    KeyView {
        id,
        organiser_id: key.tagged.organiser,
        name: Cow::from(&key.name),
        scopes: scopes.map(Into::into).collect(),
        created_at: rfc3339(key.created_ms),
        api_version: key.tagged.api_version.map(Into::into),
        token,
    }
}

/// The fields of a new API key.
#[derive(Deserialize, ToSchema)]
#[schema(as = NewApiKey, example = json!({"name": "Box office", "scopes": ["read", "sell"]}))]
pub(super) struct NewKey<'a> {
    /// A name by which the user recognises the key.
    #[serde(borrow)]
    #[schema(value_type = String)]
    name: Raw<'a>,
    /// `read`: the user's tickets, orders and sales. `sell`: creates and changes tickets, and admits their holders.
    /// `buy`: places and pays orders, and requests refunds. Door codes need both `read` and `buy`.
    #[serde(default)]
    #[schema(value_type = Vec<choices::KeyScope>, required = true, min_items = 1)]
    scopes: Vec<String>,
    /// The caller's password. It is checked if it is sent.
    #[schema(value_type = Option<String>)]
    password: Raw<'a>,
}

impl Members for NewKey<'_> {}

impl NewKey<'_> {
    /// Returns the name and scopes, and the password if there is one.
    fn read(&self) -> Result<((String, Scopes), Option<String>), ApiError> {
        let mut errors = FieldErrors::default();
        let name = fields::text(self.name).map(|name| tidy(&name)).filter(|name| !name.is_empty());
        let name = errors.require(name, "name", "Give the key a name");
        let is_known = !self.scopes.is_empty() && self.scopes.iter().all(|scope| SCOPES.contains(&scope.as_str()));
        let [read, sell, buy] = SCOPES.map(|name| self.scopes.iter().any(|scope| scope == name));
        let scopes = is_known.then_some(Scopes { read, sell, buy });
        let scopes = errors.require(scopes, "scopes", "Choose at least one of read, sell and buy");
        let password = self.password.and_then(|raw| present_password(Some(raw), &mut errors));
        Ok((errors.settle(name.zip(scopes))?, password))
    }
}

/// `GET /api/users/me/keys`: returns the caller's API keys, oldest first, without their tokens.
#[utoipa::path(
    get, path = "/api/users/me/keys", tag = "users", security(("session" = [])),
    responses(
        (status = 200, description = "The API keys", body = Vec<KeyView>),
    )
)]
pub async fn list(State(app): State<App>, caller: Caller) -> Result<Response, ApiError> {
    let user = caller.signed_in.user;
    let seen = app.read(Consistency::Linearizable, |state| query::api_keys_of_user(state, user)).await?;
    let views: Vec<_> = seen.value.iter().map(|(id, key)| key_view(*id, key, None)).collect();
    Ok(json(StatusCode::OK, &views, seen.index))
}

/// `POST /api/users/me/keys`: creates an API key, with which a client acts for the caller. Only this response contains
/// its token. No key can change accounts, passwords, roles or keys. It sells only for the organiser of this request.
#[utoipa::path(
    post, path = "/api/users/me/keys", tag = "users", security(("session" = [])), params(IfMatchParam),
    request_body = NewKey,
    responses(
        (status = 201, description = "The key, with its token", body = KeyView),
        (status = 409, description = "The caller has reached the limit of API keys", body = Problem),
    )
)]
pub async fn create(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    // This takes no idempotency key, because a retry has another token and so is another request.
    let ((name, scopes), password) = body.parse_known::<NewKey>()?.read()?;
    if let Some(password) = password {
        check_password(&app, &caller, password).await?;
    }
    let user = caller.signed_in.user;
    let (token, token_hash) = api_key::new_token(user);
    let command = Command::CreateApiKey { name: name.clone(), scopes, token_hash: token_hash.into() };
    let done = precondition::propose(&app, &caller, &headers, command).await??;
    let Reply::ApiKey { key: id } = done.reply else { unreachable!("creating a key replies with its id") };
    // The token must not be lost if this read fails.
    let stored =
        app.read_own(done.index, |state| query::api_key(state, user, id)).await.ok().and_then(|seen| seen.value);
    let key =
        stored.unwrap_or(ApiKey { name, scopes, token_hash, created_ms: done.now_ms, tagged: Default::default() });
    Ok(json(StatusCode::CREATED, &key_view(id, &key, Some(token)), done.index))
}

request! {
    /// A change of an API key.
    #[schema(as = ApiKeyChange, example = json!({"apiVersion": null}))]
    #[serde(rename_all = "camelCase")]
    pub(super) struct KeyChange<'a> {
        /// `null` unpins the key.
        api_version: Change<choices::ServedVersion>,
    }
}

/// `PUT /api/users/me/keys/:id`: unpins an API key. The requests of one that is pinned to version 0.3 of the API get 400.
#[utoipa::path(
    put, path = "/api/users/me/keys/{id}", tag = "users", security(("session" = [])), request_body = KeyChange,
    responses((status = 200, description = "The key", body = KeyView))
)]
pub async fn pin(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<KeyChange, KeyView>();
    let read = |raw| api_version::served(&fields::scalar(Some(raw)).unwrap_or_default(), "apiVersion");
    let sent = body.parse_known::<KeyChange>()?.api_version;
    let version = fields::changed(sent, |raw| raw.map(read).transpose()).transpose()?;
    let key = path_id(&id, "id")?;
    let find = |state: &Ledger| query::api_key(state, caller.signed_in.user, key);
    let seen = match version {
        Some(version) => {
            let command = Command::PinApiKey { key, version, tagged: Default::default() };
            app.read_own(precondition::propose(&app, &caller, &headers, command).await??.index, find).await?
        }
        None => app.read(Consistency::Linearizable, find).await?,
    };
    let stored = seen.value.ok_or_else(|| ApiError::not_found("key_not_found").log_index(seen.index))?;
    Ok(json(StatusCode::OK, &key_view(key, &stored, None), seen.index))
}

/// `DELETE /api/users/me/keys/:id`: revokes an API key. Requests with its token are rejected from then on.
#[utoipa::path(
    delete, path = "/api/users/me/keys/{id}", tag = "users", security(("session" = [])), params(IfMatchParam),
    responses((status = 204, description = "Revoked"))
)]
pub async fn revoke(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let key: ApiKeyId = path_id(&id, "id")?;
    let done = precondition::propose(&app, &caller, &headers, Command::RevokeApiKey { key }).await??;
    Ok(no_content(done.decided_at))
}

//! The nodes' public signing keys, for services that verify tokens and tickets themselves.
//!
//! There are two lists, because a retired key is no longer valid for sessions, but still is for the tickets that it
//! signed.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::NodeKey;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::{HeaderValue, StatusCode, header};
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::App;
use crate::app::signing_key::base64url_encode;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

/// How long a verifier may cache the list, in seconds. A new key is published for longer than this before it signs.
pub const KEYS_MAX_AGE_S: u64 = 60;

/// A public key (RFC 7517, RFC 8037).
#[derive(Serialize, ToSchema)]
#[schema(as = PublicKey)]
struct Key {
    kty: &'static str,
    crv: &'static str,
    alg: &'static str,
    r#use: &'static str,
    kid: String,
    x: String,
}

#[derive(Serialize, ToSchema)]
#[schema(as = PublicKeys)]
pub(super) struct Keys {
    keys: Vec<Key>,
}

/// `GET /.well-known/jwks.json`: returns the public keys that verify session tokens, for all nodes.
#[utoipa::path(
    get, path = "/.well-known/jwks.json", tag = "users",
    responses((status = 200, description = "The keys of all nodes that are not retired", body = Keys))
)]
pub async fn of_sessions(State(app): State<App>) -> Result<Response, ApiError> {
    respond(&app, |key| key.retired_ms.is_none()).await
}

/// `GET /.well-known/ticket-keys.json`: returns the public keys that verify signed tickets, including retired ones.
#[utoipa::path(
    get, path = "/.well-known/ticket-keys.json", tag = "users",
    responses((status = 200, description = "All keys that nodes have signed with", body = Keys))
)]
pub async fn of_tickets(State(app): State<App>) -> Result<Response, ApiError> {
    respond(&app, |_| true).await
}

async fn respond(app: &App, is_listed: impl Fn(&NodeKey) -> bool) -> Result<Response, ApiError> {
    let seen = app.read(Consistency::Linearizable, query::node_keys).await?;
    let listed = seen.value.into_iter().filter(|(_, key)| is_listed(key));
    let keys = listed.map(|(kid, key)| Key {
        kty: "OKP",
        crv: "Ed25519",
        alg: "EdDSA",
        r#use: "sig",
        kid,
        x: base64url_encode(&key.public_key),
    });
    let mut response = json(StatusCode::OK, &Keys { keys: keys.collect() }, seen.index);
    let caching =
        HeaderValue::try_from(format!("public, max-age={KEYS_MAX_AGE_S}")).expect("digits are a header value");
    response.headers_mut().insert(header::CACHE_CONTROL, caching);
    Ok(response)
}

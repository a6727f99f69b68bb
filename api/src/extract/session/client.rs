//! Decides whose budget a request uses. This runs before rate limiting, so it verifies at most one signature, and
//! contacts no other node.

use holdfast_ledger::entities::{ApiKey, KeyHolder, Principal, Workplace};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::request::Parts;

use super::{SessionState, api_key, state_of_token, token_of};
use crate::app::limits::{Client, ClientKind, Peer};
use crate::app::token::Verified;
use crate::app::{App, Ledger};
use crate::extract::gate_token;

/// The holder of a request's budget, and the API key that was looked up to find it.
pub struct Sender {
    pub client: Client,
    pub key: Option<(KeyHolder, ApiKey)>,
}

pub async fn of(app: &App, peer: Peer, parts: &Parts) -> Sender {
    with_credential(app, peer, parts).await.unwrap_or(Sender { client: peer.into(), key: None })
}

/// Returns the sender if they are a gate, have an API key, or are staff.
async fn with_credential(app: &App, peer: Peer, parts: &Parts) -> Option<Sender> {
    let client = |kind, is_approved| Client { network: peer.network(), kind, is_approved };
    if let Some(token) = gate_token::of(parts) {
        let (_, gate) = app.node.read(Consistency::Stale, |state| gate_token::find(state, token)).await.ok()??;
        return gate.revoked_ms.is_none().then_some(Sender { client: client(ClientKind::Gate, false), key: None });
    }
    let (token, _) = token_of(app, &parts.headers)?;
    if api_key::is_token(token) {
        let read = |state: &Ledger| {
            let Some((holder, key)) = api_key::find(state, token)? else { return Ok(None) };
            let principal = Principal { user: holder.user, workplace: key.workplace() };
            let client = if key.scopes.sell {
                client(ClientKind::SellerKey, is_approved(state, principal)?)
            } else {
                peer.into()
            };
            Ok(Some(Sender { client, key: Some((holder, key)) }))
        };
        return app.node.read(Consistency::Stale, read).await.ok()?;
    }
    let verified = match app.tokens.remembered(token) {
        Some(verified) => verified,
        None => {
            let key_id = app.tokens.key_id(token)?;
            let key = app.node.read(Consistency::Stale, |state| query::node_key(state, &key_id)).await.ok()??;
            app.tokens.verify(token, &key_id, &key.public_key)?
        }
    };
    let read = |state: &Ledger| {
        let principal = Principal { user: verified.signed_in.user, workplace: Workplace::Chosen };
        is_staff(state, &verified)?.then(|| is_approved(state, principal)).transpose()
    };
    let is_approved = app.node.read(Consistency::Stale, read).await.ok()??;
    Some(Sender { client: client(ClientKind::Staff, is_approved), key: None })
}

fn is_staff(state: &Ledger, verified: &Verified) -> Result<bool, StoreError> {
    let user = verified.signed_in.user;
    let has_work = query::organiser(state, user)?.shows > 0 || !query::memberships(state, user)?.is_empty();
    Ok(has_work && matches!(state_of_token(state, verified)?, SessionState::Holds))
}

/// Returns whether a user may issue the tickets of any approved organiser.
fn is_approved(state: &Ledger, principal: Principal) -> Result<bool, StoreError> {
    if query::issues_for_approved(state, principal, principal.user)? {
        return Ok(true);
    }
    for (organiser, _) in query::memberships(state, principal.user)? {
        if query::issues_for_approved(state, principal, organiser)? {
            return Ok(true);
        }
    }
    Ok(false)
}

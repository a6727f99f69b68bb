//! Decides whose budget a request uses. This runs before rate limiting, so it verifies at most one signature, and
//! contacts no other node.

use holdfast_ledger::entities::{Principal, SignedIn, Workplace};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::request::Parts;

use super::{SessionState, api_key, standing, token_of};
use crate::app::limits::{Client, ClientKind, Peer};
use crate::app::{App, Ledger};
use crate::extract::gate_token;

pub async fn of(app: &App, peer: Peer, parts: &Parts) -> Client {
    let (kind, principal) = kind(app, parts).await.unwrap_or((ClientKind::Visitor, None));
    let is_approved = match principal {
        Some(principal) => {
            app.node.read(Consistency::Stale, |state| is_approved(state, principal)).await.unwrap_or(false)
        }
        None => false,
    };
    Client { network: peer.network(), kind, is_approved }
}

/// Returns the kind of a client who is no visitor, with the user of a key or a session.
async fn kind(app: &App, parts: &Parts) -> Option<(ClientKind, Option<Principal>)> {
    if let Some(token) = gate_token::of(parts) {
        let (_, gate) = app.node.read(Consistency::Stale, |state| gate_token::find(state, token)).await.ok()??;
        return gate.revoked_ms.is_none().then_some((ClientKind::Gate, None));
    }
    let (token, _) = token_of(app, &parts.headers)?;
    if api_key::is_token(token) {
        let (holder, key) = app.node.read(Consistency::Stale, |state| api_key::find(state, token)).await.ok()??;
        let principal = Principal { user: holder.user, workplace: key.workplace() };
        return key.scopes.sell.then_some((ClientKind::SellerKey, Some(principal)));
    }
    let signed_in = match app.tokens.remembered(token) {
        Some(verified) => verified.signed_in,
        None => {
            let key_id = app.tokens.key_id(token)?;
            let key = app.node.read(Consistency::Stale, |state| query::node_key(state, &key_id)).await.ok()??;
            app.tokens.verify(token, &key_id, &key.public_key)?.signed_in
        }
    };
    let staff = (ClientKind::Staff, Some(Principal { user: signed_in.user, workplace: Workplace::Chosen }));
    app.node.read(Consistency::Stale, |state| is_staff(state, signed_in)).await.ok()?.then_some(staff)
}

fn is_staff(state: &Ledger, signed_in: SignedIn) -> Result<bool, StoreError> {
    let user = signed_in.user;
    let has_work = query::organiser(state, user)?.shows > 0 || !query::memberships(state, user)?.is_empty();
    Ok(has_work && matches!(standing(state, signed_in)?, SessionState::Holds))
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

//! API keys, with which a seller's or partner's software acts for a user, within the key's scopes.
//!
//! A token consists of the user's id and a secret. The ledger stores the SHA-256 of the whole token. Each request looks
//! up the key in this node's state, so revocation takes effect immediately. The ledger checks it again when it applies
//! a command.
//!
//! Each route declares the scope that it needs, and [`identify`](super::identify) checks it for every request.

use aws_lc_rs::digest::{SHA256, digest};
use holdfast_ledger::entities::{ApiKey, KeyHolder, Scopes};
use holdfast_ledger::id::UserId;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;

use crate::app::route_rules::Need;
use crate::app::signing_key::base64url_encode;
use crate::app::{App, Ledger};
use crate::wire::error::ApiError;

/// The prefix of every token. It distinguishes keys from sessions, and lets secret scanners recognise leaked ones.
const PREFIX: &str = "hfk_";
/// The size of a secret, in bytes.
const SECRET_BYTES: usize = 33;
/// The size of the secrets of keys that were made before cluster version 6. Their scope `read` includes door codes. The
/// ledger stores the hash of the whole token, so nobody can give a token the other length.
const LEGACY_SECRET_BYTES: usize = 32;
/// The length of an id in a token.
const ID_CHARACTERS: usize = 24;

impl Need {
    /// Returns the names of the scopes that a key must have.
    pub fn scopes(self) -> &'static [&'static str] {
        match self {
            Need::Read => &["read"],
            Need::DoorCodes => &["read", "buy"],
            Need::Sell | Need::SellOrRead => &["sell"],
            Need::Buy | Need::BuyOrSell => &["buy"],
            Need::Nothing | Need::SignIn => &[],
        }
    }

    /// Returns 403 unless a key with these scopes may send the request.
    pub(super) fn check(self, scopes: Scopes) -> Result<(), ApiError> {
        if self == Need::SignIn {
            return Err(ApiError::forbidden("key_not_allowed", "No API key may do this; sign in"));
        }
        if (self == Need::SellOrRead && scopes.read) || (self == Need::BuyOrSell && scopes.sell) {
            return Ok(());
        }
        let held = [("read", scopes.read), ("sell", scopes.sell), ("buy", scopes.buy)];
        match self.scopes().iter().find(|scope| held.contains(&(**scope, false))) {
            Some(scope) => {
                Err(ApiError::forbidden("scope_missing", format!("This API key does not have the scope {scope}")))
            }
            None => Ok(()),
        }
    }
}

/// Returns a new token for a key of this user, and the hash that the ledger stores.
pub fn new_token(user: UserId) -> (String, [u8; 32]) {
    let token = format!("{PREFIX}{user}{}", base64url_encode(&rand::random::<[u8; SECRET_BYTES]>()));
    let hash = hash_of(&token);
    (token, hash)
}

fn is_legacy(token: &str) -> bool {
    token.len() == PREFIX.len() + ID_CHARACTERS + (LEGACY_SECRET_BYTES * 4).div_ceil(3)
}

/// Returns whether a token has the format of an API key.
pub fn is_token(token: &str) -> bool {
    token.starts_with(PREFIX)
}

fn hash_of(token: &str) -> [u8; 32] {
    let hash = digest(&SHA256, token.as_bytes());
    hash.as_ref().try_into().expect("SHA-256 has 32 bytes")
}

/// Returns the user whom a token names.
fn owner(token: &str) -> Option<UserId> {
    token.strip_prefix(PREFIX)?.get(..ID_CHARACTERS)?.parse().ok()
}

/// Returns a token's key, if it is valid.
pub(super) fn find(state: &Ledger, token: &str) -> Result<Option<(KeyHolder, ApiKey)>, StoreError> {
    let (Some(user), hash) = (owner(token), hash_of(token)) else { return Ok(None) };
    let is_good = query::user(state, user)?.is_some_and(|user| user.in_good_standing());
    let keys = if is_good { query::api_keys_of_user(state, user)? } else { Vec::new() };
    // Both sides are hashes of random secrets, so the comparison need not be constant-time.
    let found = keys.into_iter().find(|(_, key)| key.token_hash == hash);
    Ok(found.map(|(key, row)| (KeyHolder { user, key }, row)))
}

/// Returns the holder of a token's key, if the key is valid. Returns 403 if the key's scopes do not satisfy `need`.
pub(super) async fn look_up(
    app: &App,
    token: &str,
    mut found: Option<(KeyHolder, ApiKey)>,
    need: Need,
) -> Result<Option<(KeyHolder, ApiKey)>, ApiError> {
    if owner(token).is_none() {
        return Ok(None);
    }
    // A key that was just created may not be replicated to this node yet.
    for consistency in [Consistency::Stale, Consistency::Linearizable] {
        if found.is_none() {
            found = app.read(consistency, |state| find(state, token)).await?.value;
        }
    }
    let Some((holder, key)) = found else { return Ok(None) };
    let need = if need == Need::DoorCodes && is_legacy(token) { Need::Read } else { need };
    need.check(key.scopes)?;
    Ok(Some((holder, key)))
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::id::Id;

    use super::*;

    #[test]
    fn a_token_names_its_user() {
        let user = UserId(Id::mint(0, 1, 0));
        let (token, hash) = new_token(user);
        assert!(!is_legacy(&token) && is_legacy(&format!("{PREFIX}{user}{}", base64url_encode(&[0; 32]))));
        assert!(is_token(&token) && hash == hash_of(&token));
        assert_eq!(owner(&token), Some(user));
        for other in ["hfk_", "hfk_é", "x", "hfk_00000000000000010000000"] {
            assert_eq!(owner(other), None, "{other}");
        }
    }
}

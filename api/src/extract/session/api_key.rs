//! API keys, with which a seller's or partner's software acts for a user, within the key's scopes.
//!
//! A token consists of the user's id and a secret. The ledger stores the SHA-256 of the whole token. Each request looks
//! up the key in this node's state, so revocation takes effect immediately. The ledger checks it again when it applies
//! a command.
//!
//! [`Need::of`] alone decides what a key may do. [`identify`](super::identify) calls it for every request, and it
//! rejects the routes that it does not name.

use aws_lc_rs::digest::{SHA256, digest};
use holdfast_ledger::entities::{KeyHolder, Scopes};
use holdfast_ledger::id::UserId;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::version::Version;
use holdfast_raft::node::Consistency;

use crate::app::signing_key::base64url_encode;
use crate::app::{App, Ledger};
use crate::versions;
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

/// The scope that a request needs, if it is sent with an API key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    /// Any key may send it.
    Nothing,
    /// The scope `read`.
    Read,
    /// The scopes `read` and `buy`: the response contains codes that are valid at the door.
    DoorCodes,
    /// The scope `sell`.
    Sell,
    /// The scope `sell` or `read`: a scanner needs it, and it has nothing secret.
    SellOrRead,
    /// The scope `buy`.
    Buy,
    /// No API key may send it: it needs a session or a service token.
    SignIn,
}

impl Need {
    /// Returns the scope for a request to this path. `is_safe`: the request changes nothing.
    pub fn of(is_safe: bool, path: &str) -> Need {
        let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
        match (is_safe, parts.as_slice()) {
            (true, ["api", "users", "currentuser"]) => Need::Nothing,
            (true, ["api", "organisers", "me"]) => Need::Read,
            (false, ["api", "organisers", "me"]) => Need::Sell,
            (true, ["api", "refund-requests"]) => Need::Read,
            (false, ["api", "refund-requests", ..]) => Need::Sell,
            (true, ["api", "orders", _, "tickets", ..] | ["api", "users", "me", "tickets", ..]) => Need::DoorCodes,
            // A transfer's link yields the codes of its tickets.
            (_, ["api", "transfers", ..]) => Need::DoorCodes,
            (false, ["api", "tickets", _, "resale"]) => Need::Buy,
            // These responses contain gate links or guests' email addresses.
            (true, ["api", "shows", _, "gates" | "guests" | "door-list" | "conflicts"]) => Need::Sell,
            (true, ["api", "shows", _, "orders" | "box-office", ..]) => Need::Sell,
            (true, ["api", "shows", _, "door"]) => Need::SellOrRead,
            (true, ["api", "shows", ..] | ["api", "users", "me", "waiting-list"]) => Need::Read,
            (true, ["api", "tickets" | "orders" | "payments" | "sales" | "line" | "watches", ..]) => Need::Read,
            (true, ["api", "users", "me", "waiting-list", "events"]) => Need::Read,
            (false, ["api", "tickets", "verify"]) => Need::Read,
            (false, ["api", "tickets", _, "line" | "watch"] | ["api", "orders" | "payments", ..]) => Need::Buy,
            (false, ["api", "shows", _, "orders" | "waiting-list"]) => Need::Buy,
            (false, ["api", "shows", _, "room", "tokens" | "passes"]) => Need::Buy,
            (false, ["api", "tickets" | "shows", ..]) => Need::Sell,
            _ => Need::SignIn,
        }
    }

    /// Returns the names of the scopes that a key must have.
    pub fn scopes(self) -> &'static [&'static str] {
        match self {
            Need::Read => &["read"],
            Need::DoorCodes => &["read", "buy"],
            Need::Sell | Need::SellOrRead => &["sell"],
            Need::Buy => &["buy"],
            Need::Nothing | Need::SignIn => &[],
        }
    }

    /// Returns 403 unless a key with these scopes may send the request.
    fn check(self, scopes: Scopes) -> Result<(), ApiError> {
        if self == Need::SignIn {
            return Err(ApiError::forbidden("key_not_allowed", "No API key may do this; sign in"));
        }
        if self == Need::SellOrRead && scopes.read {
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

/// Returns a new token for a key of this user in a cluster at `version`, and the hash that the ledger stores.
pub fn new_token(user: UserId, version: Version) -> (String, [u8; 32]) {
    let secret_bytes = if versions::has_shows(version) { SECRET_BYTES } else { LEGACY_SECRET_BYTES };
    let token = format!("{PREFIX}{user}{}", base64url_encode(&rand::random::<[u8; SECRET_BYTES]>()[..secret_bytes]));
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

/// Returns the holder of a token's key, if the key is valid. Returns 403 if the key's scopes do not satisfy `need`.
pub(super) async fn look_up(app: &App, token: &str, need: Need) -> Result<Option<KeyHolder>, ApiError> {
    let Some(user) = owner(token) else { return Ok(None) };
    let hash = hash_of(token);
    let find = |state: &Ledger| -> Result<Option<(KeyHolder, Scopes)>, StoreError> {
        let is_good = query::user(state, user)?.is_some_and(|user| user.in_good_standing());
        let keys = if is_good { query::api_keys_of_user(state, user)? } else { Vec::new() };
        // Both sides are hashes of random secrets, so the comparison need not be constant-time.
        let found = keys.into_iter().find(|(_, key)| key.token_hash == hash);
        Ok(found.map(|(key, row)| (KeyHolder { user, key }, row.scopes)))
    };
    let found = match app.read(Consistency::Stale, find).await?.value {
        Some(found) => Some(found),
        // A key that was just created may not be replicated to this node yet.
        None => app.read(Consistency::Linearizable, find).await?.value,
    };
    let Some((holder, scopes)) = found else { return Ok(None) };
    let need = if need == Need::DoorCodes && is_legacy(token) { Need::Read } else { need };
    need.check(scopes)?;
    Ok(Some(holder))
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::version::Feature;

    use holdfast_ledger::id::Id;

    use super::*;

    #[test]
    fn a_scope_allows_its_own_routes_only() {
        for (is_safe, path, need) in [
            (true, "/api/orders", Need::Read),
            (true, "/api/tickets/7/events", Need::Read),
            (true, "/api/orders/7/tickets/8.svg", Need::DoorCodes),
            (true, "/api/users/me/tickets", Need::DoorCodes),
            (true, "/api/shows/7", Need::Read),
            (false, "/api/shows/7/seats", Need::Sell),
            (false, "/api/shows/7/orders", Need::Buy),
            (false, "/api/users/guest/claim", Need::SignIn),
            (false, "/api/tickets", Need::Sell),
            (false, "/api/tickets/7/next-price", Need::Sell),
            (false, "/api/tickets/7/admit", Need::Sell),
            (false, "/api/tickets/7/line", Need::Buy),
            (false, "/api/orders/7", Need::Buy),
            (false, "/api/orders/7/refund-request", Need::Buy),
            (false, "/api/payments", Need::Buy),
            (true, "/api/users/currentuser", Need::Nothing),
            (true, "/api/users/me", Need::SignIn),
            (false, "/api/users/me/keys", Need::SignIn),
            (false, "/api/users/me/password", Need::SignIn),
            (true, "/api/operator/users", Need::SignIn),
            (true, "/api/events", Need::SignIn),
            (false, "/api/services/payments/7/captured", Need::SignIn),
            (false, "/api/something-new", Need::SignIn),
            (false, "/account/password", Need::SignIn),
        ] {
            assert_eq!(Need::of(is_safe, path), need, "{path}");
        }
        let sells = Scopes { sell: true, ..Scopes::default() };
        let code = |need: Need| need.check(sells).map_err(|error| error.first().code);
        assert_eq!([Need::Nothing, Need::Sell].map(code), [Ok(()); 2]);
        assert_eq!([Need::Read, Need::Buy].map(code), [Err("scope_missing"); 2]);
        assert_eq!(code(Need::SignIn), Err("key_not_allowed"));
    }

    #[test]
    fn a_token_names_its_user() {
        let user = UserId(Id::mint(0, 1, 0));
        let (token, hash) = new_token(user, Feature::Shows.since());
        assert!(!is_legacy(&token) && is_legacy(&new_token(user, Feature::ApiKeys.since()).0));
        assert!(is_token(&token) && hash == hash_of(&token));
        assert_eq!(owner(&token), Some(user));
        for other in ["hfk_", "hfk_é", "x", "hfk_00000000000000010000000"] {
            assert_eq!(owner(other), None, "{other}");
        }
    }
}

//! The tokens that this cluster signs: for sessions, forms, emailed links and tickets. All are compact JWTs.
//!
//! A node signs them with its own Ed25519 key. Any node and any other service can verify them. The audience names the
//! purpose, so a token for one purpose is rejected for another, and the algorithm is fixed. Session tokens with a valid
//! signature are cached. Each request checks whether the session still exists (see `extract::session`).

use std::sync::atomic::AtomicU64;
use std::sync::{Arc, RwLock};

use holdfast_ledger::entities::SignedIn;
use holdfast_ledger::id::{SessionId, UserId};
use jsonwebtoken::{Algorithm, DecodingKey, Validation};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::app::bounded_cache::BoundedCache;
use crate::app::signing_key::SigningKey;

/// The maximum clock skew, in seconds.
pub const LEEWAY_S: u64 = 5;
/// The length limit of a token, in bytes.
const TOKEN_BYTES_MAX: usize = 4_096;
/// Size of each of the two tables of checked tokens.
const REMEMBERED_MAX: usize = 16_384;

/// The purpose of a token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Identifies the caller. Its audience is the issuer itself, so that other services need only one name.
    Session,
    /// In a form. Proves that this service rendered the form for this browser.
    Form,
    /// In an emailed password reset link.
    Reset,
    /// In an emailed link that verifies an email address.
    Verification,
    /// A bought ticket.
    Ticket,
    /// In a persistent cookie. Proves that a user has signed in with this browser before.
    Browser,
    /// In an emailed link that opens the orders of a guest's address.
    Guest,
    /// In an emailed link that opens the orders which it names.
    Orders,
    /// In the link with which anybody can accept a transfer of tickets.
    Transfer,
    /// A place in a waiting room.
    Room,
    /// In an emailed link that ends the watch of a price.
    Unsubscribe,
    /// In an invitation to an organiser's staff.
    Invitation,
    /// In an emailed link that confirms an organiser's contact address.
    Contact,
}

impl Purpose {
    fn audience(self, issuer: &str) -> String {
        match self {
            Purpose::Session => issuer.to_string(),
            Purpose::Form => format!("{issuer}/form"),
            Purpose::Reset => format!("{issuer}/reset"),
            Purpose::Verification => format!("{issuer}/verification"),
            Purpose::Ticket => format!("{issuer}/ticket"),
            Purpose::Browser => format!("{issuer}/browser"),
            Purpose::Guest => format!("{issuer}/guest"),
            Purpose::Orders => format!("{issuer}/orders"),
            Purpose::Transfer => format!("{issuer}/transfer"),
            Purpose::Room => format!("{issuer}/room"),
            Purpose::Unsubscribe => format!("{issuer}/unsubscribe"),
            Purpose::Invitation => format!("{issuer}/invitation"),
            Purpose::Contact => format!("{issuer}/contact"),
        }
    }
}

/// The claims of every token, and those of its purpose.
#[derive(Serialize, Deserialize)]
struct Signed<T> {
    iss: String,
    aud: String,
    iat: u64,
    /// `None`: valid as long as its key is registered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    exp: Option<u64>,
    #[serde(flatten)]
    claims: T,
}

/// The additional claims of a session token. They contain no personal data.
#[derive(Serialize, Deserialize)]
struct SessionClaims {
    sub: UserId,
    sid: SessionId,
    epoch: u32,
}

/// A token whose signature, issuer and audience are valid.
#[derive(Debug, Clone)]
pub struct Verified {
    pub signed_in: SignedIn,
    /// The key that has signed it.
    pub key_id: Arc<str>,
    /// Seconds since the Unix epoch.
    pub issued_s: u64,
    pub expires_s: u64,
    /// The log index at which its session was last found valid. All copies share it.
    pub valid_at: Arc<AtomicU64>,
}

impl Verified {
    pub fn is_expired(&self, now_s: u64) -> bool {
        is_expired(self.expires_s, now_s)
    }
}

fn is_expired(expires_s: u64, now_s: u64) -> bool {
    now_s > expires_s.saturating_add(LEEWAY_S)
}

/// Issues and verifies tokens.
pub struct Tokens {
    /// Replaced when the node's key is rotated.
    key: RwLock<Arc<SigningKey>>,
    issuer: String,
    remembered: BoundedCache<Verified>,
}

impl Tokens {
    pub fn new(key: SigningKey, issuer: &str) -> Tokens {
        let remembered = BoundedCache::new(REMEMBERED_MAX);
        Tokens { key: RwLock::new(Arc::new(key)), issuer: issuer.into(), remembered }
    }

    /// Returns the current signing key.
    pub fn key(&self) -> Arc<SigningKey> {
        self.key.read().expect("no panic while the key is held").clone()
    }

    /// Signs with `key` from now on. Its public key must be registered.
    pub fn use_key(&self, key: SigningKey) {
        *self.key.write().expect("no panic while the key is held") = Arc::new(key);
    }

    /// Issues a session token, valid for `ttl_s` seconds from `now_s`. It is cached, because verifying its signature is
    /// expensive.
    pub fn issue(&self, signed_in: SignedIn, now_s: u64, ttl_s: u64) -> String {
        let claims = SessionClaims { sub: signed_in.user, sid: signed_in.session, epoch: signed_in.epoch };
        let (key, expires_s) = (self.key(), now_s.saturating_add(ttl_s));
        let token = self.sign_with(&key, Purpose::Session, claims, now_s, Some(expires_s));
        let verified =
            Verified { signed_in, key_id: key.key_id().into(), issued_s: now_s, expires_s, valid_at: Arc::default() };
        self.remembered.insert(&token, verified);
        token
    }

    /// Signs a token for `purpose` with `claims`, which must be a struct or a map. Times are seconds since the Unix
    /// epoch.
    pub fn sign(&self, purpose: Purpose, claims: impl Serialize, now_s: u64, expires_s: Option<u64>) -> String {
        self.sign_with(&self.key(), purpose, claims, now_s, expires_s)
    }

    fn sign_with(
        &self,
        key: &SigningKey,
        purpose: Purpose,
        claims: impl Serialize,
        now_s: u64,
        expires_s: Option<u64>,
    ) -> String {
        let aud = purpose.audience(&self.issuer);
        key.sign_jwt(&Signed { iss: self.issuer.clone(), aud, iat: now_s, exp: expires_s, claims })
    }

    /// Returns the session of a token that was checked before.
    pub fn remembered(&self, token: &str) -> Option<Verified> {
        self.remembered.get(token)
    }

    /// Returns the id of the key that a token names; `None` if it is malformed.
    pub fn key_id(&self, token: &str) -> Option<String> {
        if token.len() > TOKEN_BYTES_MAX {
            return None;
        }
        jsonwebtoken::decode_header(token).ok()?.kid
    }

    /// Returns the claims of a token for `purpose` and when it was signed, if it is valid under `public_key` and has not
    /// expired at `now_s`.
    pub fn read<T: DeserializeOwned>(
        &self,
        purpose: Purpose,
        token: &str,
        public_key: &[u8],
        now_s: u64,
    ) -> Option<(T, u64)> {
        let signed: Signed<T> = self.decode(purpose, token, public_key)?;
        signed.exp.is_none_or(|expires_s| !is_expired(expires_s, now_s)).then_some((signed.claims, signed.iat))
    }

    /// Checks a session token's signature, issuer and audience under the key `key_id`, and caches a valid one.
    pub fn verify(&self, token: &str, key_id: &str, public_key: &[u8]) -> Option<Verified> {
        let Signed { claims, iat, exp, .. }: Signed<SessionClaims> =
            self.decode(Purpose::Session, token, public_key)?;
        let verified = Verified {
            signed_in: SignedIn { user: claims.sub, session: claims.sid, epoch: claims.epoch },
            key_id: key_id.into(),
            issued_s: iat,
            expires_s: exp?,
            valid_at: Arc::default(),
        };
        self.remembered.insert(token, verified.clone());
        Some(verified)
    }

    /// Decodes a token that `public_key` has signed for `purpose`. The caller checks its expiry at each use, by the
    /// node's own clock.
    fn decode<T: DeserializeOwned>(&self, purpose: Purpose, token: &str, public_key: &[u8]) -> Option<Signed<T>> {
        if token.len() > TOKEN_BYTES_MAX {
            return None;
        }
        let (own, audience) = (self.key(), purpose.audience(&self.issuer));
        if let Some(claims) = own.remembered_claims(token).filter(|_| own.public_key == public_key) {
            let signed: Signed<T> = serde_json::from_slice(&claims).ok()?;
            return (signed.iss == self.issuer && signed.aud == audience).then_some(signed);
        }
        let mut validation = Validation::new(Algorithm::EdDSA);
        validation.set_audience(&[audience]);
        validation.set_issuer(&[&self.issuer]);
        validation.set_required_spec_claims(&["aud", "iss"]);
        validation.validate_exp = false;
        let key = DecodingKey::from_ed_der(public_key);
        Some(jsonwebtoken::decode::<Signed<T>>(token, &key, &validation).ok()?.claims)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_ledger::id::Id;
    use jsonwebtoken::{EncodingKey, Header};
    use serde_json::{Value, json};

    fn signed_in() -> SignedIn {
        SignedIn { user: UserId(Id::mint(0, 1, 0)), session: SessionId(Id::mint(0, 1, 1)), epoch: 3 }
    }

    #[test]
    fn a_token_is_accepted_under_its_own_key_issuer_and_algorithm_only() {
        let ours = Tokens::new(SigningKey::from_seed(&[1; 32]), "holdfast");
        let public_key = &ours.key().public_key;
        let token = ours.issue(signed_in(), 1_000, 900);
        let remembered = ours.remembered(&token).expect("issued here");
        let verified = ours.verify(&token, ours.key().key_id(), public_key).expect("our own token");
        for it in [&remembered, &verified] {
            assert_eq!((it.signed_in, it.issued_s, it.expires_s), (signed_in(), 1_000, 1_900));
            assert_eq!(&*it.key_id, ours.key().key_id());
        }
        assert!(!verified.is_expired(1_905) && verified.is_expired(1_906));

        let other_key = SigningKey::from_seed(&[2; 32]);
        assert!(ours.verify(&token, "k2", &other_key.public_key).is_none());
        let other_issuer = Tokens::new(SigningKey::from_seed(&[1; 32]), "elsewhere");
        assert!(other_issuer.verify(&token, "k1", public_key).is_none());

        let secret = EncodingKey::from_secret(public_key).unwrap();
        let claims = json!({"iss": "holdfast", "aud": "holdfast", "exp": 9_999_999_999u64, "iat": 1,
            "sub": "000000000000000100000000", "sid": "000000000000000100000001", "epoch": 0});
        let confused = jsonwebtoken::encode(&Header::new(Algorithm::HS256), &claims, &secret).unwrap();
        assert!(ours.verify(&confused, "k1", public_key).is_none(), "HMAC under a public key is the old confusion");
    }

    #[test]
    fn a_token_is_valid_for_one_purpose_only() {
        let ours = Tokens::new(SigningKey::from_seed(&[1; 32]), "holdfast");
        let public_key = &ours.key().public_key;
        let claims = json!({"sub": "000000000000000100000000", "sid": "000000000000000100000001", "epoch": 0});
        let purposes = [
            Purpose::Session,
            Purpose::Form,
            Purpose::Reset,
            Purpose::Verification,
            Purpose::Ticket,
            Purpose::Browser,
            Purpose::Guest,
            Purpose::Orders,
        ];
        for signed_for in purposes {
            let token = ours.sign(signed_for, &claims, 1_000, Some(2_000));
            for read_for in purposes {
                let read: Option<(Value, u64)> = ours.read(read_for, &token, public_key, 1_500);
                assert_eq!(read.is_some(), signed_for == read_for, "{signed_for:?} read as {read_for:?}");
            }
            assert_eq!(ours.verify(&token, "k1", public_key).is_some(), signed_for == Purpose::Session);
            assert_eq!(ours.read::<Value>(signed_for, &token, public_key, 2_006), None, "it has expired");
        }
        let lasting = ours.sign(Purpose::Ticket, &claims, 1_000, None);
        assert!(ours.read::<Value>(Purpose::Ticket, &lasting, public_key, u64::MAX).is_some());
        let unending = ours.sign(Purpose::Session, &claims, 1_000, None);
        assert!(ours.verify(&unending, "k1", public_key).is_none(), "a session token expires");
    }

    #[test]
    fn a_rotated_key_signs_and_the_old_ones_tokens_stay_good() {
        let tokens = Tokens::new(SigningKey::from_seed(&[1; 32]), "holdfast");
        let (old, token) = (tokens.key(), tokens.issue(signed_in(), 1_000, 900));
        tokens.use_key(SigningKey::from_seed(&[2; 32]));
        assert_ne!(tokens.key().key_id(), old.key_id());
        assert_eq!(tokens.key_id(&tokens.issue(signed_in(), 1_000, 900)).as_deref(), Some(tokens.key().key_id()));
        assert!(tokens.verify(&token, old.key_id(), &old.public_key).is_some());
    }
}

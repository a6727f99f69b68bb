//! Service tokens: JWTs that are valid for at most five minutes, signed with a key that is registered in the ledger.
//!
//! The type in its header (RFC 8725, section 3.11) distinguishes it from a session's token before anything is looked
//! up. The key decides which service it is, and the token must name the same one. Tokens with a valid signature are
//! cached. Their key and expiry are checked at each use.

use std::sync::Arc;

use holdfast_ledger::command::Service;
use holdfast_ledger::entities::ServiceKey;
use jsonwebtoken::{Algorithm, DecodingKey, Validation};
use serde::Deserialize;

use crate::app::bounded_cache::BoundedCache;
use crate::app::token::LEEWAY_S;

/// The `typ` of a service's token, and its `iss`.
const TYPE: &str = "holdfast-service+jwt";
const ISSUER: &str = "holdfast:service";
/// The maximum lifetime of a service's token, in seconds.
const TTL_S_MAX: u64 = 300;
/// The length limit of a service's token, in bytes.
const TOKEN_BYTES_MAX: usize = 2_048;

/// Size of each of the two tables of checked tokens. There are few services, and each uses a token for minutes.
const REMEMBERED_MAX: usize = 256;

#[derive(Deserialize)]
struct Claims {
    sub: String,
    exp: u64,
}

/// A token whose signature, issuer and audience are valid, and the public key that it was checked with.
struct Checked {
    key_id: Arc<str>,
    public_key: Vec<u8>,
    claims: Claims,
}

/// The tokens of services that were checked before.
pub struct ServiceTokens(BoundedCache<Arc<Checked>>);

impl Default for ServiceTokens {
    fn default() -> ServiceTokens {
        ServiceTokens(BoundedCache::new(REMEMBERED_MAX))
    }
}

/// Returns the id of the key that a token names, if it has the type of a service's token.
fn named_key(token: &str) -> Option<Arc<str>> {
    let header = (token.len() <= TOKEN_BYTES_MAX).then(|| jsonwebtoken::decode_header(token).ok())??;
    header.kid.filter(|_| header.typ.as_deref() == Some(TYPE)).map(Arc::from)
}

impl ServiceTokens {
    /// Returns the id of the key that a service's token names; `None` for any other token.
    pub fn key_id(&self, token: &str) -> Option<Arc<str>> {
        self.0.get(token).map(|checked| checked.key_id.clone()).or_else(|| named_key(token))
    }

    /// Returns the service of `key`, if the key has signed the token for this audience, and the token is valid at
    /// `now_s`.
    pub fn signed_by(&self, token: &str, key: &ServiceKey, audience: &str, now_s: u64) -> Option<Service> {
        let remembered = self.0.get(token).filter(|checked| checked.public_key == key.public_key);
        let checked = match remembered {
            Some(checked) => checked,
            None => {
                let claims = check(token, &key.public_key, audience)?;
                let checked =
                    Arc::new(Checked { key_id: named_key(token)?, public_key: key.public_key.clone(), claims });
                self.0.insert(token, checked.clone());
                checked
            }
        };
        let claims = &checked.claims;
        let in_time =
            now_s <= claims.exp.saturating_add(LEEWAY_S) && claims.exp <= now_s.saturating_add(TTL_S_MAX + LEEWAY_S);
        (in_time && claims.sub == name(key.service)).then_some(key.service)
    }
}

/// Returns the claims of a token that this key has signed for this audience, even if it has expired.
fn check(token: &str, public_key: &[u8], audience: &str) -> Option<Claims> {
    let mut validation = Validation::new(Algorithm::EdDSA);
    validation.set_audience(&[audience]);
    validation.set_issuer(&[ISSUER]);
    validation.set_required_spec_claims(&["exp", "aud", "iss", "sub"]);
    // The node's own clock decides, at each use.
    validation.validate_exp = false;
    Some(jsonwebtoken::decode::<Claims>(token, &DecodingKey::from_ed_der(public_key), &validation).ok()?.claims)
}

fn name(service: Service) -> &'static str {
    match service {
        Service::Payments => "payments",
        Service::Notifications => "notifications",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::signing_key::SigningKey;
    use jsonwebtoken::{EncodingKey, Header};
    use serde_json::{Value, json};

    fn private(seed: u8) -> EncodingKey {
        let prefix = b"\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20";
        EncodingKey::from_ed_der(&[&prefix[..], &[seed; 32]].concat())
    }

    fn registered(seed: u8, service: Service) -> ServiceKey {
        let holdfast_ledger::command::Command::RegisterNodeKey { public_key, .. } =
            SigningKey::from_seed(&[seed; 32]).register()
        else {
            unreachable!("a node's key is registered as such")
        };
        ServiceKey { service, public_key, registered_ms: 0 }
    }

    fn claims() -> Value {
        json!({"iss": ISSUER, "aud": "holdfast", "sub": "payments", "iat": 1_000, "exp": 1_100})
    }

    fn token(claims: &Value, seed: u8) -> String {
        let header = Header { typ: Some(TYPE.into()), kid: Some("k".into()), ..Header::new(Algorithm::EdDSA) };
        jsonwebtoken::encode(&header, claims, &private(seed)).unwrap()
    }

    #[test]
    fn a_token_is_valid_for_its_own_key_name_audience_and_time_only() {
        let (tokens, key) = (ServiceTokens::default(), registered(1, Service::Payments));
        let signed = |claims: &Value, seed, now_s| tokens.signed_by(&token(claims, seed), &key, "holdfast", now_s);
        assert_eq!(signed(&claims(), 1, 1_000), Some(Service::Payments));
        assert_eq!(signed(&claims(), 1, 1_105), Some(Service::Payments));
        assert_eq!(signed(&claims(), 1, 1_106), None, "it has expired");
        assert_eq!(signed(&claims(), 1, 700), None, "it lives too long");
        assert_eq!(signed(&claims(), 2, 1_000), None, "another key");
        for (member, value) in [("iss", "holdfast"), ("aud", "elsewhere"), ("sub", "notifications")] {
            let mut other = claims();
            other[member] = json!(value);
            assert_eq!(signed(&other, 1, 1_000), None, "{member}");
        }
        let as_other = |key: &ServiceKey| tokens.signed_by(&token(&claims(), 1), key, "holdfast", 1_000);
        assert_eq!(as_other(&registered(1, Service::Notifications)), None);
        assert_eq!(
            as_other(&registered(2, Service::Payments)),
            None,
            "what one key has signed is remembered for that one"
        );
    }

    #[test]
    fn only_a_typed_token_is_taken_for_a_services() {
        assert_eq!(named_key(&token(&claims(), 1)).as_deref(), Some("k"));
        let header = Header { kid: Some("k".into()), ..Header::new(Algorithm::EdDSA) };
        let session = jsonwebtoken::encode(&header, &claims(), &private(1)).unwrap();
        assert_eq!(named_key(&session), None);
        assert_eq!(named_key("x"), None);
    }
}

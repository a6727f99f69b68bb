//! A node's signing key: Ed25519, derived from a seed that never leaves the node's data directory.
//!
//! The ledger stores its public key under its RFC 7638 thumbprint, which is the `kid` of the tokens that it signs.
//!
//! The key remembers its latest signatures. A ticket is signed for every page that shows it, and a form's token usually
//! comes back to the node that has signed it. Verifying a signature costs four times as much as making it.

use aws_lc_rs::constant_time::verify_slices_are_equal;
use aws_lc_rs::signature::Ed25519KeyPair;
use holdfast_ledger::command::Command;
use jsonwebtoken::jwk::{AlgorithmParameters, Jwk, ThumbprintHash};
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use serde::Serialize;

use crate::app::bounded_cache::BoundedCache;

/// The size of each of the two tables of signatures. An entry takes about 500 bytes.
const REMEMBERED_MAX: usize = 8_192;
/// The DER of an Ed25519 private key in PKCS#8 (RFC 8410, section 7), before its 32 bytes.
const PKCS8_PREFIX: [u8; 16] = *b"\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20";

type Signature = [u8; 64];

/// A node's own signing key.
pub struct SigningKey {
    key_id: String,
    pub(crate) public_key: Vec<u8>,
    /// Parsed once. `jsonwebtoken` would derive the public key for every signature, which doubles its cost.
    pair: Ed25519KeyPair,
    /// By their messages. Ed25519 signs the same message in the same way each time.
    signatures: BoundedCache<Signature, [u8]>,
}

impl SigningKey {
    /// Derives the key from 32 secret random bytes (RFC 8032). The same seed gives the same key.
    pub fn from_seed(seed: &[u8; 32]) -> SigningKey {
        let private = EncodingKey::from_ed_der(&[&PKCS8_PREFIX[..], seed].concat());
        let jwk = Jwk::from_encoding_key(&private, Algorithm::EdDSA).expect("32 bytes are an Ed25519 seed");
        let AlgorithmParameters::OctetKeyPair(pair) = &jwk.algorithm else {
            unreachable!("an Ed25519 key is an octet key pair")
        };
        let public_key = base64url_decode(&pair.x).expect("a JWK is base64url");
        let key_id = jwk.thumbprint(ThumbprintHash::SHA256).expect("an octet key pair has a thumbprint");
        let pair = Ed25519KeyPair::from_seed_unchecked(seed).expect("32 bytes are an Ed25519 seed");
        SigningKey { key_id, public_key, pair, signatures: BoundedCache::new(REMEMBERED_MAX) }
    }

    pub(crate) fn sign(&self, message: &[u8]) -> Signature {
        self.signatures.get(message).unwrap_or_else(|| {
            let signature = self.pair.sign(message).as_ref().try_into().expect("an Ed25519 signature has 64 bytes");
            self.signatures.insert(message, signature);
            signature
        })
    }

    /// Returns the JSON of a token's claims, if this key remembers that it has signed the token.
    pub(crate) fn remembered_claims(&self, token: &str) -> Option<Vec<u8>> {
        let (signed, signature) = token.rsplit_once('.')?;
        verify_slices_are_equal(&self.signatures.get(signed.as_bytes())?, &base64url_decode(signature)?).ok()?;
        base64url_decode(signed.split_once('.')?.1)
    }

    /// Returns the claims as a signed JWT in compact form (RFC 7515, section 7.1).
    pub(crate) fn sign_jwt(&self, claims: &impl Serialize) -> String {
        let header = Header { kid: Some(self.key_id.clone()), ..Header::new(Algorithm::EdDSA) };
        let signed = format!("{}.{}", jwt_part(&header), jwt_part(claims));
        format!("{signed}.{}", base64url_encode(&self.sign(signed.as_bytes())))
    }

    /// Returns the command that makes the cluster accept this key's tokens. Its actor is the system.
    pub fn register(&self) -> Command {
        Command::RegisterNodeKey { key_id: self.key_id.clone(), public_key: self.public_key.clone() }
    }

    /// Returns the `kid` of this key's tokens.
    pub fn key_id(&self) -> &str {
        &self.key_id
    }
}

fn jwt_part(part: &impl Serialize) -> String {
    base64url_encode(&serde_json::to_vec(part).expect("headers and claims have a JSON form"))
}

pub fn base64url_encode(bytes: &[u8]) -> String {
    use base64::Engine;
    base64::engine::general_purpose::URL_SAFE_NO_PAD.encode(bytes)
}

pub fn base64url_decode(text: &str) -> Option<Vec<u8>> {
    use base64::Engine;
    base64::engine::general_purpose::URL_SAFE_NO_PAD.decode(text).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_the_one_that_jsonwebtoken_makes() {
        let (key, claims) = (SigningKey::from_seed(&[7; 32]), serde_json::json!({ "sub": "Dvořák", "iat": 1 }));
        let header = Header { kid: Some(key.key_id().into()), ..Header::new(Algorithm::EdDSA) };
        let private = EncodingKey::from_ed_der(&[&PKCS8_PREFIX[..], &[7; 32]].concat());
        assert_eq!(key.sign_jwt(&claims), jsonwebtoken::encode(&header, &claims, &private).unwrap());
    }

    #[test]
    fn a_remembered_token_needs_its_own_signature() {
        let (key, other) = (SigningKey::from_seed(&[7; 32]), SigningKey::from_seed(&[8; 32]));
        let [one, two] = [1, 2].map(|claims| key.sign_jwt(&claims));
        assert_eq!(key.remembered_claims(&one), Some(b"1".to_vec()));
        let (signed, signature) = (one.rsplit_once('.').unwrap().0, two.rsplit_once('.').unwrap().1);
        for forged in [format!("{signed}.{signature}"), format!("{signed}."), signed.into(), other.sign_jwt(&1)] {
            assert_eq!(key.remembered_claims(&forged), None, "{forged}");
        }
    }

    #[test]
    fn the_seed_of_rfc_8032_gives_its_public_key() {
        let seed = b"\x9d\x61\xb1\x9d\xef\xfd\x5a\x60\xba\x84\x4a\xf4\x92\xec\x2c\xc4\x44\x49\xc5\x69\x7b\x32\x69\x19\x70\x3b\xac\x03\x1c\xae\x7f\x60";
        let key = SigningKey::from_seed(seed);
        assert_eq!(key.public_key[..4], [0xd7, 0x5a, 0x98, 0x01]);
        // The thumbprint that RFC 8037, appendix A.3, computes for this key.
        assert_eq!(key.key_id(), "kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k");
    }
}

//! The public keys of nodes and services, and the registered webhooks.

use serde::{Deserialize, Serialize};

use super::organiser::Workplace;
use crate::event_type::EventType;
use crate::id::{ApiKeyId, UserId};
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// A node's public signing key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeKey {
    /// Ed25519, 32 bytes.
    #[serde(with = "serde_bytes")]
    pub public_key: Vec<u8>,
    pub registered_ms: u64,
    /// The time from which sessions with its signature are no longer trusted. Tickets that it has signed stay valid.
    pub retired_ms: Option<u64>,
}

/// A program that acts on events, and has its own credential.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Service {
    Payments,
    Notifications,
}

/// A service's public signing key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceKey {
    pub service: Service,
    /// Ed25519, 32 bytes.
    #[serde(with = "serde_bytes")]
    pub public_key: Vec<u8>,
    pub registered_ms: u64,
}

/// An address to which events are posted, signed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Webhook {
    pub url: String,
    /// The secret of the signature (HMAC), shared with the receiver.
    pub secret: String,
    /// The types of events that are posted. Empty for all.
    pub event_types: Vec<EventType>,
    pub created_ms: u64,
    pub updated_ms: u64,
    /// No events are posted while this is set.
    #[serde(skip)]
    pub disabled: Option<Disabled>,
    /// The previous secret, which a receiver may still use for a while.
    #[serde(skip)]
    pub previous: Option<PreviousSecret>,
    /// The organiser to whose own sales the events are limited; `None` for an operator's webhook. Since version 7 of
    /// the cluster.
    #[serde(skip)]
    pub organiser: Option<UserId>,
}

/// The reason why no events are posted to an address, and since when.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disabled {
    pub reason: String,
    pub at_ms: u64,
}

/// A replaced secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviousSecret {
    pub secret: String,
    /// The time from which the secret is no longer valid.
    pub until_ms: u64,
}

impl std::fmt::Debug for PreviousSecret {
    /// Formats the lifetime, but not the secret.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PreviousSecret").field("until_ms", &self.until_ms).finish_non_exhaustive()
    }
}

impl Webhook {
    /// Returns the secrets that sign a message at this time, the current one first.
    pub fn secrets(&self, now_ms: u64) -> impl Iterator<Item = &str> {
        let previous = self.previous.as_ref().filter(|previous| now_ms < previous.until_ms);
        std::iter::once(self.secret.as_str()).chain(previous.map(|previous| previous.secret.as_str()))
    }
}

/// The rights of the holder of an API key.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scopes {
    pub read: bool,
    pub sell: bool,
    pub buy: bool,
}

/// A key with which a seller's or partner's program acts for a user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiKey {
    /// The name by which the user recognises the key.
    pub name: String,
    pub scopes: Scopes,
    /// SHA-256 of the token.
    pub token_hash: [u8; 32],
    pub created_ms: u64,
    #[serde(skip)]
    pub tagged: ApiKeyFields,
}

tagged_fields! {
    /// The tagged fields of an API key.
    pub struct ApiKeyFields {
        /// The only organiser for whom the key acts.
        1 => organiser: UserId, since Feature::NamedOrganisers.since();
        /// The version of the API whose meaning the key's requests have.
        2 => api_version: ApiVersion, since Feature::ApiVersions.since();
    }
}

/// The meaning of requests, by the release that has introduced it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ApiVersion {
    V0_3,
    #[default]
    V0_4,
}

impl ApiKey {
    pub fn workplace(&self) -> Workplace {
        self.tagged.organiser.map_or(Workplace::Chosen, Workplace::OfKey)
    }
}

/// A user whose program has presented an API key, as the actor of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyHolder {
    pub user: UserId,
    pub key: ApiKeyId,
}

impl std::fmt::Debug for Webhook {
    /// Formats the webhook without its secret.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Webhook")
            .field("url", &self.url)
            .field("event_types", &self.event_types)
            .finish_non_exhaustive()
    }
}

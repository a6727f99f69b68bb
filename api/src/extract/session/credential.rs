//! The credential that a request was accepted with, for a second check after its reads.

use holdfast_ledger::query;
use http::request::Parts;

use super::{Identity, api_key, look_up_token, token_of};
use crate::app::App;
use crate::wire::error::ApiError;

/// A token that was valid in this node's state when its request arrived.
pub enum Credential {
    Session(String),
    ApiKey(String),
    Service(String),
}

impl Credential {
    /// Returns the credential of a request that was [identified](super::identify), unless it is anonymous.
    pub fn of(app: &App, parts: &Parts) -> Option<Credential> {
        let kind = match parts.extensions.get::<Identity>()? {
            Identity::SignedIn(caller) if caller.is_program() => Credential::ApiKey,
            Identity::SignedIn(_) => Credential::Session,
            Identity::Service(_) => Credential::Service,
            Identity::Anonymous | Identity::Unknown(_) => return None,
        };
        token_of(app, &parts.headers).map(|(token, _)| kind(token.to_string()))
    }

    /// Returns whether it is still valid in this node's state.
    pub async fn is_valid(&self, app: &App) -> Result<bool, ApiError> {
        Ok(match self {
            Credential::Session(token) => look_up_token(app, token).await?.is_some(),
            Credential::ApiKey(token) => app.node.read_now(|state| api_key::find(state, token))?.is_some(),
            Credential::Service(token) => match app.service_tokens.key_id(token) {
                Some(key_id) => app.node.read_now(|state| query::service_key(state, &key_id))?.is_some(),
                None => false,
            },
        })
    }
}

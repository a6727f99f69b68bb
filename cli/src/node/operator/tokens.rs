//! Tokens for joining: each admits one node, once, within an hour.
//!
//! Only the node that made a token knows it, in memory and as a hash. When that node stops, its open tokens no longer
//! work. A token belongs to the first data directory that uses it, which may use it again if it missed the response.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Json, Router};
use holdfast_ledger::entities::Operation;
use holdfast_raft::node::Node;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::audit::AuditActor;
use super::error_response::ErrorResponse;

/// How long a token is valid.
const TTL: Duration = Duration::from_secs(60 * 60);
/// The maximum number of outstanding tokens per node.
const TOKENS_MAX: usize = 256;

type Hash = [u8; 32];

/// The tokens that this node has made.
#[derive(Debug, Default)]
pub struct JoinTokens {
    required: bool,
    open: Mutex<BTreeMap<Hash, Token>>,
}

#[derive(Debug)]
struct Token {
    until: Instant,
    used_by: Option<u128>,
}

/// A new token.
#[derive(Debug, Serialize, Deserialize)]
pub struct TokenView {
    pub token: String,
    pub good_for_s: u64,
}

fn hash(token: &str) -> Hash {
    Sha256::digest(token).into()
}

impl JoinTokens {
    /// `required`: no node joins through this one without a token.
    pub fn new(required: bool) -> Arc<JoinTokens> {
        Arc::new(JoinTokens { required, open: Mutex::default() })
    }

    /// Returns a new token; `None` while too many are open.
    pub fn give(&self) -> Option<String> {
        let mut open = self.open.lock().expect("nothing panics while it holds the tokens");
        let now = Instant::now();
        open.retain(|_, token| token.until > now);
        if open.len() == TOKENS_MAX {
            return None;
        }
        let token = format!("{:032x}", rand::random::<u128>());
        open.insert(hash(&token), Token { until: now + TTL, used_by: None });
        Some(token)
    }

    /// Returns whether a data directory may join with the token that it has shown.
    pub fn lets_in(&self, shown: Option<&str>, instance: u128) -> bool {
        if !self.required {
            return true;
        }
        let mut open = self.open.lock().expect("nothing panics while it holds the tokens");
        let token = shown.and_then(|shown| open.get_mut(&hash(shown)));
        token.is_some_and(|token| token.until > Instant::now() && *token.used_by.get_or_insert(instance) == instance)
    }
}

/// Returns the route `POST /cluster/join-token`.
pub fn routes(tokens: Arc<JoinTokens>, node: Node) -> Router {
    Router::new().route("/cluster/join-token", post(give)).with_state((tokens, node))
}

async fn give(
    State((tokens, node)): State<(Arc<JoinTokens>, Node)>,
    by: AuditActor,
) -> Result<Json<TokenView>, ErrorResponse> {
    let too_many = || {
        let message = format!("{TOKENS_MAX} tokens are outstanding: wait until some of them expire");
        ErrorResponse(StatusCode::TOO_MANY_REQUESTS, message)
    };
    let token = tokens.give().ok_or_else(too_many)?;
    by.did(&node, Operation::GiveJoinToken, None).await?;
    Ok(Json(TokenView { token, good_for_s: TTL.as_secs() }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_lets_one_node_in() {
        let tokens = JoinTokens::new(true);
        assert!(!tokens.lets_in(None, 1) && !tokens.lets_in(Some("guessed"), 1));
        let token = tokens.give().expect("room");
        assert!(tokens.lets_in(Some(&token), 1));
        assert!(tokens.lets_in(Some(&token), 1), "it did not hear the first answer");
        assert!(!tokens.lets_in(Some(&token), 2));
        assert!(!JoinTokens::new(true).lets_in(Some(&token), 1), "another node gave it out");
        assert!(JoinTokens::new(false).lets_in(None, 1));
    }

    #[test]
    fn tokens_run_out_and_are_bounded() {
        let tokens = JoinTokens::new(true);
        let token = tokens.give().expect("room");
        tokens.open.lock().unwrap().values_mut().for_each(|token| token.until = Instant::now());
        assert!(!tokens.lets_in(Some(&token), 1));
        assert_eq!((0..=TOKENS_MAX).filter_map(|_| tokens.give()).count(), TOKENS_MAX);
    }
}

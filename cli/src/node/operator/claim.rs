//! Makes a new token for the first operator, or for a cluster whose administrators are gone.

use axum::Json;
use axum::extract::State;
use holdfast_raft::node::Node;
use serde::{Deserialize, Serialize};

use super::members::Rejected;
use crate::node::bootstrap;

/// A token that makes an account the first operator's.
#[derive(Debug, Serialize, Deserialize)]
pub struct ClaimTokenView {
    pub token: String,
}

/// `POST /cluster/claim-token`: makes a token that replaces earlier ones. Returns 409 while there is an administrator.
pub async fn give(State(node): State<Node>) -> Result<Json<ClaimTokenView>, Rejected> {
    let claimed = || {
        let message = "the first operator's role was claimed already: its holder gives roles to others, at \
                       /operator/users. If no administrator can sign in, use --force";
        Rejected::for_good(message)
    };
    let token = bootstrap::offer(&node).await?.ok_or_else(claimed)?;
    Ok(Json(ClaimTokenView { token }))
}

/// `POST /cluster/claim-token/force`: makes a token, also while there is an administrator.
pub async fn force(State(node): State<Node>) -> Result<Json<ClaimTokenView>, Rejected> {
    let token = match bootstrap::offer(&node).await? {
        None => bootstrap::force(&node).await?,
        first => first,
    };
    let rejected = || Rejected::for_good("the ledger has rejected the token: see the node's log");
    Ok(Json(ClaimTokenView { token: token.ok_or_else(rejected)? }))
}

//! The first operator's token: created when a cluster is bootstrapped, printed once, and stored nowhere.
//!
//! The ledger gets the hash. A node that is restarted before anybody has used the token prints a new one, because
//! nothing can show the old one again. `holdfast cluster claim-token` makes a new one as well.

use std::time::Duration;

use holdfast_api::new_operator_token;
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::secret::Secret;
use holdfast_raft::node::{Consistency, Node, Unavailable};
use tokio::sync::Mutex;

/// Interval between two attempts while there is no quorum.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// Whether this process has made a token. It is locked meanwhile, so the token of the start replaces none of a command.
static HAS_TOKEN: Mutex<bool> = Mutex::const_new(false);

/// Waits for a quorum and returns a token that makes its holder the first operator. Returns `None` if there has been
/// one, or if a command has got a token first.
pub async fn token(node: &Node) -> Option<String> {
    // A restart never prints a token for a role that was claimed. `offer` can still make one.
    if node
        .read(Consistency::Stale, query::bootstrap)
        .await
        .is_ok_and(|row| row.is_some_and(|row| row.claimed_by.is_some()))
    {
        return None;
    }
    loop {
        match &mut *HAS_TOKEN.lock().await {
            true => return None,
            has_token => match propose_token(node, first_token, has_token).await {
                Ok(token) => return token,
                Err(error) => tracing::debug!(%error, "the operator's token is delayed"),
            },
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}

/// Makes a new token for the first operator, and invalidates the one before. `None` while there is an administrator.
pub async fn offer(node: &Node) -> Result<Option<String>, Unavailable> {
    propose_token(node, first_token, &mut *HAS_TOKEN.lock().await).await
}

/// Makes a token for one more administrator. `None` if the ledger rejects it.
pub async fn force(node: &Node) -> Result<Option<String>, Unavailable> {
    let command = |token_hash| Command::ForceClaimToken { token_hash, tagged: Default::default() };
    propose_token(node, command, &mut *HAS_TOKEN.lock().await).await
}

fn first_token(token_hash: Secret<Vec<u8>>) -> Command {
    Command::SetBootstrapToken { token_hash }
}

async fn propose_token(
    node: &Node,
    command: fn(Secret<Vec<u8>>) -> Command,
    has_token: &mut bool,
) -> Result<Option<String>, Unavailable> {
    let (token, token_hash) = new_operator_token();
    let command = command(token_hash.into());
    let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
    *has_token = true;
    Ok(match response.outcome.settled {
        Ok(_) => Some(token),
        Err(Refusal::BootstrapClaimed) => None,
        Err(refusal) => {
            tracing::warn!(code = refusal.code(), "no operator's token could be made");
            None
        }
    })
}

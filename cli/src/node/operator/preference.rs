//! The voters that the operator wants to lead.

use axum::Json;
use axum::extract::State;
use axum::extract::rejection::JsonRejection;
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::Operation;
use holdfast_ledger::limits::PREFERRED_LEADERS_MAX;
use holdfast_raft::node::{Consistency, ManageError, Node};
use serde::{Deserialize, Serialize};

use super::audit::AuditActor;
use super::members::Rejected;

/// The ids of the preferred voters, the first choice first.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Preferred {
    pub nodes: Vec<u64>,
}

/// `GET /cluster/preferred`
pub async fn show(State(node): State<Node>) -> Result<Json<Preferred>, Rejected> {
    // Operators also need the preference while there is no quorum.
    Ok(Json(Preferred { nodes: node.read(Consistency::Stale, |state| state.preferred_leaders()).await? }))
}

/// `POST /cluster/preferred`: replaces the preferred voters. An empty list ends the preference.
pub async fn replace(
    State(node): State<Node>,
    by: AuditActor,
    body: Result<Json<Preferred>, JsonRejection>,
) -> Result<Json<Preferred>, Rejected> {
    let Json(preferred) = body?;
    let plan = node.plan(None).await?;
    let command = Command::PreferLeaders { nodes: preferred.nodes.clone(), tagged: Default::default() };
    preferred.nodes.iter().try_for_each(|id| plan.before.voting(*id)).map_err(ManageError::Refused)?;
    by.asks(&node, Operation::SetPolicy, None).await?;
    match node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?.outcome.settled {
        Ok(_) => Ok(Json(preferred)),
        Err(_) => Err(Rejected::malformed(&format!("name each node once, and at most {PREFERRED_LEADERS_MAX}"))),
    }
}

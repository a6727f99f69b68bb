//! Shows the cluster's version and raises it.

use axum::extract::rejection::JsonRejection;
use axum::extract::{Path, State};
use axum::routing::post;
use axum::{Json, Router};
use holdfast_ledger::command::{Actor, Submitted};
use holdfast_ledger::entities::AuditAction;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::query;
use holdfast_ledger::version::Version;
use holdfast_raft::node::{Consistency, Node};
use holdfast_raft::raise::RaisePlan;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::audit::AuditActor;
use super::members::Rejected;
use crate::versions::played;

/// The number of the audit's newest rows in which that of a raise is searched.
const AUDIT_ROWS_SEARCHED: usize = 100;

/// The version to raise the cluster to, or to check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Raise {
    /// `None`: the highest that the leader's build knows.
    pub to: Option<Version>,
    /// Only return the plan.
    pub dry_run: bool,
}

/// The result of a raise.
#[derive(Debug, Serialize, Deserialize)]
pub struct Raised {
    #[serde(flatten)]
    pub plan: RaisePlan,
    /// The index of the last log entry of the old version. `None` for a dry run, or if it could not be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_old_entry: Option<u64>,
}

/// `GET /cluster/version`: returns the cluster's version and those that the members know.
pub async fn show(State(node): State<Node>) -> Result<Json<RaisePlan>, Rejected> {
    Ok(Json(node.plan_raise(None).await?))
}

/// `POST /cluster/raise`: raises the version, unless its plan rejects it.
///
/// The log entry that raises it also writes the audit, with the caller's certificate. So one row is enough.
pub async fn raise(
    State(node): State<Node>,
    by: AuditActor,
    body: Result<Json<Raise>, JsonRejection>,
) -> Result<Json<Raised>, Rejected> {
    let Json(asked) = body?;
    if asked.dry_run {
        return Ok(Json(Raised { plan: node.plan_raise(asked.to).await?, last_old_entry: None }));
    }
    let plan = node.raise(asked.to, by.certificate()).await?;
    // The version is raised, so a failed read is no reason to fail.
    let audit = node.read(Consistency::Linearizable, |state| query::audit(state, None, AUDIT_ROWS_SEARCHED)).await;
    let row =
        audit.ok().and_then(|page| page.rows.into_iter().find(|(_, row)| row.action == AuditAction::RaiseVersion));
    Ok(Json(Raised { plan, last_old_entry: row.map(|(_, row)| row.index.saturating_sub(1)) }))
}

/// Routes of the tests' next version; none in a shipped build.
pub fn next_routes() -> Router<Node> {
    if played().is_none() {
        return Router::new();
    }
    Router::new().route("/next/{ticket}", post(next))
}

async fn next(State(node): State<Node>, Path(ticket): Path<String>) -> Result<Json<Value>, Rejected> {
    let (Some(next), Ok(ticket)) = (played(), ticket.parse::<TicketId>()) else {
        return Ok(Json(json!({ "settled": "no such ticket" })));
    };
    let command = (next.command)(ticket);
    let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
    Ok(Json(json!({ "settled": format!("{:?}", response.outcome.settled) })))
}

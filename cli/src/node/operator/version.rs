//! Shows the cluster's version and raises it.

use axum::extract::rejection::JsonRejection;
use axum::extract::{Path, State};
use axum::routing::post;
use axum::{Json, Router};
use holdfast_ledger::command::{Actor, Submitted};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::version::Version;
use holdfast_raft::node::Node;
use holdfast_raft::raise::RaisePlan;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::audit::AuditActor;
use super::members::Rejected;
use crate::versions::played;

/// The version to raise the cluster to, or to check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Raise {
    /// `None`: the highest that the leader's build knows.
    pub to: Option<Version>,
    /// Only return the plan.
    pub dry_run: bool,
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
) -> Result<Json<RaisePlan>, Rejected> {
    let Json(asked) = body?;
    match asked.dry_run {
        true => Ok(Json(node.plan_raise(asked.to).await?)),
        false => Ok(Json(node.raise(asked.to, by.certificate()).await?)),
    }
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

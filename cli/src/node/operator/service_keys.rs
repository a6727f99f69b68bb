//! Registers a service's public key with the cluster.

use axum::Json;
use axum::extract::State;
use axum::extract::rejection::JsonRejection;
use holdfast_ledger::command::{Actor, Command, Service, Submitted};
use holdfast_ledger::entities::Operation;
use holdfast_raft::node::Node;
use holdfast_services::key::service_name;
use serde_json::{Value, json};

use super::audit::AuditActor;
use super::members::Rejected;
use super::views::NewServiceKey;
use crate::hex::parse_bytes;

/// The length of an Ed25519 public key.
const PUBLIC_KEY_BYTES: usize = 32;

/// Returns the service with this name.
pub fn service_named(name: &str) -> Option<Service> {
    [Service::Payments, Service::Notifications].into_iter().find(|service| service_name(*service) == name)
}

pub async fn register(
    State(node): State<Node>,
    by: AuditActor,
    body: Result<Json<NewServiceKey>, JsonRejection>,
) -> Result<Json<Value>, Rejected> {
    let Json(key) = body?;
    let bad = Rejected::malformed;
    let service = service_named(&key.service).ok_or_else(|| bad("service: payments or notifications"))?;
    let public_key =
        parse_bytes(&key.public_key, PUBLIC_KEY_BYTES).ok_or_else(|| bad("public_key: not 64 hex digits"))?;
    by.asks(&node, Operation::RegisterServiceKey, None).await?;
    let command = Command::RegisterServiceKey { service, key_id: key.key_id, public_key };
    let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
    match response.outcome.settled {
        Ok(_) => Ok(Json(json!({ "log_index": response.outcome.decided_at }))),
        Err(refusal) => Err(bad(&format!("the ledger rejects this: {}", refusal.code()))),
    }
}

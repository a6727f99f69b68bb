//! Writes the operations of this listener into the audit.
//!
//! A membership change writes two rows: the request, without which nothing is changed, and the result. The second
//! may be missing if the change took the node or the quorum with it. The members show what happened then.

use std::convert::Infallible;
use std::time::Duration;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use holdfast_api::server::ClientCertificate;
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::{Operation, Step};
use holdfast_raft::membership_plan::Change;
use holdfast_raft::node::{Node, Unavailable};

/// How long the response to an operation waits until its result is written.
const OUTCOME_WAIT: Duration = Duration::from_secs(2);

/// The caller, identified by their certificate.
#[derive(Debug, Clone, Copy)]
pub struct AuditActor(Option<[u8; 32]>);

impl<S: Sync> FromRequestParts<S> for AuditActor {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<AuditActor, Infallible> {
        Ok(AuditActor(parts.extensions.get::<ClientCertificate>().map(|shown| shown.0)))
    }
}

impl AuditActor {
    /// Returns the SHA-256 of the certificate; `None` without TLS.
    pub fn certificate(self) -> Option<[u8; 32]> {
        self.0
    }

    /// Writes the request for an operation. The operation must not be done if this fails.
    pub async fn asks(self, node: &Node, operation: Operation, of: Option<u64>) -> Result<(), Unavailable> {
        self.note(node, operation, Step::Asked, of).await
    }

    /// Writes that an operation was done, before its result is returned.
    pub async fn did(self, node: &Node, operation: Operation, of: Option<u64>) -> Result<(), Unavailable> {
        self.note(node, operation, Step::Done, of).await
    }

    /// Writes the result of an operation, if that can be done now.
    pub async fn ended(self, node: &Node, operation: Operation, of: Option<u64>, done: bool) {
        let step = if done { Step::Done } else { Step::Failed };
        match tokio::time::timeout(OUTCOME_WAIT, self.note(node, operation, step, of)).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::warn!(?operation, ?step, %error, "the audit has no result of it"),
            Err(_) => tracing::warn!(?operation, ?step, "the audit has no result of it yet"),
        }
    }

    async fn note(self, node: &Node, operation: Operation, step: Step, of: Option<u64>) -> Result<(), Unavailable> {
        let command = Command::NoteOperation { operation, step, node: of, certificate: self.0 };
        let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
        assert!(response.outcome.settled.is_ok(), "the ledger records every note of the cluster");
        Ok(())
    }
}

/// Returns the name of a change in the audit, and the member that it concerns.
pub fn named(change: &Change) -> (Operation, Option<u64>) {
    match change {
        Change::Promote { node_id } => (Operation::PromoteMember, Some(*node_id)),
        Change::Demote { node_id } => (Operation::DemoteMember, Some(*node_id)),
        Change::Remove { node_id } => (Operation::RemoveMember, Some(*node_id)),
        Change::Replace { node_id, .. } => (Operation::ReplaceMember, Some(*node_id)),
        Change::Transfer { to } => (Operation::TransferLeader, Some(*to)),
        Change::Resume => (Operation::ResumeChange, None),
        Change::Undo => (Operation::UndoChange, None),
    }
}

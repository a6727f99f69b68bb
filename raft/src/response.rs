//! The results that a node returns, to its callers and to its peers.

use holdfast_ledger::outcome::Outcome;
use holdfast_ledger::version::{Version, Versions};
use serde::{Deserialize, Serialize};

use crate::membership_plan::ChangeRefusal;
use crate::shown::Shown;
use crate::types::{Intent, NodeId};

/// The decision about one command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandResponse {
    pub outcome: Outcome,
    /// The entry that carried the command.
    pub index: u64,
    /// Ledger time after that entry.
    pub time_ms: u64,
    /// The entity that the command made or changed, if another node has responded. This node may not have applied the
    /// entry yet.
    #[serde(skip)]
    pub shown: Option<Box<Shown>>,
}

/// Why a request has no result. Never a decision of the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Unavailable {
    /// Nothing was done: no leader that a quorum follows is in reach. Try again.
    #[error("no leader with a quorum is in reach")]
    NoLeader,
    /// The command may or may not have been applied. Retry with the same idempotency key.
    #[error("the outcome is not known")]
    Unknown,
    /// Nothing was done: too much is waiting already.
    #[error("too many requests are waiting")]
    Overloaded,
    /// Nothing was done: the command does not fit into one entry.
    #[error("the request is too large")]
    TooLarge,
    /// This node is stopping or has stopped on a fault of its storage.
    #[error("this node is stopping")]
    Stopping,
    /// Nothing was done: the cluster is at a version that does not know this yet.
    #[error("this needs version {needs} of the cluster, which is at {version}: `holdfast cluster raise`")]
    Version { needs: Version, version: Version },
    /// Nothing was done: the others have removed this node from the cluster.
    #[error("this node was removed from the cluster")]
    Removed,
}

impl Unavailable {
    /// Returns the error's name in metrics.
    pub fn name(&self) -> &'static str {
        match self {
            Unavailable::NoLeader => "no_leader",
            Unavailable::Unknown => "unknown",
            Unavailable::Overloaded => "overloaded",
            Unavailable::TooLarge => "too_large",
            Unavailable::Stopping => "stopping",
            Unavailable::Version { .. } => "version",
            Unavailable::Removed => "removed",
        }
    }
}

/// A node that requests to join the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinRequest {
    /// From [`Identity::open`](crate::identity::Identity::open). A retry with the same id gets the same node id.
    pub instance: u128,
    pub peer_addr: String,
    pub http_addr: String,
    /// The requested role. A known node keeps its recorded role.
    pub intent: Intent,
    /// The versions that its build knows.
    pub versions: Versions,
}

/// Why a change of the cluster's members was not made, or is not known to be made.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum ManageError {
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    #[error(transparent)]
    Refused(#[from] ChangeRefusal),
    #[error("node {0} did not take over in time")]
    NotTakenOver(NodeId),
}

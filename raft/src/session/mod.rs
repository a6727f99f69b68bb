//! Sessions: the identity of both sides, and multiplexed requests over one connection.
//!
//! A connection begins with a handshake. The connecting side identifies itself by its cluster, its node id and the id
//! of its data directory. It also sends the node that it expects to reach, and how far its vote and log have come. The
//! other side accepts it with the same facts about itself, or rejects it with a named reason. After that the connecting
//! side sends requests, several at once. It gets a response or a failure for each, in the order in which they are
//! ready. Both sides limit the number of requests in flight.
//!
//! When a session ends, the responses to the requests in flight are lost. Their callers learn that, and decide what it
//! means. There is no retry here, and no order between requests except that of their sending.
//!
//! Sessions know nothing of Raft. Methods are numbers and bodies are bytes; `network` gives them meaning.

mod client;
mod server;
pub mod wire;

use holdfast_ledger::version::Version;
use serde::{Deserialize, Serialize};

use crate::format::{LogIdRecord, VoteRecord};
use crate::transport::principal::Principal;
use crate::types::NodeId;
use crate::version::Build;

pub use client::{Call, OpenError, RequestError, Session};
pub use server::{Acceptor, Admission, Handler, serve};

/// Maximum number of requests in flight in one session, on either side.
pub const IN_FLIGHT_MAX: usize = 256;

/// The purpose of a session. Each purpose has a separate connection, so that a snapshot delays no append, and an append
/// no heartbeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Lane {
    /// Entries.
    Log,
    /// Heartbeats, votes, read indexes and clocks, which are small and urgent.
    Control,
    /// Forwarded proposals.
    Proposals,
    Snapshot,
}

/// How far a node's durable data reaches.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct DurableExtent {
    pub vote: Option<VoteRecord>,
    pub last_log_id: Option<LogIdRecord>,
}

impl DurableExtent {
    /// Returns the extent for the greeting of a node that has just compared its log with the peer's floor. It has the
    /// highest log id, which peers of every release accept, and use for nothing else.
    pub(crate) fn with_checked_log(self) -> DurableExtent {
        DurableExtent { last_log_id: Some(LogIdRecord { term: u64::MAX, index: u64::MAX }), ..self }
    }
}

/// The minimum that a node's durable data must contain, because the node has acknowledged it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Floor {
    pub term: u64,
    pub log_id: Option<LogIdRecord>,
}

impl Floor {
    /// Returns the part of `reach` that is below this floor. It is a loss only if `reach` was taken after the floor was
    /// known. An older `reach` proves nothing, because a node continues to acknowledge during its handshake.
    pub fn missed_by(&self, reach: &DurableExtent) -> Option<&'static str> {
        if reach.vote.map_or(0, |vote| vote.term) < self.term {
            return Some("vote");
        }
        (reach.last_log_id < self.log_id).then_some("log")
    }
}

/// The greeting of the connecting side.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hello {
    pub cluster_id: u128,
    pub node_id: NodeId,
    /// The id of its data directory.
    pub instance: u128,
    pub reach: DurableExtent,
    /// The node that it expects to reach.
    pub expected_node_id: NodeId,
    pub expected_instance: u128,
    pub lane: Lane,
    pub build: Build,
    /// The cluster's version, as far as the sender has applied. It comes before all fields that could differ between
    /// versions.
    #[serde(skip)]
    pub version: Version,
    /// The last entry that it has applied, if the cluster's version includes this field.
    #[serde(skip)]
    pub applied: u64,
}

impl Hello {
    /// Returns whether the holder of a certificate may send this greeting.
    pub fn is_from(&self, holder: &Principal) -> bool {
        holder.cluster_id == self.cluster_id && holder.may_be(self.node_id, self.instance)
    }

    /// Returns whether the holder of a certificate is the node that the sender expects to reach.
    pub fn is_for(&self, holder: &Principal) -> bool {
        holder.cluster_id == self.cluster_id && holder.may_be(self.expected_node_id, self.expected_instance)
    }
}

/// The greeting of the accepting side.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Welcome {
    pub reach: DurableExtent,
    pub build: Build,
    pub version: Version,
}

/// Why a node rejects a session. The connecting side gets it as [`OpenError::Refused`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum SessionRefusal {
    #[error("the peers do not speak the same protocol: {0}")]
    Protocol(String),
    #[error("this is another cluster, {found:032x}")]
    OtherCluster { found: u128 },
    #[error("this is node {found}, not the one that was expected")]
    OtherNode { found: NodeId },
    #[error("node {node_id} is known by another data directory")]
    OtherInstance { node_id: NodeId },
    #[error("node {node_id} reports that its {what} is behind its acknowledgements")]
    WentBack { node_id: NodeId, what: String, floor: Floor },
    #[error("this node is stopping")]
    Stopping,
    #[error(
        "node {node_id} runs {}, which knows {}, and the cluster is at version {version}: start it with a build that knows it",
        .build.name, .build.versions
    )]
    Version { node_id: NodeId, build: Build, version: Version },
    /// The certificate belongs to another node.
    #[error("the certificate belongs to {holder}, not to node {node_id}")]
    Certificate { holder: String, node_id: NodeId },
    /// [`WentBack`](SessionRefusal::WentBack) with the address at which the membership has the node.
    #[error("node {node_id} is known at {addr}, and reports that its {what} is behind its acknowledgements")]
    WentBackAt { node_id: NodeId, what: String, floor: Floor, addr: String },
}

/// Why a peer does not serve a request, as it reports. The sender gets it as [`RequestError::Failed`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum PeerFailure {
    #[error("the request cannot be read: {0}")]
    Malformed(String),
    #[error("the peer does not know method {0}")]
    UnknownMethod(u8),
    #[error("the peer has stopped: {0}")]
    Stopped(String),
    #[error("{0}")]
    Other(String),
    /// The peer that sent the request is no longer a member. Nothing was done.
    #[error("this node was removed from the cluster")]
    Removed,
}

/// The response to a request, from the node that handles it.
pub type PeerResponse = Result<bytes::Bytes, PeerFailure>;

#[cfg(all(test, not(madsim)))]
mod tests;

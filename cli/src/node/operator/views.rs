//! The messages of the operator's listener.

use holdfast_ledger::version::{Version, Versions};
use holdfast_raft::identity::MemberId;
use holdfast_raft::node::Status;
use holdfast_raft::types::Intent;
use holdfast_raft::version::Build;
use serde::{Deserialize, Serialize};

use crate::failure::Failure;
use crate::hex::parse_hex;

/// The status of a node and its cluster. Ids of 128 bits are hex, because they do not fit into JSON numbers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusView {
    pub node_id: u64,
    pub cluster_id: String,
    pub leader: Option<u64>,
    pub term: u64,
    pub last_log_index: u64,
    pub committed_index: u64,
    pub applied_index: u64,
    pub members: Vec<MemberView>,
    /// The leader is known, the node has caught up and is not stopping, its storage works, and the public listener
    /// serves.
    pub ready: bool,
    /// The cluster's version, by the log entries that this node has applied.
    pub version: Version,
    /// This node's build, and the versions that it knows.
    pub build: Build,
    /// The address that this node advertises to its peers.
    #[serde(default)]
    pub peer_addr: Option<String>,
    /// Whether it has bootstrapped a cluster at an address where another cluster has a member.
    #[serde(default)]
    pub second_cluster: bool,
    /// Why it applies no more entries; `None` if it does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<String>,
}

/// A member, as recorded in the membership.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberView {
    pub node_id: u64,
    pub peer_addr: String,
    pub http_addr: String,
    pub voter: bool,
}

impl From<Status> for StatusView {
    fn from(status: Status) -> StatusView {
        let members = status.members.into_iter().map(|(node_id, record, voter)| MemberView {
            node_id,
            peer_addr: record.peer_addr,
            http_addr: record.http_addr,
            voter,
        });
        StatusView {
            node_id: status.node_id,
            cluster_id: format!("{:032x}", status.cluster_id),
            leader: status.leader,
            term: status.term,
            last_log_index: status.last_log_index,
            committed_index: status.committed_index,
            applied_index: status.applied_index,
            members: members.collect(),
            ready: status.ready,
            version: status.version,
            build: status.build,
            peer_addr: None,
            second_cluster: false,
            fault: None,
        }
    }
}

/// The request of a node to become a member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Join {
    /// The random id of its data directory, 32 hex digits.
    pub instance: String,
    pub peer_addr: String,
    pub http_addr: String,
    /// The requested role.
    #[serde(default)]
    pub intent: Intent,
    /// From `holdfast cluster token`; `None` if the cluster needs none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    /// The versions that the node's build knows.
    #[serde(default)]
    pub versions: Versions,
}

/// The cluster id and node id assigned to a joining node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Joined {
    /// 32 hex digits.
    pub cluster_id: String,
    pub node_id: u64,
}

/// A service's public key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewServiceKey {
    /// `payments` or `notifications`.
    pub service: String,
    pub key_id: String,
    /// 64 hex digits.
    pub public_key: String,
}

/// Reads the ids assigned to a joining node from the response.
pub fn member_id(joined: Joined) -> Result<MemberId, Failure> {
    let cluster_id = parse_hex(&joined.cluster_id)
        .ok_or_else(|| Failure::unreachable("--join: the response's cluster_id is not 32 hex digits"))?;
    Ok(MemberId { cluster_id, node_id: joined.node_id })
}

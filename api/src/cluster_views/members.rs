//! The cluster, its members and the statistics of its ledger.

use holdfast_events::wire::time::Rfc3339;
use holdfast_model::services::ProblemView;
use holdfast_raft::node::Problem;
use holdfast_raft::spares::Spare;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The state of the cluster.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ClusterReport)]
#[serde(rename_all = "camelCase")]
pub struct ClusterView {
    pub cluster_id: String,
    /// The node that responds.
    pub node_id: u64,
    pub leader: Option<u64>,
    pub term: u64,
    pub last_log_index: u64,
    pub committed_index: u64,
    pub applied_index: u64,
    pub ready: bool,
    /// Whether a majority of the voters has responded to the leader within an election timeout.
    pub has_quorum: bool,
    pub members: Vec<MemberView>,
    pub ledger: LedgerView,
}

/// A member of the cluster, as the leader knows it.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = MemberReport)]
#[serde(rename_all = "camelCase")]
pub struct MemberView {
    pub node_id: u64,
    pub http_addr: String,
    pub peer_addr: String,
    pub voter: bool,
    pub leader: bool,
    /// Whether it has responded to the leader within an election timeout; `null` if the leader is unreachable.
    pub live: Option<bool>,
    /// Its replication lag behind the leader's log, in entries.
    pub lag_entries: Option<u64>,
}

pub(crate) fn problem_view(Problem { node_id, kind, message }: Problem) -> ProblemView {
    // A message in lower case continues the name of its node.
    let message = if message.starts_with(char::is_lowercase) { format!("Node {node_id}: {message}.") } else { message };
    ProblemView { node_id, kind: kind.name().into(), message }
}

/// Whether a part of the shop survives a failure.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SpareReport)]
#[serde(rename_all = "camelCase")]
pub struct SpareView {
    /// Such as `links`, `brokers`, `payments` or `notifications`. Later releases may add parts.
    pub part: String,
    /// Whether what a failover needs was tried, and works.
    pub has_spare: bool,
    /// What was tried, or what is missing.
    pub message: String,
}

impl From<Spare> for SpareView {
    fn from(Spare { part, has_spare, message }: Spare) -> SpareView {
        SpareView { part, has_spare, message }
    }
}

/// The size of the ledger.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = LedgerReport)]
#[serde(rename_all = "camelCase")]
pub struct LedgerView {
    pub lineage: u16,
    pub log_index: u64,
    pub now: Rfc3339,
    pub tickets: u64,
    pub tickets_sold: u64,
    pub tickets_withdrawn: u64,
    pub locks_live: u64,
    pub orders: u64,
    pub orders_live: u64,
    pub orders_complete: u64,
    pub users: u64,
    pub payments_open: u64,
    pub event_seq: u64,
}

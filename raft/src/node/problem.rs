//! The problems that a node reports, as its peers and operators get them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::types::NodeId;

/// The kinds of problems. They are sent between nodes, so variants are only appended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProblemKind {
    /// A call to the node's disk does not return.
    DiskHangs,
    /// The leader's snapshot does not reach the node.
    SnapshotFails,
    /// The node has begun a cluster at an address where another cluster has a member.
    SecondCluster,
    /// The node's scheduled backups fail or hang, or its log archive is behind.
    BackupsFail,
    /// Another running cluster uses the node's backup store.
    BackupStoreShared,
}

impl ProblemKind {
    pub(super) const ALL: [ProblemKind; 5] = [
        ProblemKind::DiskHangs,
        ProblemKind::SnapshotFails,
        ProblemKind::SecondCluster,
        ProblemKind::BackupsFail,
        ProblemKind::BackupStoreShared,
    ];

    /// Returns the kind's name in metrics.
    pub(super) fn name(self) -> &'static str {
        match self {
            ProblemKind::DiskHangs => "disk_hangs",
            ProblemKind::SnapshotFails => "snapshot_fails",
            ProblemKind::SecondCluster => "second_cluster",
            ProblemKind::BackupsFail => "backups_fail",
            ProblemKind::BackupStoreShared => "backup_store_shared",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    /// The member that has it.
    pub node_id: NodeId,
    pub kind: ProblemKind,
    /// The cause and what to do, for operators.
    pub message: String,
}

/// The cluster's health, as one member finds it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Health {
    /// The problems that this node and the members that respond know of.
    pub problems: Vec<Problem>,
    /// The round trip to each member that responds, in milliseconds.
    pub round_trip_ms: BTreeMap<NodeId, u64>,
}

/// A call of another cluster that looks for one of its members at this node's address.
#[derive(Debug, Clone, Copy)]
pub(super) struct MisdirectedCall {
    pub cluster_id: u128,
    pub node_id: NodeId,
    /// Its time by the monotonic clock, in milliseconds.
    pub at_ms: u64,
}

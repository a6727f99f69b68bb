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
    /// The node is stopping, or about to be removed.
    Draining,
    /// The node responds to the leader, but receives no entries.
    ReplicationStalls,
    /// The node has lately given up leadership, because it could not commit.
    SteppedDown,
    /// Several terms in a row have elected no leader.
    ElectionsFail,
    /// The node has moved, and the cluster cannot commit its new address.
    MoveUnconfirmed,
}

impl ProblemKind {
    pub(super) const ALL: [ProblemKind; 10] = [
        ProblemKind::DiskHangs,
        ProblemKind::SnapshotFails,
        ProblemKind::SecondCluster,
        ProblemKind::BackupsFail,
        ProblemKind::BackupStoreShared,
        ProblemKind::Draining,
        ProblemKind::ReplicationStalls,
        ProblemKind::SteppedDown,
        ProblemKind::ElectionsFail,
        ProblemKind::MoveUnconfirmed,
    ];

    /// Returns whether builds before version 7 can read the kind.
    pub(super) fn is_known_to_older_builds(self) -> bool {
        self <= ProblemKind::BackupStoreShared
    }

    /// Returns the kind's name in metrics.
    pub(super) fn name(self) -> &'static str {
        match self {
            ProblemKind::DiskHangs => "disk_hangs",
            ProblemKind::SnapshotFails => "snapshot_fails",
            ProblemKind::SecondCluster => "second_cluster",
            ProblemKind::BackupsFail => "backups_fail",
            ProblemKind::BackupStoreShared => "backup_store_shared",
            ProblemKind::Draining => "draining",
            ProblemKind::ReplicationStalls => "replication_stalls",
            ProblemKind::SteppedDown => "stepped_down",
            ProblemKind::ElectionsFail => "elections_fail",
            ProblemKind::MoveUnconfirmed => "move_unconfirmed",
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

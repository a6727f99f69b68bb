//! The simulator's records of each machine: its node id, its corruption, and work on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_raft::disk::DiskCopy;
use holdfast_raft::failpoint::Point;
use holdfast_raft::types::NodeId;
use madsim::task::JoinHandle;

use super::backup::Backup;
use super::damage::{self, Covered};
use crate::schedule::Part;

/// Records of all machines.
#[derive(Default)]
pub(super) struct MachineRecords {
    /// The last node id of each machine.
    pub(super) ids: BTreeMap<u32, NodeId>,
    /// The part of each log that a watermark covers.
    pub(super) covered: BTreeMap<u32, Covered>,
    /// Old copies of data directories, by the fault that took them.
    pub(super) copies: BTreeMap<u32, DiskCopy>,
    /// Backups, by the fault that will restore them.
    pub(super) backups: BTreeMap<u32, Arc<Backup>>,
    /// The backup that was restored last.
    pub(super) restored: Option<Arc<Backup>>,
    /// Whether all machines are lost, and the new cluster has not begun yet.
    pub(super) is_restoring: bool,
    /// Machines whose log may no longer begin with the first entry.
    pub(super) purged: BTreeSet<u32>,
    /// Whether every machine has been a voter at its address, in a committed membership, since the last loss or move.
    pub(super) is_whole: bool,
    /// The machines that have moved since then.
    pub(super) moves: Vec<u32>,
    /// The machine whose copy runs, and the fault that has started the copy.
    pub(super) copied: Option<(u32, u32)>,
    /// The machines that have stopped because they learned of their twin.
    pub(super) rejected: BTreeSet<u32>,
    /// Whether an operator has asked for a raise of the version.
    pub(super) wants_raise: bool,
    /// The operator's work on the cluster, which a restore ends.
    pub(super) maintenance: Vec<JoinHandle<()>>,
    /// The leaders that lose their links as they append a membership, each with the fault that does it.
    pub(super) separations: BTreeMap<u32, u32>,
    /// Whether an operator is demoting a node, and undoing that.
    pub(super) is_changing: bool,
    /// Machines with corruption, until they are replaced.
    pub(super) harmed: BTreeMap<u32, BTreeSet<Part>>,
    /// Machines that run on an old copy of their data directory.
    pub(super) stale: BTreeSet<u32>,
    /// Machines that an operator works on.
    pub(super) replaced: BTreeSet<u32>,
    /// Streams that an operator works on.
    pub(super) streams: BTreeSet<String>,
}

impl MachineRecords {
    /// Returns whether a machine lacks its data, or an operator works on the members.
    pub(super) fn is_busy(&self) -> bool {
        let is_lost =
            |(number, parts)| self.has_lost_raft_state(number) || damage::is_loss(parts) && self.may_stop(number);
        let is_worked_on = self.is_changing || self.is_restoring || !self.replaced.is_empty();
        is_worked_on
            || !self.stale.is_empty()
            || !self.copies.is_empty()
            || self.harmed.iter().map(|(number, parts)| (*number, parts)).any(is_lost)
    }

    /// Returns whether the machine may stop by itself, because it lacks data that it needs. A complete log replaces both
    /// state and snapshot.
    pub(super) fn may_stop(&self, number: u32) -> bool {
        let has_lost_state = self.purged.contains(&number) && self.harmed.get(&number).is_some_and(damage::is_loss);
        self.stale.contains(&number) || self.has_lost_raft_state(number) || has_lost_state
    }

    /// Returns whether the machine may find corruption at this point, because a fault has caused it.
    pub(super) fn may_find_damage(&self, number: u32, point: Point) -> bool {
        let parts = match point {
            Point::StateGivenUp => [Part::State, Part::Pointer],
            Point::SnapshotGivenUp => [Part::Snapshot, Part::Manifest],
            _ => return true,
        };
        let harmed = self.harmed.get(&number).is_some_and(|harmed| parts.iter().any(|part| harmed.contains(part)));
        harmed || self.stale.contains(&number)
    }

    /// Returns whether the machine has lost its durable Raft state.
    pub(super) fn has_lost_raft_state(&self, number: u32) -> bool {
        self.harmed.get(&number).is_some_and(|parts| parts.iter().any(|part| part.holds_raft_state()))
    }
}

//! The state of the cluster: its leader, its members, and whether it has recovered.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_raft::node::{Node, Status};
use holdfast_raft::types::NodeId;
use tokio::time::sleep;

use super::archive::peek;
use super::clocks::elapsed;
use super::{POLL_INTERVAL, World};
use crate::schedule::LOSING_NODES_MIN;

impl World {
    /// Returns the leader. If several machines claim to lead, it is the one with the highest term.
    pub fn leader(&self) -> Option<u32> {
        leader_of(&self.statuses())
    }

    pub fn statuses(&self) -> Vec<(u32, Status)> {
        self.env.live().iter().map(|(number, node)| (*number, node.status())).collect()
    }

    /// Returns the leader, and all members that it knows, with whether they vote.
    pub fn members(&self) -> Option<(u32, Vec<(NodeId, bool)>)> {
        let leader = self.leader()?;
        let status = self.env.live().get(&leader)?.status();
        Some((leader, status.members.iter().map(|(id, _, votes)| (*id, *votes)).collect()))
    }

    /// Returns whether a machine is up as this node.
    pub fn is_live(&self, node_id: NodeId) -> bool {
        self.env.live().values().any(|node| node.status().node_id == node_id)
    }

    /// Returns whether the machine is up, votes, and follows a leader.
    pub fn is_in_place(&self, number: u32) -> bool {
        let in_place = {
            let live = self.env.live();
            let status = live.get(&number).map(|node| node.status());
            let votes = |status: &Status| status.members.iter().any(|(id, _, votes)| *votes && *id == status.node_id);
            status.is_some_and(|status| status.leader.is_some() && votes(&status))
        };
        if in_place {
            self.records().stale.remove(&number);
        }
        in_place
    }

    /// Returns whether the voters are exactly the machines, and all of them are up.
    pub fn has_expected_members(&self) -> bool {
        let Some((_, members)) = self.members() else { return false };
        let live: BTreeSet<NodeId> = self.env.live().values().map(|node| node.status().node_id).collect();
        live.len() == self.env.members.count()
            && members.iter().all(|(_, votes)| *votes)
            && members.iter().map(|(id, _)| *id).collect::<BTreeSet<_>>() == live
    }

    /// Returns whether one machine may lose its data now, because all others have theirs.
    pub fn is_safe_to_lose(&self) -> bool {
        let busy = {
            let records = self.records();
            let lost = records.harmed.keys().any(|number| records.has_lost_raft_state(*number));
            let is_worked_on = records.is_changing || !records.replaced.is_empty();
            lost || !records.stale.is_empty() || is_worked_on || !records.copies.is_empty()
        };
        !busy && self.has_expected_members() && self.env.members.count() >= LOSING_NODES_MIN as usize
    }

    /// Archives the events since the last poll, from the machine that has applied the most.
    pub fn archive_events(&self, statuses: &[(u32, Status)]) {
        let Some((number, status)) = statuses.iter().max_by_key(|(_, status)| status.applied_index) else { return };
        let node = self.env.live().get(number).cloned();
        if let Some(node) = node {
            self.env.archive.update(&node, status);
        }
    }

    /// Returns the latest ledger time of all machines.
    pub fn ledger_ms(&self) -> u64 {
        let live = self.env.live();
        live.values().filter_map(|node| peek(node, |state| Ok(state.meta().now_ms))).max().unwrap_or(0)
    }

    /// Waits until `holds` returns true, at most `bound`, and returns the time that this took.
    pub async fn wait_until(&self, bound: Duration, holds: impl Fn(&World) -> bool) -> Option<Duration> {
        let began = elapsed();
        loop {
            if holds(self) {
                return Some(elapsed() - began);
            }
            if elapsed() - began > bound {
                return None;
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns whether all machines are up, all are voters, and one leads.
    pub fn is_formed(&self) -> bool {
        let machines = self.env.members.count();
        let live = self.env.live();
        let voters = |node: &Node| node.status().members.iter().filter(|(_, _, is_voter)| *is_voter).count();
        let all = live.len() == machines && live.values().all(|node| voters(node) == machines);
        drop(live);
        all && self.leader().is_some()
    }

    /// Returns whether all machines are up, except those that an operator works on.
    pub fn has_recovered(&self) -> bool {
        let live = self.env.live();
        let records = self.records();
        let members = self.env.members.all();
        members.iter().all(|number| live.contains_key(number) || records.replaced.contains(number))
    }

    /// Returns whether the ledger drops events during the run.
    pub fn drops_events(&self) -> bool {
        self.cluster.outbox_retention_ms > 0
    }

    /// Returns whether all machines are up and have applied the same entries.
    pub fn is_level(&self) -> bool {
        let live = self.env.live();
        let mut indexes = live.values().map(|node| node.status().applied_index);
        let first = indexes.next();
        live.len() == self.env.members.count() && indexes.all(|index| Some(index) == first)
    }
}

/// Returns the leader by these statuses: the claim with the highest term.
pub fn leader_of(statuses: &[(u32, Status)]) -> Option<u32> {
    let claims = statuses.iter().filter(|(_, status)| status.leader == Some(status.node_id));
    claims.map(|(number, status)| (status.term, *number)).max().map(|(_, number)| number)
}

//! The state of the cluster: its leader, its members, and whether it has recovered.

use std::time::Duration;

use holdfast_raft::node::Status;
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
        self.env.live.lock().iter().map(|(number, node)| (*number, node.status())).collect()
    }

    /// Returns the leader, and all members that it knows, with whether they vote.
    pub fn members(&self) -> Option<(u32, Vec<(NodeId, bool)>)> {
        let leader = self.leader()?;
        let status = self.env.live.lock().get(&leader)?.status();
        Some((leader, status.members.iter().map(|(id, _, votes)| (*id, *votes)).collect()))
    }

    /// Returns whether a machine is up as this node.
    pub fn is_live(&self, node_id: NodeId) -> bool {
        self.env.live.lock().values().any(|node| node.status().node_id == node_id)
    }

    /// Returns whether the machine is up, votes, and follows a leader.
    pub fn is_in_place(&self, number: u32) -> bool {
        let in_place = {
            let live = self.env.live.lock();
            let status = live.get(&number).map(|node| node.status());
            let votes = |status: &Status| status.members.iter().any(|(id, _, votes)| *votes && *id == status.node_id);
            status.is_some_and(|status| status.leader.is_some() && votes(&status))
        };
        if in_place {
            self.records.lock().stale.remove(&number);
        }
        in_place
    }

    /// Returns whether the voters are exactly the machines, at their addresses, and all of them are up.
    pub fn has_expected_members(&self) -> bool {
        let statuses = self.statuses();
        let leader = statuses.iter().find(|(number, _)| Some(*number) == leader_of(&statuses));
        leader.is_some_and(|(_, status)| self.names_all_machines(status, &statuses))
    }

    /// Returns whether all machines are up, and are the voters of this node's membership.
    pub(super) fn names_all_machines(&self, view: &Status, statuses: &[(u32, Status)]) -> bool {
        let is_voter = |(number, status): &(u32, Status)| {
            let member = view.members.iter().find(|(id, ..)| *id == status.node_id);
            member.is_some_and(|(_, record, votes)| *votes && record.peer_addr == self.env.peer_addr(*number))
        };
        let machines = self.env.members.count();
        statuses.len() == machines && view.members.len() == machines && statuses.iter().all(is_voter)
    }

    /// Returns whether one machine may lose its data now, because all others have theirs.
    pub(super) fn is_safe_to_lose(&self) -> bool {
        let records = self.records.lock();
        records.is_whole && !records.is_busy() && self.env.members.count() >= LOSING_NODES_MIN as usize
    }

    /// Lets a fault take the one node that the cluster can do without. Returns `false` if there is none.
    pub(super) fn take_loss(&self, fault: u32) -> bool {
        let is_safe = self.is_safe_to_lose();
        match is_safe {
            true => self.records.lock().is_whole = false,
            false => self.env.trace.note(format_args!("fault {fault} would be one loss too many")),
        }
        is_safe
    }

    /// Returns whether a majority follows a leader that runs, over links that work.
    pub(super) fn has_working_leader(&self, statuses: &[(u32, Status)]) -> bool {
        let Some((leader, own)) = statuses.iter().find(|(number, _)| Some(*number) == leader_of(statuses)) else {
            return false;
        };
        let faults = self.active_faults.lock();
        let follows = |(number, status): &&(u32, Status)| {
            let is_cut = [(*leader, *number), (*number, *leader)].iter().any(|link| faults.cut.contains_key(link));
            let is_paused = faults.paused.contains_key(number) || faults.paused.contains_key(leader);
            (status.leader, status.term) == (own.leader, own.term) && !is_cut && !is_paused
        };
        2 * statuses.iter().filter(follows).count() > own.members.iter().filter(|(_, _, votes)| *votes).count()
    }

    /// Archives the events since the last poll, from the machine that has applied the most.
    pub fn archive_events(&self, statuses: &[(u32, Status)]) {
        let Some((number, status)) = statuses.iter().max_by_key(|(_, status)| status.applied_index) else { return };
        let node = self.env.live.lock().get(number).cloned();
        if let Some(node) = node {
            self.env.archive.update(&node, status);
        }
    }

    /// Returns the latest ledger time of all machines.
    pub fn ledger_ms(&self) -> u64 {
        let live = self.env.live.lock();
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

    /// Returns whether every machine has applied a membership in which all of them vote, and one leads.
    pub fn is_formed(&self) -> bool {
        self.records.lock().is_whole && self.leader().is_some()
    }

    /// Returns whether all machines are up, except those that an operator works on.
    pub fn has_recovered(&self) -> bool {
        let live = self.env.live.lock();
        let records = self.records.lock();
        let members = self.env.members.all();
        members.iter().all(|number| live.contains_key(number) || records.replaced.contains(number))
    }

    /// Returns whether all machines run the newer build, and an operator still waits for the raise.
    pub fn awaits_raise(&self) -> bool {
        let is_older = |(_, status): &(u32, Status)| status.version < status.build.versions.max;
        self.records.lock().wants_raise && self.statuses().iter().all(is_older)
    }

    /// Returns whether the ledger drops events during the run.
    pub fn drops_events(&self) -> bool {
        self.cluster.outbox_retention_ms > 0
    }

    /// Returns whether the machines are level, and have applied every entry that any of them has ever applied.
    pub fn has_all_entries(&self) -> bool {
        let last = self.consensus.lock().last_committed();
        self.is_level() && self.statuses().iter().all(|(_, status)| Some(status.applied_index) == last)
    }

    /// Returns whether all machines are up and have applied the same entries.
    pub fn is_level(&self) -> bool {
        let live = self.env.live.lock();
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

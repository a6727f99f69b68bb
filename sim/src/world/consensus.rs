//! The checks of consensus at its steps: a vote, a victory and a commit.
//!
//! A client loses a sale only if further faults follow such a step. These checks do not wait for them. They tell
//! processes apart by their machines, so a node and its copy are two.

use std::collections::BTreeMap;

use holdfast_raft::identity::Identity;
use holdfast_raft::log_store::durable_log;
use holdfast_raft::types::{Entry, LogId, NodeId, StoredMembership, Vote};
use holdfast_raft::witness::membership_of;

use super::World;

/// A term, and the node id and the address of a process that has voted in it.
type Grant = (u64, NodeId, String);

/// What the cluster has decided since its last restore.
#[derive(Default)]
pub(super) struct Consensus {
    /// The machine that has got each vote, and the one that has won each term.
    grants: BTreeMap<Grant, u32>,
    leaders: BTreeMap<u64, u32>,
    /// The committed entries, and the memberships among them, by index.
    committed: BTreeMap<u64, LogId>,
    memberships: BTreeMap<u64, StoredMembership>,
    /// The highest index at which any log has had a membership.
    pub last_membership: u64,
}

/// A process, as it would restart after a power loss.
#[derive(Debug, Clone)]
pub(super) struct Process {
    number: u32,
    node_id: NodeId,
    addr: String,
    pub last: Option<LogId>,
}

impl Consensus {
    pub(super) fn last_committed(&self) -> Option<u64> {
        self.committed.keys().next_back().copied()
    }

    pub(super) fn last_committed_membership(&self) -> Option<u64> {
        self.memberships.keys().next_back().copied()
    }

    /// Returns the committed memberships from the one at `index` on.
    pub(super) fn memberships_since(&self, index: Option<u64>) -> Vec<StoredMembership> {
        let known = index.filter(|index| self.memberships.contains_key(index));
        known.iter().flat_map(|index| self.memberships.range(index..)).map(|(_, it)| it.clone()).collect()
    }

    /// Returns whether a membership may be in a log without being committed.
    pub(super) fn is_changing(&self) -> bool {
        self.last_committed() < Some(self.last_membership)
    }

    /// Returns the processes that could elect `candidate`, if they are enough. A quorum is a majority at the addresses in
    /// the candidate's membership, or all voters at any address.
    fn electorate(&self, candidate: &Process, processes: &[Process]) -> Option<Vec<u32>> {
        // A log with an uncommitted end may have a membership that is not known here.
        let last = candidate.last.filter(|last| self.committed.get(&last.index()) == Some(last))?;
        let membership = self.memberships.range(..=last.index()).next_back()?.1.membership();
        let is_confirmed = |it: &Process| membership.get_node(&it.node_id).is_some_and(|own| own.peer_addr == it.addr);
        let is_twin = |it: &Process| it.node_id == candidate.node_id && it.number != candidate.number;
        let granting: Vec<&Process> = processes.iter().filter(|it| it.last <= candidate.last && !is_twin(it)).collect();
        let confirms = |id: &&NodeId| granting.iter().any(|it| it.node_id == **id && is_confirmed(it));
        let mut configs = membership.get_joint_config().iter();
        let has_majority =
            is_confirmed(candidate) && configs.all(|ids| 2 * ids.iter().filter(confirms).count() > ids.len());
        let has_all = membership.voter_ids().all(|id| granting.iter().any(|it| it.node_id == id));
        let votes = membership.voter_ids().any(|id| id == candidate.node_id);
        (votes && (has_majority || has_all)).then(|| granting.iter().map(|it| it.number).collect())
    }
}

impl World {
    /// Checks that a process gives its vote in a term to one process.
    pub(super) fn check_grant(&self, candidate: u32, grant: Grant) {
        self.env.triggers.reach("vote_granted", candidate);
        let first = *self.consensus.lock().grants.entry(grant.clone()).or_insert(candidate);
        let (term, voter, _) = grant;
        let wrong =
            (first != candidate).then(|| format!("node {voter} voted for n{first} and n{candidate} in term {term}"));
        self.env.observed.lock().judge("votes", wrong);
    }

    /// Checks that a term has one leading process. A node leads once it has stored a committed vote for itself.
    pub(super) fn check_victory(&self, number: u32, vote: Vote) {
        if !vote.committed || self.stored_node_id(number) != Some(vote.leader_id.voted_for) {
            return;
        }
        self.env.triggers.reach("victory", number);
        self.note_victory_behind_firewall(number);
        let term = vote.leader_id.term;
        let first = *self.consensus.lock().leaders.entry(term).or_insert(number);
        let mut observed = self.env.observed.lock();
        observed.victories += 1;
        observed.judge(
            "leaders",
            (first != number).then(|| format!("term {term} has two leaders, n{first} and n{number}")),
        );
    }

    /// Checks, when the first node applies an entry, that every set of processes which could elect a leader has it on a
    /// disk. `synced_ends` only saves the reading of disks that have reported the entry as synced.
    pub(super) fn check_commit(&self, number: u32, entry: &Entry, synced_ends: &BTreeMap<u32, u64>) {
        if self.env.machines.get(&number).is_none_or(|machine| machine.to_restore().is_some()) {
            return;
        }
        let (index, mut consensus) = (entry.log_id.index(), self.consensus.lock());
        let is_new = consensus.last_committed() < Some(index);
        let configs = consensus.memberships.last_key_value().map(|(_, it)| it.membership().get_joint_config());
        if let Some(voters) = configs.and_then(|configs| configs.iter().map(|ids| ids.len()).min()).filter(|_| is_new) {
            self.env.triggers.reach("commit", number);
            let mut unsynced = self.env.members.all();
            unsynced.retain(|number| synced_ends.get(number).is_none_or(|end| *end <= index));
            let suspects = if 2 * unsynced.len() > voters { &unsynced[..] } else { &[] };
            let processes = suspects.iter().filter_map(|number| self.process(*number));
            let lacking: Vec<Process> = processes.filter(|it| it.last < Some(entry.log_id)).collect();
            let wrong = lacking.iter().find_map(|candidate| consensus.electorate(candidate, &lacking));
            let describe =
                |set| format!("index {index} is committed, but the machines {set:?} could elect a leader without it");
            self.env.observed.lock().judge("commits", wrong.map(describe));
        }
        if let Some(other) = consensus.committed.insert(index, entry.log_id).filter(|other| *other != entry.log_id) {
            self.env.observed.lock().violate(format!("at index {index}, n{number} applies another entry than {other}"));
        }
        consensus.memberships.extend(membership_of(entry).map(|membership| (index, membership)));
    }

    fn stored_node_id(&self, number: u32) -> Option<NodeId> {
        Some(Identity::read(&self.env.machines.get(&number)?.disk()).ok()??.member_id?.node_id)
    }

    /// Reads a machine's disk. `None` if it has no node that may vote.
    pub(super) fn process(&self, number: u32) -> Option<Process> {
        let node_id = self.stored_node_id(number).filter(|_| !self.records.lock().has_lost_raft_state(number))?;
        let (last, _) = durable_log(&self.env.machines[&number].disk()).ok()?;
        Some(Process { number, node_id, addr: self.env.peer_addr(number), last })
    }
}

//! Plans for membership changes.
//!
//! A [`Plan`] describes the effect of a change: the members and voters before and after, and how many voters may fail
//! then. It also has the state of the members, and the reason if the change must not be made. The leader makes no
//! change that its own plan rejects, so operators see the same plan that is carried out. Everything here is a pure
//! function of a [`View`].
//!
//! A safe change is not rejected for being unwise. The plan shows its cost.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::version::{Version, Versions};
use serde::{Deserialize, Serialize};

use crate::fitness::{Condition, Unfitness};
use crate::types::{Intent, NodeId, NodeRecord};
use crate::version::Build;

/// A change that an operator requests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Change {
    /// A member that has caught up becomes a voter.
    Promote { node_id: NodeId },
    /// A voter becomes a learner, and stays one.
    Demote { node_id: NodeId },
    /// A learner that has caught up takes a member's place, in one step, and that member leaves.
    Replace { node_id: NodeId, by: NodeId },
    /// A member leaves. If it leads, it hands leadership over first.
    Remove { node_id: NodeId },
    /// A voter takes leadership over.
    Transfer { to: NodeId },
    /// Completes a change of the voters that was left unfinished.
    Resume,
    /// Takes back a change of the voters that was left unfinished.
    Undo,
}

/// Why a membership change or a version raise is rejected, and what to do instead.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "snake_case")]
pub enum ChangeRefusal {
    #[error("node {node_id} is not a member: see the members with `holdfast cluster status`")]
    NotAMember { node_id: NodeId },
    #[error("node {node_id} is not a voter: promote it first")]
    NotAVoter { node_id: NodeId },
    #[error("node {node_id} votes already")]
    VotesAlready { node_id: NodeId },
    #[error("node {node_id} is the only voter: promote another one first")]
    LastVoter { node_id: NodeId },
    #[error("node {node_id} does not respond to the leader: start it, or repair its network, and retry")]
    NotLive { node_id: NodeId },
    #[error(
        "node {node_id} is {lag_entries} entries behind, {lag_entries_max} are allowed: wait until it has caught up"
    )]
    Lags { node_id: NodeId, lag_entries: u64, lag_entries_max: u64 },
    #[error("node {node_id} has not reported its progress yet: wait until it has caught up")]
    NothingKnown { node_id: NodeId },
    #[error("{live} of the {voters} voters would be live, and {quorum} are a quorum: bring voters back first")]
    QuorumLost { voters: usize, live: usize, quorum: usize },
    #[error("node {by} is at the same address: `holdfast cluster replace {by} --by {node_id}`")]
    AddressInUse { node_id: NodeId, by: NodeId },
    #[error("another change of the members is under way: wait for its end, and look with `holdfast cluster plan`")]
    InProgress,
    #[error("a change of the voters was left half-way: `holdfast cluster plan --resume` or `--undo` first")]
    Unfinished,
    #[error("no change of the voters was left half-way: there is nothing to resume or to undo")]
    NothingUnfinished,
    #[error("the cluster is at version {version} already: a version is never lowered")]
    VersionReached { version: Version },
    #[error(
        "node {node_id} runs {build}, which knows {knows}: start it with a build that knows version {version}, and try again"
    )]
    TooOld { node_id: NodeId, build: String, knows: Versions, version: Version },
    #[error(
        "node {node_id} has not reported its build yet: wait until it has been in contact with the leader, and try again"
    )]
    BuildNotKnown { node_id: NodeId },
    #[error("the newcomer's build knows {knows}, and the cluster needs version {version}: start a build that knows it")]
    NewcomerTooOld { knows: Versions, version: Version },
    #[error("the members have changed since this was planned: look at the plan again")]
    Outdated,
    #[error("node {node_id} already runs at {running}, so it cannot move to {second}: stop one of the two processes")]
    StartedTwice { node_id: NodeId, running: String, second: String },
    #[error("node {node_id} is stopping, or about to be removed: choose another node")]
    Draining { node_id: NodeId },
    #[error("node {node_id} responds, but receives no entries: see its problem with `holdfast cluster status`")]
    Stalled { node_id: NodeId },
    #[error(
        "node {node_id} does not know the time, and would take no writes: synchronise the clocks, or start the missing voters"
    )]
    NoTime { node_id: NodeId },
    #[error("node {node_id} cannot make new connections to a quorum: see its problem with `holdfast cluster status`")]
    NoLinks { node_id: NodeId },
}

impl ChangeRefusal {
    /// Returns the refusal's name. It stays the same, for scripts.
    pub fn code(&self) -> &'static str {
        match self {
            ChangeRefusal::NotAMember { .. } => "not_a_member",
            ChangeRefusal::NotAVoter { .. } => "not_a_voter",
            ChangeRefusal::VotesAlready { .. } => "votes_already",
            ChangeRefusal::LastVoter { .. } => "last_voter",
            ChangeRefusal::NotLive { .. } => "not_live",
            ChangeRefusal::Lags { .. } => "lags",
            ChangeRefusal::NothingKnown { .. } => "nothing_known",
            ChangeRefusal::QuorumLost { .. } => "quorum_lost",
            ChangeRefusal::AddressInUse { .. } => "address_in_use",
            ChangeRefusal::InProgress => "in_progress",
            ChangeRefusal::Unfinished => "unfinished",
            ChangeRefusal::NothingUnfinished => "nothing_unfinished",
            ChangeRefusal::VersionReached { .. } => "version_reached",
            ChangeRefusal::TooOld { .. } => "too_old",
            ChangeRefusal::BuildNotKnown { .. } => "build_not_known",
            ChangeRefusal::NewcomerTooOld { .. } => "newcomer_too_old",
            ChangeRefusal::Outdated => "outdated",
            ChangeRefusal::StartedTwice { .. } => "started_twice",
            ChangeRefusal::Draining { .. } => "draining",
            ChangeRefusal::Stalled { .. } => "stalled",
            ChangeRefusal::NoTime { .. } => "no_time",
            ChangeRefusal::NoLinks { .. } => "no_links",
        }
    }

    /// Returns whether an operator may conclude from it that the members are as requested.
    pub(crate) fn reports_nothing_to_do(&self) -> bool {
        use ChangeRefusal::{NotAMember, NotAVoter, NothingUnfinished, VotesAlready};
        matches!(self, NotAMember { .. } | NotAVoter { .. } | VotesAlready { .. } | NothingUnfinished)
    }
}

/// The cluster on one side of a change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Side {
    pub members: BTreeSet<NodeId>,
    pub voters: BTreeSet<NodeId>,
    /// The number of voters that may fail while a quorum is left, if all are live.
    pub faults_tolerated: usize,
    /// The same, if only the live voters count that neither drain nor stall. It is also 0 if there is no quorum at all.
    pub faults_tolerated_now: usize,
}

impl Side {
    /// Checks that a node is a member that votes.
    pub fn voting(&self, node_id: NodeId) -> Result<(), ChangeRefusal> {
        match (self.members.contains(&node_id), self.voters.contains(&node_id)) {
            (false, _) => Err(ChangeRefusal::NotAMember { node_id }),
            (true, false) => Err(ChangeRefusal::NotAVoter { node_id }),
            (true, true) => Ok(()),
        }
    }
}

/// The state of a member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberState {
    pub node_id: NodeId,
    pub peer_addr: String,
    pub http_addr: String,
    /// The random id of its data directory, 32 hex digits.
    pub instance: String,
    pub intent: Intent,
    pub voter: bool,
    pub leads: bool,
    /// Whether it has responded to the leader within an election timeout.
    pub live: bool,
    /// The number of entries that it is behind the leader, if known.
    pub lag_entries: Option<u64>,
    /// Its build, if the leader knows it.
    pub build: Option<Build>,
}

/// The effect of a change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    /// `None` if the plan only describes the current state.
    pub change: Option<Change>,
    pub before: Side,
    pub after: Side,
    /// All members, as the leader sees them.
    pub members: Vec<MemberState>,
    /// The node that gets leadership first, because the leader is to leave.
    pub hand_over_to: Option<NodeId>,
    /// The voters before and after a change that was left unfinished.
    pub unfinished: Option<(BTreeSet<NodeId>, BTreeSet<NodeId>)>,
    /// The log entry of the membership that this plan is based on. A change that names it is made on no other
    /// membership.
    pub basis: u64,
    /// The cluster's version.
    pub version: Version,
    pub refusal: Option<ChangeRefusal>,
}

/// The leader's knowledge of the members.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct View {
    /// The voters; two sets while they change.
    pub configs: Vec<BTreeSet<NodeId>>,
    pub nodes: BTreeMap<NodeId, NodeRecord>,
    /// Members that have responded to the leader within an election timeout, and the leader itself.
    pub live: BTreeSet<NodeId>,
    /// What is known against the members.
    pub conditions: BTreeMap<NodeId, Condition>,
    /// The number of entries that each member is behind the leader.
    pub lag_entries: BTreeMap<NodeId, u64>,
    pub leader: NodeId,
    /// The log entry of this membership.
    pub basis: u64,
    /// The cluster's version.
    pub version: Version,
    /// The members' builds, as far as they are known.
    pub builds: BTreeMap<NodeId, Build>,
}

/// The members and voters after a change.
struct Goal {
    members: BTreeSet<NodeId>,
    voters: BTreeSet<NodeId>,
}

fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// Returns whether a live member stores entries, and so can agree to a change.
fn stores(condition: Condition) -> bool {
    !condition.is_stalled
}

/// Returns whether a live member can also be relied on after a change. It need not be fit to lead.
fn is_spare(condition: Condition) -> bool {
    stores(condition) && !condition.is_draining
}

impl View {
    /// Returns the nodes of all voter sets.
    pub fn voters(&self) -> BTreeSet<NodeId> {
        self.configs.iter().flatten().copied().collect()
    }

    /// Returns the voters before and after a change that was left unfinished.
    pub fn unfinished(&self) -> Option<(&BTreeSet<NodeId>, &BTreeSet<NodeId>)> {
        match self.configs.as_slice() {
            [from, .., to] => Some((from, to)),
            _ => None,
        }
    }

    /// Returns the member with this data directory.
    pub fn member_of(&self, instance: u128) -> Option<(NodeId, &NodeRecord)> {
        self.nodes.iter().find(|(_, record)| record.instance == instance).map(|(id, record)| (*id, record))
    }

    /// Returns another member that claims the same address.
    pub fn at_same_address(&self, id: NodeId) -> Option<NodeId> {
        let address = &self.nodes.get(&id)?.peer_addr;
        self.nodes.iter().find(|(other, known)| **other != id && known.peer_addr == *address).map(|(other, _)| *other)
    }

    fn members(&self) -> BTreeSet<NodeId> {
        self.nodes.keys().copied().collect()
    }

    fn condition(&self, id: NodeId) -> Condition {
        self.conditions.get(&id).copied().unwrap_or_default()
    }

    /// Counts the live nodes among `ids` whose condition `counts`.
    fn count(&self, ids: &BTreeSet<NodeId>, counts: fn(Condition) -> bool) -> usize {
        ids.intersection(&self.live).filter(|id| counts(self.condition(**id))).count()
    }

    /// Returns whether the live voters are a quorum without `node_id`.
    pub fn has_quorum_without(&self, node_id: NodeId) -> bool {
        let others = |voters: &BTreeSet<NodeId>| voters.intersection(&self.live).filter(|id| **id != node_id).count();
        self.configs.iter().all(|voters| others(voters) >= quorum(voters.len()))
    }

    fn side(&self, members: BTreeSet<NodeId>, configs: &[BTreeSet<NodeId>]) -> Side {
        let least = |count: &dyn Fn(&BTreeSet<NodeId>) -> usize| configs.iter().map(count).min().unwrap_or(0);
        Side {
            members,
            voters: configs.iter().flatten().copied().collect(),
            faults_tolerated: least(&|voters| voters.len().saturating_sub(quorum(voters.len()))),
            faults_tolerated_now: least(&|voters| self.count(voters, is_spare).saturating_sub(quorum(voters.len()))),
        }
    }

    fn known(&self, node_id: NodeId) -> Result<(), ChangeRefusal> {
        if self.nodes.contains_key(&node_id) { Ok(()) } else { Err(ChangeRefusal::NotAMember { node_id }) }
    }

    fn voting(&self, node_id: NodeId) -> Result<(), ChangeRefusal> {
        self.side(self.nodes.keys().copied().collect(), &self.configs).voting(node_id)
    }

    fn working(&self, node_id: NodeId) -> Result<(), ChangeRefusal> {
        match self.condition(node_id) {
            _ if !self.live.contains(&node_id) => Err(ChangeRefusal::NotLive { node_id }),
            Condition { is_stalled: true, .. } => Err(ChangeRefusal::Stalled { node_id }),
            Condition { is_draining: true, .. } => Err(ChangeRefusal::Draining { node_id }),
            _ => Ok(()),
        }
    }

    /// Checks that the member can take over leadership at once. Writes pause until it has the leader's whole log.
    pub(crate) fn can_lead(&self, node_id: NodeId) -> Result<(), ChangeRefusal> {
        self.voting(node_id)?;
        self.working(node_id)?;
        if node_id == self.leader { Ok(()) } else { self.is_fit(node_id) }
    }

    /// Converts the judgement of a member to a refusal.
    fn is_fit(&self, node_id: NodeId) -> Result<(), ChangeRefusal> {
        let Some(unfitness) = self.condition(node_id).judge() else { return Ok(()) };
        let lags = |lag_entries| ChangeRefusal::Lags { node_id, lag_entries, lag_entries_max: 0 };
        Err(match (unfitness, self.lag_entries.get(&node_id)) {
            (Unfitness::Behind, Some(lag)) => lags(*lag),
            (Unfitness::Applying { entries }, _) => lags(entries),
            (Unfitness::Behind | Unfitness::Silent, _) => ChangeRefusal::NothingKnown { node_id },
            (Unfitness::Draining, _) => ChangeRefusal::Draining { node_id },
            (Unfitness::NoTime, _) => ChangeRefusal::NoTime { node_id },
            (Unfitness::NoLinks, _) => ChangeRefusal::NoLinks { node_id },
            (Unfitness::Stalled, _) => ChangeRefusal::Stalled { node_id },
        })
    }

    /// Checks that the member can become a voter: it does not vote, is live, and has caught up.
    pub fn caught_up(&self, node_id: NodeId, lag_entries_max: u64) -> Result<(), ChangeRefusal> {
        self.known(node_id)?;
        if self.voters().contains(&node_id) {
            return Err(ChangeRefusal::VotesAlready { node_id });
        }
        self.working(node_id)?;
        match self.lag_entries.get(&node_id) {
            Some(lag) if *lag <= lag_entries_max => Ok(()),
            Some(lag) => Err(ChangeRefusal::Lags { node_id, lag_entries: *lag, lag_entries_max }),
            None => Err(ChangeRefusal::NothingKnown { node_id }),
        }
    }

    fn quorum_of(&self, voters: &BTreeSet<NodeId>, counts: fn(Condition) -> bool) -> Result<(), ChangeRefusal> {
        let (count, live) = (voters.len(), self.count(voters, counts));
        match live >= quorum(count) {
            true => Ok(()),
            false => Err(ChangeRefusal::QuorumLost { voters: count, live, quorum: quorum(count) }),
        }
    }

    /// Returns the result of a change, and why it must not be made, if so.
    fn goal(&self, change: &Change, lag_entries_max: u64) -> (Goal, Result<(), ChangeRefusal>) {
        let mut goal = Goal { members: self.members(), voters: self.configs.last().cloned().unwrap_or_default() };
        let voters = goal.voters.len();
        let allowed = match *change {
            Change::Resume | Change::Undo => {
                if let (Change::Undo, Some((from, _))) = (change, self.unfinished()) {
                    goal.voters = from.clone();
                }
                self.unfinished().map(|_| ()).ok_or(ChangeRefusal::NothingUnfinished)
            }
            Change::Transfer { to } => self.can_lead(to),
            _ if self.unfinished().is_some() => Err(ChangeRefusal::Unfinished),
            Change::Promote { node_id } => {
                goal.voters.insert(node_id);
                let alone = || match self.at_same_address(node_id) {
                    Some(by) => Err(ChangeRefusal::AddressInUse { node_id, by }),
                    None => Ok(()),
                };
                self.caught_up(node_id, lag_entries_max).and_then(|()| alone())
            }
            Change::Demote { node_id } => {
                goal.voters.remove(&node_id);
                self.voting(node_id).and_then(|()| self.not_alone(node_id, voters))
            }
            Change::Replace { node_id, by } => {
                if goal.voters.remove(&node_id) {
                    goal.voters.insert(by);
                }
                goal.members.remove(&node_id);
                // A learner that takes its own place would only leave.
                let other = || if node_id == by { Err(ChangeRefusal::NotAVoter { node_id }) } else { Ok(()) };
                self.known(node_id).and_then(|()| self.caught_up(by, lag_entries_max)).and_then(|()| other())
            }
            Change::Remove { node_id } => {
                goal.voters.remove(&node_id);
                goal.members.remove(&node_id);
                self.known(node_id).and_then(|()| self.not_alone(node_id, voters))
            }
        };
        let allowed = allowed.and_then(|()| self.agreed(change, &goal));
        (goal, allowed)
    }

    /// Checks that the nodes that must agree to a change are live: a quorum of the voters after it, and of those before
    /// it.
    fn agreed(&self, change: &Change, goal: &Goal) -> Result<(), ChangeRefusal> {
        match change {
            // The voters stay as they are.
            Change::Transfer { .. } => Ok(()),
            // The first half of an unfinished change is already agreed. Its end needs only the voters after it.
            Change::Resume | Change::Undo => self.quorum_of(&goal.voters, stores),
            _ => {
                self.quorum_of(&goal.voters, is_spare)?;
                self.configs.iter().try_for_each(|voters| self.quorum_of(voters, stores))
            }
        }
    }

    fn not_alone(&self, node_id: NodeId, voters: usize) -> Result<(), ChangeRefusal> {
        match voters == 1 && self.voters().contains(&node_id) {
            true => Err(ChangeRefusal::LastVoter { node_id }),
            false => Ok(()),
        }
    }

    /// Returns the live one of these voters that gets leadership first: the fittest, and then the nearest to the leader's log.
    pub(crate) fn successor(&self, voters: &BTreeSet<NodeId>) -> Option<NodeId> {
        let now = self.voters();
        let able = voters.iter().filter(|id| **id != self.leader && now.contains(id) && self.live.contains(id));
        let lag = |id: &NodeId| self.lag_entries.get(id).copied().unwrap_or(u64::MAX);
        able.copied().min_by_key(|id| (self.condition(*id).judge(), lag(id)))
    }

    /// Describes the effect of `change`, or the current state if there is none.
    pub fn plan(&self, change: Option<Change>, lag_entries_max: u64) -> Plan {
        let before = self.side(self.members(), &self.configs);
        let (after, allowed, hand_over_to) = match &change {
            None => (before.clone(), Ok(()), None),
            Some(change) => {
                let (goal, allowed) = self.goal(change, lag_entries_max);
                let stays = goal.voters.contains(&self.leader);
                let hand_over_to = if stays { None } else { self.successor(&goal.voters) };
                let serves = |id| self.condition(id).serves();
                let allowed = match (&allowed, stays, hand_over_to) {
                    // A leader that is to leave hands over to a voter. If none can take over, it stays.
                    (Ok(()), false, None) => Err(ChangeRefusal::LastVoter { node_id: self.leader }),
                    // It also stays while it serves and its successor would not.
                    (Ok(()), false, Some(to)) if serves(self.leader) && !serves(to) => self.is_fit(to),
                    _ => allowed,
                };
                (self.side(goal.members, &[goal.voters]), allowed, hand_over_to)
            }
        };
        let after = if allowed.is_ok() { after } else { before.clone() };
        Plan {
            change,
            before,
            after,
            members: self.member_states(),
            hand_over_to: hand_over_to.filter(|_| allowed.is_ok()),
            unfinished: self.unfinished().map(|(from, to)| (from.clone(), to.clone())),
            basis: self.basis,
            version: self.version,
            refusal: allowed.err(),
        }
    }

    fn member_states(&self) -> Vec<MemberState> {
        let votes = |id: &NodeId| self.configs.iter().all(|voters| voters.contains(id));
        let standing = |(id, record): (&NodeId, &NodeRecord)| MemberState {
            node_id: *id,
            peer_addr: record.peer_addr.clone(),
            http_addr: record.http_addr.clone(),
            instance: format!("{:032x}", record.instance),
            intent: record.intent,
            voter: votes(id),
            leads: *id == self.leader,
            live: self.live.contains(id),
            lag_entries: if *id == self.leader { Some(0) } else { self.lag_entries.get(id).copied() },
            build: self.builds.get(id).cloned(),
        };
        let mut member_states: Vec<_> = self.nodes.iter().map(standing).collect();
        member_states.sort_by_key(|standing| (!standing.voter, standing.node_id));
        member_states
    }

    /// Returns the change that the leader makes by itself. A learner that has caught up takes the place that it came
    /// for. Other learners become voters while there are fewer than wanted, all voters are live, and no other member
    /// claims the same address. An even number of voters tolerates no more failures than one fewer, so a learner waits
    /// for a second one unless it reaches an odd number or the target.
    ///
    /// If such a promotion was left unfinished, any leader resumes it as soon as the new voters have a quorum. Waiting
    /// for an operator would gain nothing: after an undo, the leader would promote the learner again.
    pub fn due(&self, voters_target: usize, lag_entries_max: u64) -> Option<Change> {
        if let Some((from, to)) = self.unfinished() {
            let is_automatic = from.is_subset(to) && from.len() < voters_target;
            return (is_automatic && self.quorum_of(to, stores).is_ok()).then_some(Change::Resume);
        }
        let voters = self.voters();
        let ready = |id: &NodeId| self.caught_up(*id, lag_entries_max).is_ok();
        let replacing = self.nodes.iter().find_map(|(id, record)| match record.intent {
            Intent::InPlaceOf(node_id) if ready(id) && self.nodes.contains_key(&node_id) => {
                Some(Change::Replace { node_id, by: *id })
            }
            _ => None,
        });
        // An operator has to order the replacement if the old member still works.
        let replacing = replacing.filter(|change| match change {
            Change::Replace { node_id, .. } => {
                !self.live.contains(node_id) && self.plan(Some(change.clone()), lag_entries_max).refusal.is_none()
            }
            _ => false,
        });
        if replacing.is_some() {
            return replacing;
        }
        if voters.len() >= voters_target || !voters.is_subset(&self.live) {
            return None;
        }
        let wants = |id: &NodeId| match self.nodes[id].intent {
            Intent::Voter => true,
            Intent::Learner => false,
            // The member that it came for has already left, so its place is free.
            Intent::InPlaceOf(node_id) => !self.nodes.contains_key(&node_id),
        };
        let mut learners =
            self.nodes.keys().filter(|id| wants(id) && ready(id) && self.at_same_address(**id).is_none());
        let (node_id, after) = (*learners.next()?, voters.len() + 1);
        (after % 2 == 1 || after == voters_target || learners.next().is_some()).then_some(Change::Promote { node_id })
    }
}

#[cfg(test)]
mod tests;

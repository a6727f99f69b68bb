//! Replication that does not advance although heartbeats pass, as on a path that drops large packets.
//!
//! A member that receives nothing is a problem, and no spare. A leader that commits nothing for that reason steps down,
//! because its heartbeats would keep the others from electing.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_ledger::planted::{Bug, at_work};
use openraft::raft::{TransferLeaderRequest, VoteRequest};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use openraft::{RaftMetrics, ServerState};

use super::core::Core;
use crate::fitness::Condition;
use crate::format;
use crate::network::message::{TransferMessage, method};
use crate::session::Lane;
use crate::types::{LogId, NodeId, NodeRecord, TypeConfig, Vote};

type Instant = InstantOf<TypeConfig>;

/// A node that has stepped down reports that for this time. If it is stuck again meanwhile, it waits twice as long:
/// disks that need many seconds for each entry are not helped by elections.
const REMEMBERED_FOR: Duration = Duration::from_secs(300);
const DOUBLINGS_MAX: u32 = 4;

/// A leader's record of the members that lack entries, and of its own resignations.
#[derive(Default)]
pub(super) struct Stalls(Mutex<State>);

#[derive(Default)]
struct State {
    term: u64,
    arrears: BTreeMap<NodeId, Arrears>,
    /// When this node last stepped down, and how often it has done so lately.
    stepped_down: Option<(Instant, u32)>,
}

/// A member lacks the entry `index`.
#[derive(Clone, Copy)]
struct Arrears {
    index: u64,
    since: Instant,
    /// Since when it has also responded to heartbeats.
    live_since: Instant,
}

impl Stalls {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no holder of the stalls panics")
    }

    /// Returns the time since this node stepped down and how often it has, if that was lately.
    pub fn stepped_down(&self) -> Option<(Duration, u32)> {
        let (at, times) = self.state().stepped_down?;
        Some((TypeConfig::now() - at, times)).filter(|(ago, _)| *ago < REMEMBERED_FOR)
    }
}

/// Returns whether this node leads, and the member lacks the entry at `index`.
fn lacks(metrics: &RaftMetrics<TypeConfig>, id: NodeId, index: u64) -> bool {
    let matched = metrics.replication.as_ref().and_then(|all| all.get(&id));
    matched.is_some_and(|matched| matched.is_none_or(|matched| matched.index() < index))
}

impl Core {
    /// Returns whether a member has responded to this leader within an election timeout.
    pub(super) fn is_live(&self, metrics: &RaftMetrics<TypeConfig>, id: NodeId) -> bool {
        let heard = metrics.heartbeat.as_ref().and_then(|all| all.get(&id)?.as_ref());
        heard.is_some_and(|at| TypeConfig::now() - **at <= self.settings.election_max())
    }

    /// Notes which members lack this leader's last entry, unless they still lack an earlier one. Called regularly.
    pub(super) fn note_arrears(&self) {
        let (metrics, now) = (self.metrics(), TypeConfig::now());
        let last = metrics.last_log_index.unwrap_or(0);
        let mut state = self.stalls.state();
        let is_same_term = std::mem::replace(&mut state.term, metrics.current_term) == metrics.current_term;
        state.arrears.retain(|id, arrears| is_same_term && lacks(&metrics, *id, arrears.index));
        let others = metrics.replication.iter().flatten().map(|(id, _)| *id).filter(|id| *id != self.node_id());
        for id in others.filter(|id| lacks(&metrics, *id, last)) {
            let arrears = state.arrears.entry(id).or_insert(Arrears { index: last, since: now, live_since: now });
            if !self.is_live(&metrics, id) {
                arrears.live_since = now;
            }
        }
    }

    /// Returns the members that are behind or stalled, if this node leads.
    pub(super) fn laggards(&self) -> BTreeMap<NodeId, Condition> {
        let (metrics, now, wait) = (self.metrics(), TypeConfig::now(), self.settings.stall_wait());
        let state = self.stalls.state();
        let condition = |id: NodeId, arrears: &Arrears| Condition {
            is_behind: now >= arrears.since + self.settings.election_max() * 2,
            is_stalled: now >= arrears.live_since + wait && !self.links.pace.has_progressed(id, wait),
            ..Condition::default()
        };
        let lacking = state.arrears.iter().filter(|(id, arrears)| lacks(&metrics, **id, arrears.index));
        lacking.filter(|_| state.term == metrics.current_term).map(|(id, it)| (*id, condition(*id, it))).collect()
    }

    /// Steps down if the entry at `index` has waited too long, reaches no further voter, and the others may be able to elect.
    /// During all of `waited` a quorum has followed this leader.
    pub(super) async fn step_down_if_stuck(&self, index: u64, waited: Duration) {
        let times = self.stalls.stepped_down().map_or(0, |(_, times)| times);
        let wait = self.settings.stall_wait() * (1 << times.min(DOUBLINGS_MAX));
        if waited < wait || at_work(Bug::KeepLeading) {
            return;
        }
        let Ok(view) = self.view().await else { return };
        let unheard = &view.voters() - &view.live;
        let mut view = self.with_reports(view).await;
        // The stalls are this node's own.
        view.conditions.values_mut().for_each(|it| (it.is_behind, it.is_stalled) = (false, false));
        let voters = view.voters();
        let Some(to) = view.successor(&voters) else { return };
        // A voter that this node does not reach may still reach the others.
        let mut witnesses = self.links.other_voters();
        witnesses.retain(|(id, _)| view.live.contains(id));
        for id in unheard {
            if !view.has_quorum_without(self.node_id()) && self.may_be_reached(id, &witnesses).await {
                view.live.insert(id);
            }
        }
        let metrics = self.metrics();
        let receives = |id: &NodeId| lacks(&metrics, *id, index) && self.links.pace.has_progressed(*id, wait);
        let is_stuck = metrics.state == ServerState::Leader && self.waiting() == Some(index);
        if !is_stuck || voters.iter().any(receives) || !view.has_quorum_without(self.node_id()) {
            return;
        }
        let waited_s = waited.as_secs();
        tracing::error!(index, waited_s, to, "heartbeats pass, but no entry is committed: this node steps down");
        self.stalls.state().stepped_down = Some((TypeConfig::now(), times + 1));
        self.pace_campaigns();
        self.step_down(metrics.vote, to, &view.nodes[&to]).await;
    }

    /// Ends the leadership `vote`, and asks `to` to campaign.
    ///
    /// openraft's transfer needs a successor with the whole log. Without one it expires, and this node campaigns
    /// again. So this node stores a vote for the successor in the next term, which makes it a follower. That grants
    /// nothing: the successor's own request is checked against this node's log like any other.
    async fn step_down(&self, vote: Vote, to: NodeId, record: &NodeRecord) {
        let (term, timeout) = (vote.leader_id.term, self.settings.election_max());
        let beyond_the_log = Some(LogId::new_term_index(term + 1, 0));
        let mut request = VoteRequest::new(Vote::new(term + 1, to), beyond_the_log);
        request.leadership_transfer_from = Some(vote);
        let transfer = format::encode(&TransferMessage::from(&TransferLeaderRequest::new(vote, to, None)));
        let asking = self.links.call(to, record, Lane::Control, method::TRANSFER_LEADER, &transfer, timeout);
        // If the successor is not reached, the election timeout does the same.
        let _ = futures_util::future::join(self.raft.vote(request), asking).await;
    }
}

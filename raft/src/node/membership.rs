//! Membership changes. Any node accepts the request, and the leader makes the change.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::planted;
use holdfast_ledger::version::SERVED_MIN;
use openraft::errors::{ChangeMembershipError, ClientWriteError, RaftError};
use openraft::type_config::TypeConfigExt;
use openraft::{ChangeMembers, Precondition};
use openraft_rt::WatchReceiver as _;

use super::{Core, JoinRequest, ManageError, Progress, Unavailable};
use crate::format;
use crate::membership_plan::{Change, ChangeRefusal, Plan, View};
use crate::network::LinkError;
use crate::network::message::{ManageMessage, ManageResponse, method};
use crate::node_ids;
use crate::proposer::batch::Group;
use crate::proposer::{Attempt, Leader};
use crate::raise::{self, RaiseMessage, RaisePlan};
use crate::reads::IndexSource;
use crate::session::{Lane, RequestError};
use crate::types::membership_step::MembershipStep;
use crate::types::{Intent, LogId, NodeId, NodeRecord, TypeConfig};
use crate::version::Build;
use crate::witness::{self, Step};

/// Interval between retries of a change while another one is in progress.
const RETRY_INTERVAL: Duration = Duration::from_millis(50);

type Members = ChangeMembers<NodeId, NodeRecord>;

impl Core {
    /// Makes a change here if this node leads, and otherwise forwards it. Retries until a deadline to find a leader.
    pub async fn manage(&self, change: ManageMessage) -> ManageResponse {
        // Long enough for a leadership transfer first.
        let retry_until = TypeConfig::now() + self.settings.leader_wait() + self.settings.election_max() * 2;
        loop {
            self.check_running()?;
            let response = match self.leader() {
                Leader::Me => self.manage_here(change.clone()).await,
                Leader::Other(to, record) => {
                    let body = format::encode(&change);
                    let timeout = self.settings.proposal_timeout();
                    let asked = self.links.call(to, &record, Lane::Proposals, method::MANAGE, &body, timeout).await;
                    self.decode_response(asked)
                }
                Leader::Unknown => Err(Unavailable::NoLeader.into()),
            };
            let nothing_done = matches!(response, Err(ManageError::Unavailable(Unavailable::NoLeader)));
            if !nothing_done || TypeConfig::now() >= retry_until {
                return response;
            }
            let _ = TypeConfig::timeout(RETRY_INTERVAL, self.leader_changed()).await;
        }
    }

    fn decode_response(&self, asked: Result<bytes::Bytes, LinkError>) -> ManageResponse {
        match asked {
            Ok(response) => format::decode(&response).unwrap_or(Err(Unavailable::Unknown.into())),
            Err(error) if error.not_sent() => Err(Unavailable::NoLeader.into()),
            Err(LinkError::Call(RequestError::Failed(failure))) => {
                tracing::warn!(%failure, "the leader cannot change the members");
                Err(Unavailable::NoLeader.into())
            }
            Err(_) => Err(Unavailable::Unknown.into()),
        }
    }

    /// Returns the progress of the members, as the leader knows it. A follower forwards the request.
    pub async fn progress(&self) -> Result<Progress, Unavailable> {
        self.check_running()?;
        match self.leader() {
            Leader::Me => self.progress_here().await,
            Leader::Other(to, record) => {
                let timeout = self.settings.election_max();
                let asked = self.links.call(to, &record, Lane::Control, method::PROGRESS, &[], timeout).await;
                let response = asked.map_err(|_| Unavailable::NoLeader)?;
                format::decode(&response).unwrap_or(Err(Unavailable::NoLeader))
            }
            Leader::Unknown => Err(Unavailable::NoLeader),
        }
    }

    /// Returns the progress of the members, if this node leads.
    pub async fn progress_here(&self) -> Result<Progress, Unavailable> {
        if !self.leads() {
            return Err(Unavailable::NoLeader);
        }
        let View { live, mut lag_entries, leader, .. } = self.view().await?;
        lag_entries.insert(leader, 0);
        Ok(Progress { leader, live, lag_entries })
    }

    /// Plans a change with the leader's knowledge. A follower forwards the request.
    pub async fn plan(&self, change: Option<Change>) -> Result<Plan, Unavailable> {
        self.check_running()?;
        match self.leader() {
            Leader::Me => self.plan_here(change).await,
            Leader::Other(to, record) => {
                // The leader queries its members first.
                let timeout = self.settings.election_max() * 2;
                let body = format::encode(&change);
                let asked = self.links.call(to, &record, Lane::Control, method::PLAN, &body, timeout).await;
                let response = asked.map_err(|_| Unavailable::NoLeader)?;
                format::decode(&response).unwrap_or(Err(Unavailable::NoLeader))
            }
            Leader::Unknown => Err(Unavailable::NoLeader),
        }
    }

    /// Plans a change, if this node leads.
    pub async fn plan_here(&self, change: Option<Change>) -> Result<Plan, Unavailable> {
        if !self.leads() {
            return Err(Unavailable::NoLeader);
        }
        let changing = self.members.try_lock().is_err();
        let mut plan = self.judged_view().await?.plan(change, self.lag_max());
        if changing {
            plan.refusal = Some(ChangeRefusal::InProgress);
        }
        Ok(plan)
    }

    /// Raises the cluster's version, or plans the raise. A follower forwards the request.
    pub async fn raise(&self, message: RaiseMessage) -> Result<RaisePlan, ManageError> {
        self.check_running()?;
        match self.leader() {
            Leader::Me => self.raise_here(message).await,
            Leader::Other(to, record) => {
                let body = format::encode(&message);
                let timeout = self.settings.proposal_timeout();
                match self.links.call(to, &record, Lane::Proposals, method::RAISE, &body, timeout).await {
                    Ok(response) => format::decode(&response).unwrap_or(Err(Unavailable::Unknown.into())),
                    Err(error) if error.not_sent() => Err(Unavailable::NoLeader.into()),
                    Err(_) => Err(Unavailable::Unknown.into()),
                }
            }
            Leader::Unknown => Err(Unavailable::NoLeader.into()),
        }
    }

    /// Raises the cluster's version, or plans the raise, if this node leads. No node joins meanwhile.
    pub async fn raise_here(&self, message: RaiseMessage) -> Result<RaisePlan, ManageError> {
        if !self.leads() {
            return Err(Unavailable::NoLeader.into());
        }
        let _one_at_a_time = self.members.lock().await;
        let view = self.probe_members(self.view().await?).await;
        // Every node that responded has reported its current build.
        let view = View { builds: self.links.builds(Build::of(self.versions)), ..view };
        let plan = raise::plan(&view, Build::of(self.versions), message.to);
        if !message.make {
            return Ok(plan);
        }
        if let Some(refusal) = plan.refusal {
            return Err(refusal.into());
        }
        let command = Command::RaiseVersion { to: plan.to, certificate: message.certificate };
        let submitted = Submitted { actor: Actor::System, idempotency: None, command };
        let responses = self.proposer().propose(Group::encode(&[submitted]), false).await?;
        let version = self.links.version();
        match responses.first().map(|response| &response.outcome.settled) {
            Some(Ok(_)) => Ok(RaisePlan { version: plan.to, ..plan }),
            Some(Err(_)) => Err(ChangeRefusal::VersionReached { version }.into()),
            None => Err(Unavailable::Unknown.into()),
        }
    }

    /// Makes a change, if this node leads.
    pub async fn manage_here(&self, message: ManageMessage) -> ManageResponse {
        if !self.leads() || self.is_rolled_back() {
            return Err(Unavailable::NoLeader.into());
        }
        match message {
            ManageMessage::Admit(request) => {
                let _one_at_a_time = self.members.lock().await;
                self.admit_here(request).await
            }
            ManageMessage::Change { change: Change::Transfer { to }, .. } => {
                let _one_at_a_time = self.members.lock().await;
                witness::report(Step::TransferBegins);
                let view = self.judged_view().await?;
                let plan = view.plan(Some(Change::Transfer { to }), self.lag_max());
                allowed(&plan)?;
                witness::report(Step::TransferAllowed { to });
                // A deposed leader does not know that it has a successor.
                if to == self.node_id() && !matches!(self.confirm().await, Attempt::Completed(_)) {
                    return Err(Unavailable::NoLeader.into());
                }
                self.transfer_here(to).await.map(|()| 0)
            }
            ManageMessage::Change { change, basis } => {
                // The leader promotes learners by itself, which takes a moment. Operators need not notice it.
                let one_at_a_time = TypeConfig::timeout(self.settings.leader_wait(), self.members.lock()).await;
                let _one_at_a_time = one_at_a_time.map_err(|_| ChangeRefusal::InProgress)?;
                self.change_here(change, basis).await.map(|()| 0)
            }
        }
    }

    async fn admit_here(&self, request: JoinRequest) -> ManageResponse {
        let (view, at) = self.view_at().await?;
        if view.unfinished().is_some() {
            return Err(ChangeRefusal::Unfinished.into());
        }
        let version = view.version.max(SERVED_MIN.min(self.versions.max));
        if !request.versions.contains(version) {
            return Err(ChangeRefusal::NewcomerTooOld { knows: request.versions, version }.into());
        }
        let record = node_ids::record(&request);
        if let Some((id, known)) = view.member_of(request.instance) {
            let record = NodeRecord { intent: known.intent, ..record };
            if known.peer_addr != record.peer_addr {
                self.check_move(&view, id, &request).await?;
            }
            if *known != record {
                self.write(ChangeMembers::SetNodes(BTreeMap::from([(id, record)])), true, at).await?;
            }
            return Ok(id);
        }
        let blank = self.raft.write_blank().await.map_err(manage_error)?;
        let id = planted::freed_id().unwrap_or(blank.log_id.index());
        self.write(ChangeMembers::AddNodes(BTreeMap::from([(id, record)])), true, at).await?;
        tracing::info!(node_id = id, peer_addr = request.peer_addr, "a node has joined");
        Ok(id)
    }

    /// Makes a change that its plan allows. If leadership has to move first, this node transfers it. It then returns
    /// that it does not lead, so that the caller retries at the next leader.
    async fn change_here(&self, change: Change, basis: Option<u64>) -> Result<(), ManageError> {
        let (view, at) = self.view_at().await?;
        if basis.is_some_and(|basis| basis != view.basis) {
            return Err(ChangeRefusal::Outdated.into());
        }
        let view = self.probe_members(view).await;
        let plan = view.plan(Some(change.clone()), self.lag_max());
        // A deposed leader does not know its successor's changes.
        if plan.refusal.as_ref().is_some_and(ChangeRefusal::reports_nothing_to_do)
            && !matches!(self.confirm().await, Attempt::Completed(_))
        {
            return Err(Unavailable::NoLeader.into());
        }
        allowed(&plan)?;
        if let Some(to) = plan.hand_over_to {
            self.transfer_here(to).await?;
            return Err(Unavailable::NoLeader.into());
        }
        let (members, retain) = written(&view, &plan, &change);
        self.write(members, retain, at).await?;
        if let Change::Remove { node_id } = &change {
            planted::note_removed(self.node_id(), *node_id);
        }
        tracing::info!(?change, "the members have changed");
        Ok(())
    }

    pub(super) async fn transfer_here(&self, to: NodeId) -> Result<(), ManageError> {
        if to == self.node_id() {
            return Ok(());
        }
        // The writes in flight finish under this leader, unless they are stuck. Later ones wait for the next leader.
        let paused = TypeConfig::timeout(self.settings.election_max() / 2, self.writing.write()).await;
        self.raft.trigger().transfer_leader(to).await.map_err(|_| Unavailable::Stopping)?;
        drop(paused);
        let mut metrics = self.raft.server_metrics();
        let taken_over = metrics.wait_until(|metrics| metrics.current_leader == Some(to));
        match TypeConfig::timeout(self.settings.election_max() * 2, taken_over).await {
            Ok(Ok(_)) => Ok(()),
            // The transfer had begun when this node stopped.
            Ok(Err(_)) => Err(Unavailable::Unknown.into()),
            Err(_) => Err(ManageError::NotTakenOver(to)),
        }
    }

    /// Changes the membership, if it is still the one that was written at `at`.
    ///
    /// openraft rejects it until the leader has committed an entry of its own term. Otherwise two leaders could end one
    /// joint configuration in different ways, one by `Resume` and one by `Undo`, and both would have a quorum.
    async fn write(&self, change: Members, retain: bool, at: Option<LogId>) -> Result<(), ManageError> {
        let try_until = TypeConfig::now() + self.settings.leader_wait();
        let step = |at| {
            let unchanged = Precondition::LastMembershipLogId { last_membership_log_id: at };
            self.raft.change_membership_if(MembershipStep(change.clone()), retain, [unchanged])
        };
        loop {
            let mut written = step(at).await;
            if let Ok(first) = &written
                && first.membership.as_ref().is_some_and(|it| it.get_joint_config().len() > 1)
            {
                written = step(Some(first.log_id)).await;
            }
            match written.map_err(manage_error) {
                // A new leader's first entry, or the previous change, may not be committed yet.
                Err(ManageError::Refused(ChangeRefusal::InProgress)) if TypeConfig::now() < try_until => {
                    TypeConfig::sleep(RETRY_INTERVAL).await
                }
                changed => return changed.map(|_| ()),
            }
        }
    }

    /// Makes the pending automatic changes, such as promoting a learner. Runs on the leader.
    pub async fn settle_members(&self) {
        while let Some(change) = self.due().await {
            let _one_at_a_time = self.members.lock().await;
            let Ok((view, at)) = self.view_at().await else { return };
            let view = self.probe_members(view).await;
            if view.due(self.settings.voters_target, self.lag_max()).as_ref() != Some(&change) {
                return;
            }
            let plan = view.plan(Some(change.clone()), self.lag_max());
            let (members, retain) = written(&view, &plan, &change);
            match self.write(members, retain, at).await {
                Ok(()) => tracing::info!(?change, "a learner has become a voter"),
                Err(error) => {
                    tracing::info!(%error, ?change, "a learner could not become a voter yet");
                    return;
                }
            }
        }
    }

    async fn due(&self) -> Option<Change> {
        self.view().await.ok()?.due(self.settings.voters_target, self.lag_max())
    }

    /// Resumes an unfinished change of the voters once its operator has had time to undo it. `left` is the log index of
    /// such a change and the time when it was first seen, in milliseconds by the monotonic clock. Returns the value for
    /// the next call.
    pub async fn resume_unfinished_change(&self, left: Option<(u64, u64)>) -> Option<(u64, u64)> {
        // Requests that are rejected because of the unfinished change take the lock too. They must not restart the wait.
        let Ok(one_at_a_time) = self.members.try_lock() else { return left };
        let view = self.view().await.ok()?;
        view.unfinished()?;
        let now_ms = self.guard.monotonic_ms();
        let (_, since_ms) = left.filter(|(basis, _)| *basis == view.basis).unwrap_or((view.basis, now_ms));
        if now_ms.saturating_sub(since_ms) < self.settings.unfinished_wait_ms {
            return Some((view.basis, since_ms));
        }
        if let Err(error) = self.change_here(Change::Resume, Some(view.basis)).await {
            tracing::info!(%error, "a change of the voters that was left half-way cannot be resumed yet");
        }
        drop(one_at_a_time);
        None
    }

    fn lag_max(&self) -> u64 {
        self.settings.promotion_lag_entries_max
    }

    /// Returns the view with liveness probed now. Heartbeats from the last election timeout may come from nodes that
    /// have died since. A new leader has not heard from every node yet.
    pub(super) async fn probe_members(&self, mut view: View) -> View {
        let timeout = Duration::from_millis(self.settings.election_min_ms);
        let others = view.nodes.iter().filter(|(id, _)| **id != self.node_id());
        let asked = others.map(|(id, record)| async move {
            let response = self.links.call(*id, record, Lane::Control, method::CLOCK, &[], timeout).await;
            response.ok().map(|_| *id)
        });
        let responders = futures_util::future::join_all(asked).await;
        view.live = responders.into_iter().flatten().chain([self.node_id()]).collect();
        self.with_reports(view).await
    }

    /// Returns the leader's view of the members, if this node leads.
    pub async fn view(&self) -> Result<View, Unavailable> {
        self.view_at().await.map(|(view, _)| view)
    }

    /// Returns the same view, with what the members report of themselves.
    pub(super) async fn judged_view(&self) -> Result<View, Unavailable> {
        Ok(self.with_reports(self.view().await?).await)
    }

    /// Returns the same view, and the log position of the membership.
    async fn view_at(&self) -> Result<(View, Option<LogId>), Unavailable> {
        // The metrics may lack a change that was just made. Raft's own state is requested through its queue.
        let effective = self.raft.with_raft_state(|state| {
            let effective = state.membership_state.effective();
            (*effective.log_id(), effective.membership().clone())
        });
        // Raft's task is blocked while it waits for a hung disk.
        let effective = TypeConfig::timeout(self.settings.leader_wait(), effective).await;
        let (at, membership) = effective.map_err(|_| Unavailable::NoLeader)?.map_err(|_| Unavailable::Stopping)?;
        let metrics = self.metrics();
        let last = metrics.last_log_index.unwrap_or(0);
        let live = membership.nodes().map(|(id, _)| *id).filter(|id| self.is_live(&metrics, *id));
        let matched = metrics.replication.iter().flatten();
        let lag = matched.filter_map(|(id, log_id)| Some((*id, last.saturating_sub(log_id.as_ref()?.index()))));
        let view = View {
            configs: membership.get_joint_config().clone(),
            nodes: membership.nodes().map(|(id, record)| (*id, record.clone())).collect(),
            live: live.chain([self.node_id()]).collect(),
            conditions: self.laggards(),
            lag_entries: lag.collect(),
            leader: self.node_id(),
            basis: at.map_or(0, |at| at.index()),
            version: self.links.version(),
            builds: self.links.builds(Build::of(self.versions)),
        };
        Ok((view, at))
    }
}

fn allowed(plan: &Plan) -> Result<(), ManageError> {
    plan.refusal.clone().map_or(Ok(()), |refusal| Err(refusal.into()))
}

/// Converts a change for openraft. Also returns whether removed voters stay as learners.
fn written(view: &View, plan: &Plan, change: &Change) -> (Members, bool) {
    let voters = ChangeMembers::ReplaceAllVoters(plan.after.voters.clone());
    let meaning = |id: &NodeId, intent: Intent| {
        let record = view.nodes.get(id).cloned().unwrap_or_default();
        ChangeMembers::SetNodes(BTreeMap::from([(*id, NodeRecord { intent, ..record })]))
    };
    match change {
        Change::Promote { node_id } => (ChangeMembers::Batch(vec![meaning(node_id, Intent::Voter), voters]), true),
        Change::Demote { node_id } => (ChangeMembers::Batch(vec![meaning(node_id, Intent::Learner), voters]), true),
        Change::Replace { node_id, by } if plan.before.voters.contains(node_id) => {
            (ChangeMembers::Batch(vec![meaning(by, Intent::Voter), voters]), false)
        }
        Change::Remove { node_id } if plan.before.voters.contains(node_id) => (voters, false),
        Change::Remove { node_id } => (ChangeMembers::RemoveNodes(BTreeSet::from([*node_id])), false),
        Change::Replace { node_id, by } => {
            let goes = ChangeMembers::RemoveNodes(BTreeSet::from([*node_id]));
            (ChangeMembers::Batch(vec![meaning(by, Intent::Voter), goes]), false)
        }
        Change::Resume => {
            // Demoted nodes stay, and removed ones leave.
            let goes = plan.before.voters.difference(&plan.after.voters);
            let goes = goes.filter(|id| view.nodes.get(id).is_some_and(|record| record.intent != Intent::Learner));
            (ChangeMembers::Batch(vec![ChangeMembers::RemoveNodes(goes.copied().collect()), voters]), true)
        }
        Change::Undo | Change::Transfer { .. } => (voters, true),
    }
}

fn manage_error(error: RaftError<TypeConfig, ClientWriteError<TypeConfig>>) -> ManageError {
    use ChangeMembershipError as Change;
    match error {
        RaftError::APIError(ClientWriteError::LogEntryDiscarded(_)) => Unavailable::Unknown.into(),
        RaftError::APIError(ClientWriteError::ForwardToLeader(_)) => Unavailable::NoLeader.into(),
        RaftError::APIError(ClientWriteError::ChangeMembershipError(
            Change::InProgress(_) | Change::UncommittedLeaderLog(_),
        )) => ChangeRefusal::InProgress.into(),
        RaftError::APIError(ClientWriteError::ChangeMembershipError(Change::LearnerNotFound(missing))) => {
            ChangeRefusal::NotAMember { node_id: missing.node_id }.into()
        }
        RaftError::APIError(ClientWriteError::PreconditionFailed(_)) => ChangeRefusal::Outdated.into(),
        error => {
            tracing::warn!(%error, "the members could not be changed");
            Unavailable::Unknown.into()
        }
    }
}

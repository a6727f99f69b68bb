//! The shared state of a node's tasks. It carries proposals and gets read indexes.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use futures_util::future::{Either, select};
use holdfast_ledger::outcome::Applied;
use holdfast_ledger::planted::{self, Bug, at_work};
use holdfast_ledger::version::{Version, Versions};
use openraft::errors::{ClientWriteError, RaftError};
use openraft::type_config::TypeConfigExt;
use openraft::{RaftMetrics, ReadPolicy, ServerState};
#[cfg(not(madsim))]
use openraft_rt::Instant as _;
use openraft_rt::WatchReceiver as _;

use super::grants::Grants;
use super::problem::{FormerCall, MisdirectedCall, Problem};
use super::receive_snapshot::PartialSnapshot;
use super::stalls::Stalls;
use crate::clock::{ClockGuard, HeldStepFile};
use crate::disk::Watchdog;
use crate::entry_timing::{EntryTimes, Stages};
use crate::failure_detector::FailureDetector;
use crate::fault::Fatal;
use crate::format;
use crate::network::message::{ResponsesWithRows, method};
use crate::network::{LinkError, Links};
use crate::node_ids;
use crate::proposer::batch::{Group, encode_groups};
use crate::proposer::{Attempt, GroupResult, Leader, Proposer, Replicator};
use crate::reads::{IndexSource, Reads};
use crate::response::Unavailable;
use crate::roster::Roster;
use crate::session::{Lane, PeerFailure, RequestError};
use crate::settings::Settings;
use crate::spares::Trials;
use crate::state::{Raft, StateHandle};
use crate::stop::Stop;
use crate::storage::Closing;
use crate::types::{NodeId, NodeRecord, Payload, TypeConfig};

/// How long forwarded proposals still wait for the former leader after another one was elected.
const LATE_RESPONSE: Duration = Duration::from_millis(100);

/// One node, for its own tasks.
pub(crate) struct Core {
    pub links: Arc<Links>,
    pub raft: Raft,
    /// Released when the node stops, because the databases stay open as long as this is held.
    pub(super) state: Mutex<Option<StateHandle>>,
    pub guard: ClockGuard,
    pub held_step_file: HeldStepFile,
    pub fatal: Fatal,
    pub(super) watchdog: Watchdog,
    /// The stages that the newest entries have reached.
    pub stages: Arc<Stages>,
    pub settings: Settings,
    pub stop: Stop,
    /// The versions that this build knows.
    pub versions: Versions,
    /// The id of the data directory.
    pub instance: u128,
    /// This node's record, as it should be in the membership.
    pub record: NodeRecord,
    /// The address where it listens for peers.
    pub listens: String,
    /// Time of the leader's last append by the monotonic clock, in milliseconds; 0: none since the start.
    pub heard_ms: AtomicU64,
    pub(super) detector: FailureDetector,
    pub(super) grants: Grants,
    pub(super) stalls: Stalls,
    /// Shared by the writes in flight. A leadership transfer takes it, to let them finish and to keep new ones out.
    pub(super) writing: tokio::sync::RwLock<()>,
    /// Shared by the requests of peers that forward proposals. A stopping node takes it, to respond to them first.
    pub(super) responding: tokio::sync::RwLock<()>,
    /// Time at which a leader last announced a leadership transfer, by the same clock; 0: none since the start.
    pub transfer_ms: AtomicU64,
    /// Time of the last successful check that entries are committed, by the monotonic clock, in milliseconds; 0: none
    /// since the start.
    pub committing_ms: AtomicU64,
    /// The read indexes that those checks have got lately, oldest first, each with its time by the same clock.
    pub(super) read_indexes: Mutex<VecDeque<(u64, u64)>>,
    /// Whether the node's owner has a backup store.
    pub(super) has_backup_store: AtomicBool,
    /// Whether this process has begun a cluster, and is still setting its version.
    pub(super) is_founding: AtomicBool,
    /// Bytes of new entries since the last snapshot that they caused.
    pub logged_bytes: AtomicU64,
    /// Held during a membership change, so that there is only one at a time.
    pub members: tokio::sync::Mutex<()>,
    pub(super) partial_snapshot: PartialSnapshot,
    /// The last call of another cluster that looks for one of its members at this address.
    pub(super) misdirected: Mutex<Option<MisdirectedCall>>,
    pub(super) former_members: Mutex<BTreeMap<NodeId, FormerCall>>,
    pub(super) roster: Mutex<Roster>,
    pub(super) trials: Mutex<Trials>,
    /// The problems that the node's owner has reported.
    pub(super) reported: Mutex<Vec<Problem>>,
    /// The last known call of each service, by the monotonic clock, in milliseconds.
    pub(super) service_calls_ms: [AtomicU64; 2],
    /// The node is not ready until this time by the monotonic clock, in milliseconds, because it drains.
    pub(super) draining_until_ms: AtomicU64,
    /// Taken when the node stops.
    pub closing: Mutex<Option<Closing>>,
    pub proposer: OnceLock<Proposer>,
    pub reads: OnceLock<Reads>,
}

impl Core {
    /// Returns the state, until the node has stopped.
    pub fn state(&self) -> Result<StateHandle, Unavailable> {
        self.state.lock().expect("no holder of the state panics").clone().ok_or(Unavailable::Stopping)
    }

    /// Releases the state.
    pub fn release_state(&self) {
        self.state.lock().expect("no holder of the state panics").take();
    }

    pub fn node_id(&self) -> NodeId {
        self.links.member_id.node_id
    }

    pub fn proposer(&self) -> &Proposer {
        self.proposer.get().expect("set before the first session is accepted")
    }

    pub fn reads(&self) -> &Reads {
        self.reads.get().expect("set before the first session is accepted")
    }

    pub fn metrics(&self) -> RaftMetrics<TypeConfig> {
        self.raft.metrics().borrow_watched().clone()
    }

    /// Returns the record of a node in the membership.
    pub fn record_of(&self, id: NodeId) -> Option<NodeRecord> {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().get_node(&id).cloned()
    }

    /// Waits until the log is durable up to the entry at `index`, or to a snapshot that took its place.
    pub async fn synced(&self, index: u64) -> Result<(), Unavailable> {
        tokio::select! {
            biased;
            synced = self.links.synced(index) => synced.ok_or(Unavailable::Stopping),
            () = self.stop.wait() => Err(Unavailable::Stopping),
        }
    }

    /// Returns whether this node cannot tell a member from a stranger: it has a place, but no membership yet.
    pub fn has_no_membership(&self) -> bool {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().nodes().next().is_none()
    }

    pub fn leads(&self) -> bool {
        self.raft.server_metrics().borrow_watched().state == ServerState::Leader
    }

    pub fn leader(&self) -> Leader {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        if metrics.state == ServerState::Leader {
            return Leader::Me;
        }
        let Some(id) = metrics.current_leader.filter(|id| *id != self.node_id()) else { return Leader::Unknown };
        match metrics.membership_config.membership().get_node(&id) {
            Some(record) => Leader::Other(id, record.clone()),
            None => Leader::Unknown,
        }
    }

    /// Returns the leader, if it was heard of within two election timeouts. openraft itself reports a silent leader
    /// until there is another one.
    pub fn recent_leader(&self) -> Option<NodeId> {
        let metrics = self.metrics();
        let silent_ms = match metrics.state {
            // A lone voter always leads. No other node could acknowledge that.
            ServerState::Leader if metrics.membership_config.membership().voter_ids().eq([self.node_id()]) => 0,
            ServerState::Leader => metrics.last_quorum_acked.map_or(u64::MAX, |at| at.elapsed().as_millis() as u64),
            // The stored vote names a leader too, which may have stopped long ago.
            _ => match self.heard_ms.load(Ordering::Relaxed) {
                0 => u64::MAX,
                heard_ms => self.guard.monotonic_ms().saturating_sub(heard_ms),
            },
        };
        metrics.current_leader.filter(|_| silent_ms <= 2 * self.settings.election_max_ms)
    }

    /// Resolves when the leader, the vote or the membership changes. It never resolves once replication has stopped.
    /// Otherwise callers would retry in a busy loop until their deadline.
    pub async fn leader_changed(&self) {
        let mut metrics = self.raft.server_metrics();
        drop(metrics.borrow_and_update());
        if metrics.changed().await.is_err() {
            std::future::pending().await
        }
    }

    /// Sleeps, unless the node stops meanwhile. Returns whether the node continues.
    pub async fn sleep(&self, duration: Duration) -> bool {
        let sleep = std::pin::pin!(TypeConfig::sleep(duration));
        let stop = std::pin::pin!(self.stop.wait());
        matches!(select(stop, sleep).await, Either::Right(_))
    }

    /// Fails if the node is stopping or no longer a member. It starts nothing new then.
    pub fn check_running(&self) -> Result<(), Unavailable> {
        if self.stop.is_raised() || self.fatal.latched().is_some() {
            return Err(Unavailable::Stopping);
        }
        if self.links.is_removed() {
            return Err(Unavailable::Removed);
        }
        Ok(())
    }

    /// Returns whether a node was a member and has left, as far as is committed here. An id is never reused. It
    /// contains the index of an entry before the membership that adds the node. So an id with a later index belongs to
    /// a node that is still to come.
    pub fn has_removed(&self, id: NodeId) -> bool {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let committed = &metrics.committed_membership_config;
        let is_member = committed.membership().get_node(&id).is_some();
        let has_no_membership = committed.membership().nodes().next().is_none();
        let changed_at = committed.log_id().map_or(0, |at| at.index());
        !is_member && !has_no_membership && node_ids::was_given_before(id, changed_at)
    }

    /// Waits until this node has applied `index`.
    pub async fn applied(&self, index: u64) -> Result<u64, Unavailable> {
        let mut applied = self.state()?.applied();
        let applied = std::pin::pin!(applied.wait_until_ge(&index));
        let stop = std::pin::pin!(self.stop.wait());
        match select(stop, applied).await {
            Either::Right((Ok(applied), _)) => Ok(applied),
            _ => Err(Unavailable::Stopping),
        }
    }

    /// Waits until this node has applied everything that any node acknowledged before this call. `forwarded`: another
    /// node has asked this one because it leads.
    pub async fn catch_up(&self, forwarded: bool) -> Result<u64, Unavailable> {
        self.applied(self.reads().index(forwarded).await?).await
    }

    /// Gives up on `wait` after the timeout of a read.
    pub async fn within_read_timeout(
        &self,
        wait: impl Future<Output = Result<u64, Unavailable>> + Send,
    ) -> Result<u64, Unavailable> {
        let result = TypeConfig::timeout(self.settings.read_timeout(), wait).await;
        let result = result.unwrap_or(Err(Unavailable::NoLeader));
        result.map_err(|error| if self.links.is_removed() { Unavailable::Removed } else { error })
    }

    /// Proposes a group and waits for its response.
    ///
    /// A rejection for the cluster's version is final. A node that is behind may not have applied a raise, although an
    /// earlier attempt of the same request was committed after it. So such a node catches up before it rejects.
    pub async fn propose(&self, group: Group, forwarded: bool) -> GroupResult {
        if group.needs() > self.links.version() {
            self.within_read_timeout(self.catch_up(forwarded)).await?;
        }
        self.proposer().propose(group, forwarded).await
    }
}

impl Core {
    /// Reports what an entry would do if it were the next, for [`Bug::PublishBeforeCommit`].
    fn foresee(&self, Payload(payload): &Payload) {
        let next = self.metrics().last_log_index.unwrap_or_default() + 1;
        let (Ok(state), Ok(batch)) = (self.state(), self.versions.read(payload)) else { return };
        planted::foresee(self.node_id(), state.foresee(next, &batch));
    }
}

impl Replicator for Core {
    fn leader(&self) -> Leader {
        Core::leader(self)
    }

    async fn leader_changed(&self) {
        Core::leader_changed(self).await
    }

    fn stamp(&self) -> Option<u64> {
        // An earlier stamp leaves ledger time as it is.
        self.guard.stamp().or(at_work(Bug::StampWithoutAgreement).then_some(0))
    }

    fn version(&self) -> Version {
        self.links.version()
    }

    fn note_backlog(&self, waits: bool) {
        self.links.expects_entry.store(waits, Ordering::Relaxed);
    }

    async fn write(&self, payload: Payload) -> Attempt<Applied> {
        if self.is_rolled_back() {
            return Attempt::NotProposed;
        }
        let Ok(_writing) = self.writing.try_read() else { return Attempt::NotProposed };
        self.logged_bytes.fetch_add(payload.0.len() as u64, Ordering::Relaxed);
        if at_work(Bug::PublishBeforeCommit) {
            self.foresee(&payload);
        }
        match self.raft.client_write(payload).await {
            Ok(written) => match written.data.0 {
                Some(applied) => Attempt::Completed(applied),
                // Its outcome was part of an installed snapshot.
                None => Attempt::Unknown,
            },
            Err(RaftError::APIError(ClientWriteError::LogEntryDiscarded(_))) if at_work(Bug::DiscardedIsNotDone) => {
                Attempt::NotProposed
            }
            // The entry was removed from this node's log. Another leader may still commit it.
            Err(RaftError::APIError(ClientWriteError::LogEntryDiscarded(_))) => Attempt::Unknown,
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => Attempt::NotProposed,
            Err(error) => {
                tracing::warn!(%error, "a proposal got no response");
                Attempt::Unknown
            }
        }
    }

    fn note(&self, index: u64) -> Option<EntryTimes> {
        self.stages.of(index)
    }

    fn late_response_wait(&self, former: NodeId) -> Duration {
        let until_ms = match self.transfer_ms.load(Ordering::Relaxed) {
            0 => 0,
            at_ms => at_ms + self.settings.leader_wait_ms,
        };
        match until_ms.saturating_sub(self.guard.monotonic_ms()) {
            0 if self.detector.was_last_suspected(former) => Duration::ZERO,
            // A leader that has transferred leadership is alive, and responds once its entries are committed.
            transfer_ms => LATE_RESPONSE.max(Duration::from_millis(transfer_ms)),
        }
    }

    async fn forward(
        &self,
        to: NodeId,
        record: &NodeRecord,
        groups: Vec<Group>,
        timeout: Duration,
    ) -> Attempt<Vec<GroupResult>> {
        let body = encode_groups(groups.iter());
        match self.links.call(to, record, Lane::Proposals, method::PROPOSE_SHOWN, &body, timeout).await {
            Ok(response) => match format::decode::<ResponsesWithRows>(&response).and_then(ResponsesWithRows::read) {
                Ok(responses) => Attempt::Completed(responses),
                Err(error) => {
                    tracing::warn!(%error, leader = to, "the leader's response cannot be read");
                    Attempt::Unknown
                }
            },
            Err(LinkError::Call(RequestError::Failed(PeerFailure::Removed))) => {
                Attempt::Completed(groups.iter().map(|_| Err(Unavailable::Removed)).collect())
            }
            Err(error) if error.not_sent() => Attempt::NotProposed,
            Err(error) => {
                tracing::debug!(%error, leader = to, "forwarded proposals got no response");
                Attempt::Unknown
            }
        }
    }
}

impl IndexSource for Core {
    fn leader(&self) -> Leader {
        Core::leader(self)
    }

    async fn leader_changed(&self) {
        Core::leader_changed(self).await
    }

    async fn confirm(&self) -> Attempt<u64> {
        if at_work(Bug::ReadWithoutQuorum) {
            return Attempt::Completed(self.metrics().last_applied.map_or(0, |id| id.index()));
        }
        let confirming = self.raft.get_read_linearizer(ReadPolicy::ReadIndex);
        match TypeConfig::timeout(self.settings.read_timeout(), confirming).await {
            Ok(Ok(linearizer)) => Attempt::Completed(linearizer.read_log_id().index()),
            Ok(Err(error)) => {
                tracing::debug!(%error, "no read index");
                Attempt::NotProposed
            }
            Err(_) => Attempt::NotProposed,
        }
    }

    async fn request_index(&self, to: NodeId, record: &NodeRecord) -> Attempt<u64> {
        let timeout = self.settings.election_max();
        let asked = self.links.call(to, record, Lane::Control, method::READ_INDEX, &[], timeout).await;
        let index = asked.ok().and_then(|response| format::decode::<Result<u64, Unavailable>>(&response).ok());
        match index {
            Some(Ok(index)) => Attempt::Completed(index),
            _ => Attempt::NotProposed,
        }
    }
}

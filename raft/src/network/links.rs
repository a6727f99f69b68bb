//! The sessions of one node to its peers: opened when they are needed, shared, and reopened after they have ended.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use holdfast_ledger::version::{Version, Versions};
use openraft::type_config::TypeConfigExt;
use openraft_rt::WatchReceiver as _;

use super::dialer::Dialer;
use super::elections::Elections;
use super::floors::Floors;
use super::moved::MovedMembers;
use super::pace::Pace;
use super::snapshot::TransferFailures;
use crate::fault::{Fatal, StorageFault};
use crate::format::{LogIdRecord, VoteRecord};
use crate::identity::MemberId;
use crate::runtime::{Spawner, WatchReceiver};
use crate::session::{DurableExtent, Lane, OpenError, PeerFailure, RequestError, Session, SessionRefusal};
use crate::settings::Settings;
use crate::state::{ClusterVersion, Raft};
use crate::transport::Transport;
use crate::types::{NodeId, NodeRecord, TypeConfig};
use crate::version::Build;

/// Why a request to a peer failed. The network turns it into an error of openraft, and the node into
/// [`Unavailable`](crate::response::Unavailable).
#[derive(Debug, thiserror::Error)]
pub enum LinkError {
    #[error(transparent)]
    Open(#[from] OpenError),
    #[error(transparent)]
    Call(#[from] RequestError),
    #[error("no response within {0:?}")]
    TimedOut(Duration),
}

impl LinkError {
    /// Returns whether the peer certainly did not get the request.
    pub fn not_sent(&self) -> bool {
        matches!(
            self,
            LinkError::Open(_) | LinkError::Call(RequestError::NotSent | RequestError::Failed(PeerFailure::Removed))
        )
    }

    /// Returns whether a new connection was refused or closed at once, as by a host on which the peer does not run.
    pub fn refuses_connections(&self) -> bool {
        match self {
            LinkError::Open(OpenError::Connect(error)) => error.kind() == std::io::ErrorKind::ConnectionRefused,
            LinkError::Open(OpenError::Ended | OpenError::Refused(SessionRefusal::Stopping)) => true,
            _ => false,
        }
    }
}

type Slot = Arc<tokio::sync::Mutex<Option<Session>>>;

/// A node's links to its peers.
pub struct Links {
    pub(super) dialer: Dialer,
    pub member_id: MemberId,
    /// This node's record, as it should be in the membership.
    pub(super) record: NodeRecord,
    pub settings: Settings,
    pub floors: Floors,
    /// All entries of this node's log with a lower index are synced.
    synced_end: WatchReceiver<u64>,
    /// Latches faults of this node's own data that peers report.
    pub(super) fatal: Fatal,
    slots: Mutex<BTreeMap<(NodeId, Lane), Slot>>,
    /// Runs the sessions, which heartbeats and probes share with the requests of whoever opened them.
    spawner: Spawner,
    pub(super) raft: OnceLock<Raft>,
    /// The versions that this build knows.
    pub(super) versions: Versions,
    /// The cluster's version, as far as this node has applied.
    version: ClusterVersion,
    /// The builds that peers reported in their last greeting.
    builds: Mutex<BTreeMap<NodeId, Build>>,
    /// Addresses of members that have moved, until the membership has them.
    pub moved: MovedMembers,
    pub snapshot_failures: TransferFailures,
    pub pace: Pace,
    pub elections: Elections,
    /// Whether proposals wait for an entry in flight, so that another one follows its commit at once.
    pub expects_entry: AtomicBool,
    /// Whether a member has reported that this node was removed.
    removed: AtomicBool,
}

impl Links {
    /// Makes the links. `member_id` and `record` identify this node, `versions` are the ones that it knows, and
    /// `version` is the cluster's.
    pub fn new(
        transport: Arc<dyn Transport>,
        (member_id, record): (MemberId, NodeRecord),
        settings: Settings,
        fatal: Fatal,
        (versions, version): (Versions, ClusterVersion),
        synced_end: WatchReceiver<u64>,
    ) -> Links {
        Links {
            dialer: Dialer::new(transport),
            member_id,
            record,
            settings,
            fatal,
            floors: Floors::default(),
            synced_end,
            slots: Mutex::default(),
            spawner: Spawner::current(),
            raft: OnceLock::new(),
            versions,
            version,
            builds: Mutex::default(),
            moved: MovedMembers::default(),
            snapshot_failures: TransferFailures::default(),
            pace: Pace::default(),
            elections: Elections::default(),
            expects_entry: AtomicBool::new(false),
            removed: AtomicBool::new(false),
        }
    }

    /// Returns the cluster's version, as far as this node has applied.
    pub fn version(&self) -> Version {
        self.version.load(Ordering::Acquire)
    }

    /// Returns how often this node's certificates have been replaced.
    pub fn certificate_reloads(&self) -> u64 {
        self.dialer.transport.certificate_reloads()
    }

    /// Returns this node's build.
    pub fn build(&self) -> Build {
        Build::of(self.versions)
    }

    /// Records the build that a peer has reported.
    pub fn note_build(&self, id: NodeId, build: Build) {
        self.builds.lock().expect("nothing panics while it holds the builds").insert(id, build);
    }

    /// Returns the known builds of the peers, with `own` for this node.
    pub fn builds(&self, own: Build) -> BTreeMap<NodeId, Build> {
        let mut builds = self.builds.lock().expect("nothing panics while it holds the builds").clone();
        builds.insert(self.member_id.node_id, own);
        builds
    }

    /// Stops this node, because it does not know the cluster's version.
    pub fn too_old(&self, version: Version) {
        let what = "the cluster".to_string();
        self.fatal.latch(StorageFault::Version { what, found: version, known: self.versions });
    }

    /// Records that this node is no longer a member: it takes no more requests.
    pub fn note_removed(&self) {
        if !self.removed.swap(true, Ordering::Relaxed) {
            tracing::warn!("this node was removed from the cluster: it takes no more requests");
        }
    }

    /// Returns whether this node has learned that it is no longer a member.
    pub fn is_removed(&self) -> bool {
        self.removed.load(Ordering::Relaxed)
    }

    /// Returns the address of a member in the membership, as far as this node knows it by now.
    pub(super) fn recorded_addr(&self, id: NodeId) -> Option<String> {
        let metrics = self.raft.get()?.server_metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().get_node(&id).map(|record| record.peer_addr.clone())
    }

    /// Returns the voters but this node, of both sets during a change.
    pub(crate) fn other_voters(&self) -> Vec<(NodeId, NodeRecord)> {
        let Some(raft) = self.raft.get() else { return Vec::new() };
        let metrics = raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let others = membership.voter_ids().filter(|id| *id != self.member_id.node_id);
        others.filter_map(|id| Some((id, membership.get_node(&id)?.clone()))).collect()
    }

    /// Connects the links to their node, once it exists.
    pub fn attach(&self, raft: Raft) {
        assert!(self.raft.set(raft).is_ok(), "a node is attached to its links once");
    }

    /// Requests a snapshot of this node's applied state.
    pub async fn make_snapshot(&self) {
        if let Some(raft) = self.raft.get() {
            // Replication that has stopped needs no snapshot.
            let _ = raft.trigger().snapshot().await;
        }
    }

    /// Returns how far this node's own data reaches.
    pub async fn reach(&self) -> Result<DurableExtent, SessionRefusal> {
        let raft = self.raft.get().ok_or(SessionRefusal::Stopping)?;
        raft.with_raft_state(|state| DurableExtent {
            vote: Some(VoteRecord::from(*state.vote_ref())),
            last_log_id: state.log_ids.last().copied().map(LogIdRecord::from),
        })
        .await
        .map_err(|_| SessionRefusal::Stopping)
    }

    /// Returns the last entry that openraft reports as applied.
    pub(super) fn applied(&self) -> u64 {
        let Some(raft) = self.raft.get() else { return 0 };
        raft.metrics().borrow_watched().last_applied.map_or(0, |id| id.index())
    }

    /// Returns the session to a peer for `lane`, and opens it if there is none. The opening continues if its caller
    /// gives up. On a busy machine, connecting may take longer than the time limit of a vote. If each attempt started
    /// again, no node would ever be elected.
    pub async fn session(self: &Arc<Self>, to: NodeId, record: &NodeRecord, lane: Lane) -> Result<Session, OpenError> {
        let slot = self.slots.lock().expect("no holder of the slots panics").entry((to, lane)).or_default().clone();
        let mut slot = slot.lock_owned().await;
        slot.iter().filter(|session| self.has_left(to, session.addr())).for_each(Session::close);
        if let Some(session) = slot.as_ref().filter(|session| !session.is_closed()) {
            return Ok(session.clone());
        }
        *slot = None;
        let (links, record) = (self.clone(), record.clone());
        let opening = self.spawner.spawn(async move {
            let session = links.open(to, &record, lane).await?;
            *slot = Some(session.clone());
            Ok(session)
        });
        opening.await.unwrap_or(Err(OpenError::Ended))
    }

    /// Ends the sessions to all nodes but `members`, so that this node does not connect to nodes that have left.
    pub fn keep_only(&self, members: &BTreeSet<NodeId>) {
        self.slots.lock().expect("no holder of the slots panics").retain(|(id, _), _| members.contains(id));
        self.pace.keep_only(members);
        self.dialer.keep_only(members);
    }

    /// Waits until this node's log is durable up to the entry at `index`. `None`: the log was closed before.
    pub async fn synced(&self, index: u64) -> Option<()> {
        self.synced_end.clone().wait_until_ge(&(index + 1)).await.ok().map(drop)
    }

    /// Sends one request to a peer, and returns its response. `timeout` limits all of it.
    pub async fn call(
        self: &Arc<Self>,
        to: NodeId,
        record: &NodeRecord,
        lane: Lane,
        method: u8,
        body: &[u8],
        timeout: Duration,
    ) -> Result<Bytes, LinkError> {
        let session = self.session_within(to, record, lane, timeout).await?;
        self.within(&session, timeout, session.call(method, body)).await
    }

    /// Returns the [`session`](Links::session) to a peer within `timeout`.
    pub async fn session_within(
        self: &Arc<Self>,
        to: NodeId,
        record: &NodeRecord,
        lane: Lane,
        timeout: Duration,
    ) -> Result<Session, OpenError> {
        TypeConfig::timeout(timeout, self.session(to, record, lane)).await.unwrap_or(Err(OpenError::TimedOut(timeout)))
    }

    /// Waits for a response on `session`. After a timeout it ends a silent session, so that the next request opens
    /// another one.
    pub async fn within<T>(
        &self,
        session: &Session,
        timeout: Duration,
        response: impl Future<Output = Result<T, RequestError>> + Send,
    ) -> Result<T, LinkError> {
        match TypeConfig::timeout(timeout, response).await {
            Ok(response) => {
                if let Err(RequestError::Failed(PeerFailure::Removed)) = &response {
                    self.note_removed();
                }
                Ok(response?)
            }
            Err(_) => {
                self.suspect(session);
                Err(LinkError::TimedOut(timeout))
            }
        }
    }

    /// Ends a session that has been silent for as long as an election takes.
    pub fn suspect(&self, session: &Session) {
        if session.silent_for() >= self.settings.election_max() {
            session.close();
        }
    }
}

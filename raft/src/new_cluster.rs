//! Makes a new cluster from the remains of another: a backup, or the one member that is left of a quorum.
//!
//! Both turn a data directory into a new cluster, whose only voter is this node. The new cluster has another id, so
//! this node and those of the old cluster reject each other. Acknowledged writes that are not in the directory are
//! lost. The caller raises the ledger's lineage before anything else, so that no lost id or event number is used again.
//! The log skips to the [start of that lineage](holdfast_ledger::lineage), so that no lost log index is.
//! The identity is written last: an unfinished directory does not count as a node's.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::lineage::{is_before_restore, log_start};
use holdfast_ledger::planted::{Bug, at_work};
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft::{EntryPayload, Membership};

use crate::backup::StateSummary;
use crate::disk::{Purpose, SharedDisk, Watchdog};
use crate::engine::Durability;
use crate::fault::{Corruption, Fatal, StorageFault};
use crate::identity::{Identity, MemberId};
use crate::log_store::LogStore;
use crate::node::{Consistency, Node, Options, StartError, Unavailable};
use crate::runtime::{self, WatchReceiver};
use crate::settings::Settings;
use crate::snapshot::SnapshotStore;
use crate::state::database::{self, Mark, engine_fault, storage};
use crate::state::unbounded_durable_end;
use crate::storage::{Closing, all_released};
use crate::types::{Entry, Intent, LogId, NodeId, NodeRecord, StoredMembership, TypeConfig, Vote};
use crate::version::readable;

/// The directory for the files of a backed-up state, in a directory that is to become a node's.
pub const STATE_DIRECTORY: &str = "state-0";

/// Time limit for closing a database.
const RELEASE_WAIT: Duration = Duration::from_secs(10);
/// Timeout for the requests of a node that only raises the lineage, in milliseconds. It waits for nothing but its disk,
/// which may still be busy with the restored files.
const DISK_WAIT_MS: u64 = 60_000;
/// Tick interval of a node that only raises the lineage, in milliseconds. The node ends long before its first tick.
const NO_TICK_MS: u64 = 24 * 3_600_000;
/// Memory for the log entries and for the rows while they are read, in bytes each.
const MEMORY_BYTES_MAX: usize = 16 << 20;

/// A node that now forms its own cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewCluster {
    pub member_id: MemberId,
    /// Its address. It announces a new one when it starts elsewhere.
    pub record: NodeRecord,
    /// The content of the state at the start.
    pub held: StateSummary,
}

/// Why the lineage was not raised.
#[derive(Debug, thiserror::Error)]
pub enum LineageError {
    #[error(transparent)]
    Start(#[from] StartError),
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    #[error(transparent)]
    Fault(#[from] StorageFault),
    #[error("the ledger refuses: {0}")]
    Refused(&'static str),
}

fn disk_fault(error: std::io::Error) -> StorageFault {
    storage("making a new cluster")(error)
}

fn alone(node_id: NodeId, record: NodeRecord) -> Result<Membership<NodeId, NodeRecord>, StorageFault> {
    let nodes = BTreeMap::from([(node_id, record)]);
    Membership::new(vec![BTreeSet::from([node_id])], nodes).map_err(|error| corrupt(&error))
}

fn corrupt(reason: &dyn std::fmt::Display) -> StorageFault {
    Corruption::Unreadable { what: "the state".to_string(), reason: reason.to_string() }.into()
}

/// Waits until a released database can be opened again. If it cannot, opening it reports the error.
async fn closed(released: Option<WatchReceiver<()>>) {
    all_released([released], RELEASE_WAIT).await;
}

async fn open_log(disk: &SharedDisk) -> Result<LogStore, StorageFault> {
    let (fatal, watchdog) = (Fatal::default(), Watchdog::default());
    LogStore::open(disk.clone(), fatal, watchdog, unbounded_durable_end(), MEMORY_BYTES_MAX, readable()).await
}

/// Writes the waiting operations, and waits until the log can be opened again.
async fn close_log(log: LogStore) -> Result<(), StorageFault> {
    log.close().await.map_err(disk_fault)?;
    let released = log.released();
    drop(log);
    closed(released).await;
    Ok(())
}

/// Returns the lineage for a ledger that continues one of lineage `current`. `taken` is the highest that earlier
/// restores have used, which the ledger's own data cannot know. `None` if no lineage is left.
pub fn next_lineage(current: u16, taken: u16) -> Option<u16> {
    let highest = if at_work(Bug::ReuseLineage) { current } else { current.max(taken) };
    highest.checked_add(1)
}

/// Returns the position after which the log of `lineage` begins.
fn start_of(lineage: u16, last: LogId) -> LogId {
    LogId::new_term_index(**last.committed_leader_id(), log_start(lineage, last.index()))
}

/// Makes a node of a directory that contains only the files of a state in [`STATE_DIRECTORY`]. Its log belongs to
/// `lineage`, which [`raise_lineage`] must get as well.
pub async fn from_state(
    disk: SharedDisk,
    lineage: u16,
    peer_addr: String,
    http_addr: String,
) -> Result<NewCluster, StorageFault> {
    let opened = disk.clone();
    let engine = runtime::blocking(move || opened.open_engine(STATE_DIRECTORY, Purpose::State)).await;
    let engine = engine.map_err(engine_fault("opening the state"))?;
    let (state, mark) = database::load(&engine, MEMORY_BYTES_MAX, readable())?;
    let last = mark.last_applied.ok_or_else(|| corrupt(&"it holds nothing"))?;
    let held = StateSummary::of(&state, last);
    // A drill keeps the lineage.
    let last = if lineage > held.lineage { start_of(lineage, last) } else { last };
    let node_id = last.index();
    let instance = rand::random();
    let record = NodeRecord { peer_addr, http_addr, instance, intent: Intent::Voter };
    let membership = StoredMembership::new(Some(last), alone(node_id, record.clone())?);
    let mark = Mark { last_applied: Some(last), membership };
    engine.write(vec![mark.change()], Durability::Synced).map_err(engine_fault("writing the state"))?;
    let released = engine.released();
    drop((state, engine));
    closed(released).await;

    let mut log = open_log(&disk).await?;
    // Terms continue from the state's, so that later entries are newer.
    log.save_vote(&Vote::new(held.term, node_id)).await.map_err(disk_fault)?;
    close_log(log).await?;
    database::point(&disk, STATE_DIRECTORY)?;
    let member_id = MemberId { cluster_id: rand::random(), node_id };
    Identity { instance, member_id: Some(member_id) }.write(&*disk).map_err(disk_fault)?;
    Ok(NewCluster { member_id, record, held })
}

/// Merges the files of the state that [`from_state`] has taken over.
pub async fn compact_state(disk: SharedDisk) -> Result<(), StorageFault> {
    runtime::blocking(move || database::open_engine(&disk).map(|engine| engine.compact())).await
}

/// Makes a node whose cluster has lost its quorum the only voter of a new one. All entries in its log count as
/// committed.
pub async fn from_member(disk: SharedDisk) -> Result<NewCluster, StorageFault> {
    let identity = Identity::read(&*disk).map_err(disk_fault)?;
    let member_id = identity.and_then(|identity| identity.member_id);
    let (Some(identity), Some(member_id)) = (identity, member_id) else {
        return Err(corrupt(&"the data directory belongs to no cluster"));
    };
    let mut log = open_log(&disk).await?;
    let (state, mark) = database::read(&disk, MEMORY_BYTES_MAX, readable())?;
    let known = mark.membership.membership().get_node(&member_id.node_id).cloned().unwrap_or_default();
    let record = NodeRecord { instance: identity.instance, intent: Intent::Voter, ..known };
    let last = log.get_log_state().await.map_err(disk_fault)?.last_log_id.max(mark.last_applied);
    let last = last.ok_or_else(|| corrupt(&"it holds nothing"))?;
    let held = StateSummary::of(&state, mark.last_applied.unwrap_or(last));
    drop(state);

    let log_id = LogId::new_term_index(**last.committed_leader_id(), last.index() + 1);
    let membership = EntryPayload::Membership(alone(member_id.node_id, record.clone())?);
    let (done, written) = TypeConfig::oneshot();
    let entry = Entry { log_id, payload: membership };
    log.append([entry], IOFlushed::signal(done)).await.map_err(disk_fault)?;
    let lost = || disk_fault(std::io::Error::other("the log's writer has ended"));
    written.await.map_err(|_| lost())?.map_err(disk_fault)?;
    close_log(log).await?;
    let member_id = MemberId { cluster_id: rand::random(), ..member_id };
    Identity { member_id: Some(member_id), ..identity }.write(&*disk).map_err(disk_fault)?;
    Ok(NewCluster { member_id, record, held })
}

/// Runs the new cluster's only node briefly, without clients, and raises the ledger's lineage to `lineage`.
///
/// This is the first decision of the cluster. Until then nothing ticks. Otherwise locks that ran out since the backup
/// would end under the old lineage, with event numbers that were already used.
pub async fn raise_lineage(options: Options, lineage: u16) -> Result<(), LineageError> {
    let settings = Settings {
        voters_target: 1,
        tick_interval_ms: NO_TICK_MS,
        leader_wait_ms: DISK_WAIT_MS,
        read_timeout_ms: DISK_WAIT_MS,
        proposal_timeout_ms: DISK_WAIT_MS,
        ..options.settings
    };
    let options = Options { settings, ..options };
    let mut node = Node::start(options.clone()).await?;
    // A recovered node has to apply its log before that can skip.
    match applied_in_old_log(&node).await {
        Ok(None) => {}
        unskipped => {
            stop(node).await;
            if let Some(applied) = unskipped? {
                skip_to_start_of(lineage, &options.disk, applied).await?;
            }
            node = Node::start(options).await?;
        }
    }
    let raised = raise(&node, lineage).await;
    node.shutdown().await;
    raised
}

/// Waits until the node leads and has applied its log. Returns the applied index, unless the log has skipped already.
async fn applied_in_old_log(node: &Node) -> Result<Option<u64>, Unavailable> {
    let last_command = node.read(Consistency::Linearizable, |state| Ok(state.meta().index)).await?;
    let applied = node.status().applied_index;
    Ok(Some(applied).filter(|_| !is_before_restore(last_command, applied)))
}

/// Stops a node, and waits until its databases can be opened again.
async fn stop(node: Node) {
    let released = node.core().closing.lock().expect("no holder of this panics").as_ref().map(Closing::released);
    node.shutdown().await;
    drop(node);
    all_released(released.unwrap_or_default(), RELEASE_WAIT).await;
}

/// Moves the position of a stopped node's state, which must include the entry `applied`. The next start purges the log
/// up to there, and makes a new snapshot.
async fn skip_to_start_of(lineage: u16, disk: &SharedDisk, applied: u64) -> Result<(), StorageFault> {
    let engine = database::open_engine(disk)?;
    let mark = database::read_mark(&*engine)?;
    let last = mark.last_applied.filter(|last| last.index() >= applied);
    let last = last.ok_or_else(|| disk_fault(std::io::Error::other("the state was not flushed")))?;
    SnapshotStore::remove_all(disk).map_err(disk_fault)?;
    let mark = Mark { last_applied: Some(start_of(lineage, last)), ..mark };
    engine.write(vec![mark.change()], Durability::Synced).map_err(engine_fault("writing the state"))?;
    let released = engine.released();
    drop(engine);
    closed(released).await;
    Ok(())
}

async fn raise(node: &Node, lineage: u16) -> Result<(), LineageError> {
    // This waits until the node leads and has applied its log.
    node.read(Consistency::Linearizable, |_| Ok(())).await?;
    let command = Command::RaiseLineage { lineage };
    let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
    response.outcome.settled.map(drop).map_err(|refusal| LineageError::Refused(refusal.code()))
}

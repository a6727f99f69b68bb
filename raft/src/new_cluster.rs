//! Makes a new cluster from the remains of another: a backup, or the one member that is left of a quorum
//! ([`recovery`](crate::recovery)).
//!
//! Both turn a data directory into a new cluster, whose only voter is this node. The new cluster has another id, so
//! this node and those of the old cluster reject each other. Acknowledged writes that are not in the directory are
//! lost. The caller raises the ledger's lineage before anything else, so that no lost id or event number is used again.
//! The log skips to the [start of that lineage](holdfast_ledger::lineage), so that no lost log index is.
//! The directory is marked as [`Unfinished`] before the first change, and gets its identity after that raise.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::lineage::log_start;
use holdfast_ledger::planted::{Bug, at_work};
use openraft::Membership;
use openraft::storage::RaftLogStorage;

use crate::backup::StateSummary;
use crate::disk::{Disk, Purpose, SharedDisk, Watchdog};
use crate::engine::{Durability, SharedEngine};
use crate::fault::{Corruption, Fatal, StorageFault};
use crate::identity::{self, Identity, MemberId, Unfinished};
use crate::log_store::LogStore;
use crate::node::{Consistency, Node, Options, Start, StartError, Unavailable};
use crate::runtime::{self, WatchReceiver};
use crate::settings::Settings;
use crate::state::database::{self, Mark, engine_fault, storage};
use crate::state::unbounded_durable_end;
use crate::storage::{Closing, all_released, remove_all};
use crate::types::{Intent, LogId, NodeId, NodeRecord, StoredMembership, Vote};
use crate::version::readable;

/// The directory for the files of a backed-up state, in a directory that is to become a node's.
pub const STATE_DIRECTORY: &str = "state-0";

/// Time limit for closing a database.
pub(crate) const RELEASE_WAIT: Duration = Duration::from_secs(10);
/// Timeout for the requests of a node that only raises the lineage, in milliseconds. It waits for nothing but its disk,
/// which may still be busy with the restored files.
const DISK_WAIT_MS: u64 = 60_000;
/// Tick interval of a node that only raises the lineage, in milliseconds. The node ends long before its first tick.
const NO_TICK_MS: u64 = 24 * 3_600_000;
/// Memory for the log entries and for the rows while they are read, in bytes each.
pub(crate) const MEMORY_BYTES_MAX: usize = 16 << 20;

/// A node that forms its own cluster, once [`raise_lineage`] has finished its directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewCluster {
    pub member_id: MemberId,
    /// Its address. It announces a new one when it starts elsewhere.
    pub record: NodeRecord,
    /// The content of the state at the start.
    pub held: StateSummary,
    /// The lineage that its log belongs to.
    pub lineage: u16,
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

pub(crate) fn disk_fault(error: std::io::Error) -> StorageFault {
    storage("making a new cluster")(error)
}

pub(crate) fn corrupt(reason: &dyn std::fmt::Display) -> StorageFault {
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
pub(crate) fn start_of(lineage: u16, last: LogId) -> LogId {
    LogId::new_term_index(**last.committed_leader_id(), log_start(lineage, last.index()))
}

/// Moves a state to the position `start`, with one member, and closes it. The next start of the node purges the log up
/// to there, and makes a new snapshot.
pub(crate) async fn begin_at(
    engine: SharedEngine,
    start: LogId,
    node_id: NodeId,
    record: NodeRecord,
) -> Result<(), StorageFault> {
    let alone = Membership::new(vec![BTreeSet::from([node_id])], BTreeMap::from([(node_id, record)]));
    let membership = StoredMembership::new(Some(start), alone.map_err(|error| corrupt(&error))?);
    let mark = Mark { last_applied: Some(start), membership };
    engine.write(vec![mark.change()], Durability::Synced).map_err(engine_fault("writing the state"))?;
    let released = engine.released();
    drop(engine);
    closed(released).await;
    Ok(())
}

/// Marks a directory without a node's data, before it gets the files of a backup. Removes the files of an earlier
/// restore that has not finished. Blocks.
pub fn begin_restore(disk: &dyn Disk) -> std::io::Result<()> {
    match Unfinished::read(disk) {
        Some(Unfinished::Restore) => remove_all(disk),
        _ => Unfinished::Restore.mark(disk),
    }
}

/// Removes the files of a restore that has not finished, and then its mark. Blocks.
pub fn abandon_restore(disk: &dyn Disk) -> std::io::Result<()> {
    if Unfinished::read(disk) != Some(Unfinished::Restore) {
        return Ok(());
    }
    remove_all(disk)?;
    disk.remove_file(identity::FILE)
}

/// Prepares a directory that has got the files of a state in [`STATE_DIRECTORY`] since [`begin_restore`]. Its log
/// belongs to `lineage`.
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
    drop(state);
    begin_at(engine, last, node_id, record.clone()).await?;

    let mut log = open_log(&disk).await?;
    // Terms continue from the state's, so that later entries are newer.
    log.save_vote(&Vote::new(held.term, node_id)).await.map_err(disk_fault)?;
    close_log(log).await?;
    database::point(&disk, STATE_DIRECTORY)?;
    let member_id = MemberId { cluster_id: rand::random(), node_id };
    Ok(NewCluster { member_id, record, held, lineage })
}

/// Merges the files of the state that [`from_state`] has taken over.
pub async fn compact_state(disk: SharedDisk) -> Result<(), StorageFault> {
    runtime::blocking(move || database::open_engine(&disk).map(|engine| engine.compact())).await
}

/// Runs the new cluster's only node briefly, without clients, and raises the ledger's lineage. Then gives the
/// directory its identity, with which it can serve.
///
/// This is the first decision of the cluster. Until then nothing ticks. Otherwise locks that ran out since the backup
/// would end under the old lineage, with event numbers that were already used.
pub async fn raise_lineage(options: Options, founded: &NewCluster) -> Result<(), LineageError> {
    let settings = Settings {
        voters_target: 1,
        tick_interval_ms: NO_TICK_MS,
        leader_wait_ms: DISK_WAIT_MS,
        read_timeout_ms: DISK_WAIT_MS,
        proposal_timeout_ms: DISK_WAIT_MS,
        ..options.settings
    };
    let (disk, instance, member_id) = (options.disk.clone(), founded.record.instance, founded.member_id);
    let node = Node::start(Options { settings, start: Start::Unfinished { instance, member_id }, ..options }).await?;
    let raised = tokio::select! {
        biased;
        fault = node.fatal() => Err(fault.into()),
        raised = raise(&node, founded.lineage) => raised,
    };
    let fatal = node.core().fatal.clone();
    stop(node).await;
    // Closing flushes the state, which may fail too.
    fatal.check().map_err(disk_fault)?;
    raised?;
    Ok(Identity { instance, member_id: Some(member_id) }.write(&*disk).map_err(disk_fault)?)
}

/// Stops a node, and waits until its databases can be opened again.
async fn stop(node: Node) {
    let released = node.core().closing.lock().expect("no holder of this panics").as_ref().map(Closing::released);
    node.shutdown().await;
    drop(node);
    all_released(released.unwrap_or_default(), RELEASE_WAIT).await;
}

async fn raise(node: &Node, lineage: u16) -> Result<(), LineageError> {
    // This waits until the node leads and has applied its log.
    node.read(Consistency::Linearizable, |_| Ok(())).await?;
    let command = Command::RaiseLineage { lineage };
    let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
    response.outcome.settled.map(drop).map_err(|refusal| LineageError::Refused(refusal.code()))
}

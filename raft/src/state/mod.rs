//! The state: the ledger's state, applied in memory and written later to a separate database.
//!
//! Apply (`machine`) works on rows in memory above the engine (`store`). The flusher writes the changes
//! as one batch, with their position, and makes checkpoints. The log has every entry that is not yet flushed, so
//! flushes need no sync. openraft replays the entries after the last one.
//!
//! Readers are not isolated from apply. A reader holds a read lock for one page, and apply takes the write lock for one
//! entry. Replication's own tasks hand their thread's other work over before they wait for that lock. Apply also does so
//! for a long entry, and before it reads the disk (`effort`). So none of these delays a heartbeat.

use std::io;
use std::sync::atomic::{AtomicU8, AtomicU64, Ordering};
use std::sync::{Arc, RwLock};
use std::time::Duration;

use holdfast_ledger::State;
use holdfast_ledger::command::Batch;
use holdfast_ledger::event::Event;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
#[cfg(doc)]
use holdfast_ledger::planted::Bug;
use holdfast_ledger::query;
use holdfast_ledger::version::{Version, Versions};
use openraft_rt::{WatchReceiver as _, WatchSender as _};
use tokio::sync::{mpsc, oneshot};

use self::database::Mark;
use self::flush::{Flusher, FlusherOp, QUEUE_OPS_MAX};
use crate::disk::{SharedDisk, Watchdog};
use crate::fault::{Fatal, StorageFault};
use crate::log_store::DurableEnd;
use crate::runtime::{self, WatchReceiver, WatchSender, watch_channel};
use crate::snapshot::{Manifest, SnapshotReceiver, SnapshotStore};
use crate::types::{LogId, StoredMembership, TypeConfig};
use crate::version;

mod cache;
pub(crate) mod database;
#[cfg(test)]
mod deleted_rows;
mod effort;
mod ends;
mod flush;
#[cfg(all(test, not(madsim)))]
mod heartbeats;
mod key;
mod machine;
mod offline;
mod overlay;
mod page_cache;
mod rebuild;
mod starts;
pub(crate) mod store;
mod watches;

pub(crate) use machine::panic_message;
pub use machine::{SnapshotBuilder, StateMachine};
pub(crate) use offline::OfflineState;
pub use rebuild::LogSpan;
pub use store::StateStore;
pub use watches::RowWatch;

/// openraft's handle to a running node, over this state.
pub type Raft = openraft::Raft<TypeConfig, StateMachine>;

/// Memory limits of the state, and how often it is flushed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StateSettings {
    /// Size of the rows changed since the last flush, in bytes. Apply waits when they are more. The same amount again
    /// may be in the flush in progress.
    pub overlay_bytes_max: usize,
    /// Size of the changed rows at which a flush begins early, in bytes. Small flushes take the CPU for a short
    /// time only, and rows are found sooner among few changes.
    pub flush_bytes: usize,
    /// Size of the unchanged rows in memory, in bytes.
    pub cache_bytes_max: usize,
    /// Maximum interval between flushes, in milliseconds.
    pub flush_interval_ms: u64,
    /// The versions that this node knows. It neither opens a state of another version nor raises its own to one.
    pub versions: Versions,
}

impl Default for StateSettings {
    fn default() -> StateSettings {
        StateSettings {
            overlay_bytes_max: 64 << 20,
            flush_bytes: 4 << 20,
            cache_bytes_max: 128 << 20,
            flush_interval_ms: 1_000,
            versions: Versions::SHIPPED,
        }
    }
}

/// The state and its position, behind one lock: they change together.
struct AppliedState {
    state: State<StateStore>,
    last_applied: Option<LogId>,
    membership: StoredMembership,
    /// The position that the engine has.
    flushed: Option<LogId>,
}

impl AppliedState {
    /// Returns the position that is applied here.
    fn mark(&self) -> Mark {
        Mark { last_applied: self.last_applied, membership: self.membership.clone() }
    }
}

struct Shared {
    held: RwLock<AppliedState>,
    settings: StateSettings,
    fatal: Fatal,
    watchdog: Watchdog,
    snapshot_store: Arc<SnapshotStore>,
    durable_end: DurableEnd,
    applied: WatchSender<u64>,
    applied_seen: WatchReceiver<u64>,
    /// Counts flushes. Apply waits for it to change when it needs room.
    flushes: WatchSender<u64>,
    flusher: mpsc::Sender<FlusherOp>,
    disk: SharedDisk,
    version: ClusterVersion,
}

/// The cluster's version, as far as this node has applied, for users without the state.
pub type ClusterVersion = Arc<AtomicU8>;

impl Shared {
    /// Accepts the cluster's `version`, which this node must know. Records it in the directory, before anything of that
    /// version is stored.
    fn accept_version(&self, version: Version) -> Result<(), StorageFault> {
        if version == self.version.load(Ordering::Acquire) {
            return Ok(());
        }
        version::check("the cluster", version, self.settings.versions)?;
        let marked = runtime::in_place(|| version::mark(&*self.disk, version));
        marked.map_err(database::storage("marking the data directory's version"))?;
        self.version.store(version, Ordering::Release);
        tracing::info!(version, "the cluster's version");
        Ok(())
    }

    fn read<T>(&self, query: impl FnOnce(&AppliedState) -> T) -> T {
        match self.held.try_read() {
            Ok(held) => query(&held),
            Err(_) => runtime::in_place(|| self.read_blocking(query)),
        }
    }

    fn read_blocking<T>(&self, query: impl FnOnce(&AppliedState) -> T) -> T {
        query(&self.held.read().expect("a panic of apply is caught before it reaches the lock"))
    }

    fn write<T>(&self, change: impl FnOnce(&mut AppliedState) -> T) -> T {
        runtime::in_place(|| {
            change(&mut self.held.write().expect("a panic of apply is caught before it reaches the lock"))
        })
    }

    /// Records that everything up to `id` is durable, so that the log may be purged up to there.
    fn raise_durable_end(&self, id: Option<LogId>) {
        self.durable_end.fetch_max(id.map_or(0, |id| id.index() + 1), Ordering::AcqRel);
    }

    fn publish_applied(&self, id: Option<LogId>) {
        let index = id.map_or(0, |id| id.index());
        self.applied.send_if_modified(|applied| std::mem::replace(applied, index) != index);
    }
}

/// A node's handle to the state. Clones share the same state.
#[derive(Clone)]
pub struct StateHandle {
    shared: Arc<Shared>,
}

impl StateHandle {
    /// Runs `query` on one consistent state. Apply waits for it, so it must be short: one page. It may read the disk.
    pub fn with_state<T>(&self, query: impl FnOnce(&State<StateStore>) -> T) -> T {
        self.shared.read(|held| query(&held.state))
    }

    /// Runs `query` like [`with_state`](StateHandle::with_state), for a client. Its thread waits for the lock with all
    /// its tasks, because clients are too many to get a thread each.
    pub(crate) fn with_state_for_client<T>(&self, query: impl FnOnce(&State<StateStore>) -> T) -> T {
        self.shared.read_blocking(|held| query(&held.state))
    }

    /// Runs `query` like [`with_state`](StateHandle::with_state), with the last entry that this state has.
    pub(crate) fn with_applied<T>(&self, query: impl FnOnce(&State<StateStore>, Option<LogId>) -> T) -> T {
        self.shared.read(|held| query(&held.state, held.last_applied))
    }

    /// Returns the events that `batch` would make as entry `index`, for [`Bug::PublishBeforeCommit`]. The state does
    /// not change.
    pub(crate) fn foresee(&self, index: u64, batch: &Batch) -> Vec<Event> {
        self.shared.write(|held| {
            let before = held.state.meta().event_seq;
            held.state.store_mut().begin_entry();
            let applied = held.state.apply(index, batch).is_ok();
            let events = query::events(&held.state, before, PAGE_ROWS_MAX).map(|page| page.events);
            held.state.store_mut().roll_back();
            let as_before = held.state.reload().is_ok();
            events.ok().filter(|_| applied && as_before).unwrap_or_default()
        })
    }

    /// Returns the index of the last entry applied; 0 before the first.
    pub fn applied_index(&self) -> u64 {
        *self.shared.applied_seen.borrow_watched()
    }

    /// Returns a handle that follows the cluster's version without the state.
    pub(crate) fn version(&self) -> ClusterVersion {
        self.shared.version.clone()
    }

    /// Returns a channel that follows [`applied_index`](StateHandle::applied_index).
    pub fn applied(&self) -> WatchReceiver<u64> {
        self.shared.applied_seen.clone()
    }

    pub fn applied_log_id(&self) -> Option<LogId> {
        self.shared.read(|held| held.last_applied)
    }

    /// Returns the last membership applied.
    pub fn membership(&self) -> StoredMembership {
        self.shared.read(|held| held.membership.clone())
    }

    /// Begins to receive a snapshot; see [`SnapshotStore::receive`] for what is rejected.
    pub async fn receive_snapshot(&self, manifest: Manifest) -> io::Result<SnapshotReceiver> {
        let snapshot_store = self.shared.snapshot_store.clone();
        runtime::blocking(move || snapshot_store.receive(manifest)).await
    }

    /// Returns a channel that closes when the state's database can be opened again; see
    /// [`Engine::released`](crate::engine::Engine::released).
    pub fn released(&self) -> Option<WatchReceiver<()>> {
        self.shared.read(|held| held.state.store().released())
    }

    /// Flushes the changes, makes them durable, and ends the flusher.
    pub async fn close(&self) -> io::Result<()> {
        let (done, result) = oneshot::channel();
        self.shared.flusher.send(FlusherOp::Close { done }).await.map_err(|_| closed())?;
        result.await.map_err(|_| closed())?
    }
}

fn closed() -> io::Error {
    io::Error::new(io::ErrorKind::BrokenPipe, "the state is closed")
}

/// What the state shares with the log.
pub struct LogLink {
    pub span: LogSpan,
    /// The flusher writes only entries that the log has synced.
    pub synced_end: WatchReceiver<u64>,
    /// Raised to the durable end of the state, now and later.
    pub durable_end: DurableEnd,
    pub watchdog: Watchdog,
}

impl LogLink {
    /// Makes the link to a log that was empty when it was opened.
    pub fn empty(synced_end: WatchReceiver<u64>, durable_end: DurableEnd) -> LogLink {
        LogLink { span: LogSpan::default(), synced_end, durable_end, watchdog: Watchdog::default() }
    }
}

/// Opens the state in `disk` and starts its flusher.
pub async fn open(
    disk: SharedDisk,
    settings: StateSettings,
    fatal: Fatal,
    log: LogLink,
) -> Result<(StateMachine, StateHandle), StorageFault> {
    let LogLink { span, synced_end, durable_end, watchdog } = log;
    let (opened, cache_bytes_max, versions) = (disk.clone(), settings.cache_bytes_max, settings.versions);
    let find = move || database::find(&opened, cache_bytes_max, versions, span);
    let found = runtime::blocking(find).await?;
    let version = found.state.meta().version;
    version::mark(&*disk, version).map_err(database::storage("marking the data directory's version"))?;
    let snapshot_store = found.snapshot_store.clone();
    let (applied, applied_seen) = watch_channel(found.mark.last_applied.map_or(0, |id| id.index()));
    let (flusher, ops) = mpsc::channel(QUEUE_OPS_MAX);
    let interval = Duration::from_millis(settings.flush_interval_ms);
    tokio::spawn(flush::tick(flusher.downgrade(), interval));
    let held = AppliedState {
        state: found.state,
        flushed: found.mark.last_applied,
        last_applied: found.mark.last_applied,
        membership: found.mark.membership,
    };
    let shared = Arc::new(Shared {
        held: RwLock::new(held),
        settings,
        fatal,
        watchdog,
        snapshot_store,
        durable_end,
        applied,
        applied_seen,
        flushes: watch_channel(0).0,
        flusher,
        disk: disk.clone(),
        version: Arc::new(AtomicU8::new(version)),
    });
    shared.raise_durable_end(found.mark.last_applied);
    let blocks = found.engine.blocks();
    let work = Flusher::new(Arc::downgrade(&shared), disk, found.engine, found.directory, synced_end);
    runtime::dedicated(blocks, work.run(ops));
    Ok((StateMachine::new(shared.clone()), StateHandle { shared }))
}

/// Returns a durable end without a limit, for a log without a state.
pub fn unbounded_durable_end() -> DurableEnd {
    Arc::new(AtomicU64::new(u64::MAX))
}

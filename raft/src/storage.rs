//! Everything that a node stores, opened from its data directory: the log, the state, and the latch for their faults.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use openraft::type_config::TypeConfigExt as _;
use openraft_rt::WatchReceiver as _;

use crate::caches::CacheBudget;
use crate::disk::{Disk, STALL_MS, SharedDisk, Watchdog};
use crate::entry_timing::Stages;
use crate::fault::{Fatal, StorageFault};
use crate::log_store::LogStore;
use crate::runtime::WatchReceiver;
use crate::state::{self, LogLink, LogSpan, StateHandle, StateMachine, StateSettings};
use crate::types::TypeConfig;

/// Time that closing waits for other holders of the storage.
const RELEASE_WAIT: Duration = Duration::from_secs(1);

/// Limits of the storage.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StorageSettings {
    /// Size of the log entries in memory, in bytes.
    pub recent_bytes_max: usize,
    /// Time after which the [`Watchdog`] reports a write or sync of the log, in milliseconds.
    pub stall_ms: u64,
    pub state: StateSettings,
}

impl Default for StorageSettings {
    fn default() -> StorageSettings {
        StorageSettings { recent_bytes_max: 64 << 20, stall_ms: STALL_MS, state: StateSettings::default() }
    }
}

impl StorageSettings {
    /// Returns these settings with the caches' shares of `budget`.
    pub fn with_caches(mut self, budget: CacheBudget) -> StorageSettings {
        self.recent_bytes_max = budget.scale(self.recent_bytes_max);
        self.state.cache_bytes_max = budget.scale(self.state.cache_bytes_max);
        self
    }
}

/// A node's open log and state. `log` and `machine` are for openraft, `state` is for readers.
pub struct Storage {
    pub log: LogStore,
    pub machine: StateMachine,
    pub state: StateHandle,
    pub fatal: Fatal,
    pub(crate) stages: Arc<Stages>,
}

impl Storage {
    /// Opens the storage in `disk`, or makes a new one in an empty directory. Must be called inside the runtime.
    ///
    /// An error is a fault of the disk, or [`Corruption`](crate::fault::Corruption): then this node must not vote.
    pub async fn open(disk: SharedDisk, settings: StorageSettings) -> Result<Storage, StorageFault> {
        let fatal = Fatal::default();
        let durable_end = Arc::new(AtomicU64::new(0));
        let (recent_bytes_max, known) = (settings.recent_bytes_max, settings.state.versions);
        let watchdog = Watchdog::new(Duration::from_millis(settings.stall_ms));
        let log =
            LogStore::open(disk.clone(), fatal.clone(), watchdog.clone(), durable_end.clone(), recent_bytes_max, known);
        let log = log.await?;
        let span = LogSpan { purged: log.purged_log_id(), last: log.last_log_id() };
        let link = LogLink { span, synced_end: log.synced_end(), durable_end, watchdog: watchdog.clone() };
        let (machine, state) = state::open(disk, settings.state, fatal.clone(), link).await?;
        tokio::spawn(watchdog.report());
        let stages = log.stages();
        Ok(Storage { machine: machine.noting(stages.clone()), log, state, fatal, stages })
    }

    /// Returns the handle that tells whether the disk hangs.
    pub fn watchdog(&self) -> Watchdog {
        self.log.watchdog()
    }

    /// Returns a handle that closes the storage after openraft has stopped. Take it before `log` and `machine` are
    /// moved.
    pub fn closing(&self) -> Closing {
        Closing { log: self.log.clone(), state: self.state.clone() }
    }
}

/// Closes a storage in the right order.
pub struct Closing {
    log: LogStore,
    state: StateHandle,
}

impl Closing {
    /// Returns the channels that close when the databases can be opened again.
    pub(crate) fn released(&self) -> [Option<WatchReceiver<()>>; 2] {
        [self.log.released(), self.state.released()]
    }

    /// Returns a handle to the log, for reading.
    pub(crate) fn log(&self) -> LogStore {
        self.log.clone()
    }

    /// Flushes the state and ends both writers: nothing is lost from then on. Then waits until the databases can be
    /// opened again, which is when the last handle to this storage is dropped. Waits no longer than `RELEASE_WAIT`,
    /// because the caller may hold a handle.
    pub async fn close(self) -> std::io::Result<()> {
        let flushed = self.state.close().await;
        let written = self.log.close().await;
        let released = self.released();
        drop(self);
        if !all_released(released, RELEASE_WAIT).await {
            tracing::debug!("the databases stay open while this node is in use");
        }
        flushed.and(written)
    }
}

fn is_own_directory(name: &str) -> bool {
    let is_state = name.strip_prefix("state-").is_some_and(|number| number.parse::<u64>().is_ok());
    is_state || ["log", "snapshots", "tmp"].contains(&name)
}

/// Returns whether a name in a data directory belongs to the log, the state or the snapshots.
pub fn owns(name: &str) -> bool {
    let files = ["cluster-version", "state-directory", "watermark", "watermark-copy"];
    is_own_directory(name) || files.contains(&name.trim_end_matches(".new"))
}

/// Removes the log, the state and the snapshots of a stopped node. Blocks.
pub(crate) fn remove_all(disk: &dyn Disk) -> std::io::Result<()> {
    for name in disk.list("")?.iter().filter(|name| owns(name)) {
        if is_own_directory(name) { disk.remove_dir(name)? } else { disk.remove_file(name)? }
    }
    // Removing a file syncs the data directory, and so makes the removal of the directories durable too.
    disk.remove_file("watermark")
}

/// Waits until released databases can be opened again, but no longer than `wait`. Returns whether they can.
pub(crate) async fn all_released<const N: usize>(databases: [Option<WatchReceiver<()>>; N], wait: Duration) -> bool {
    let released = async {
        for mut database in databases.into_iter().flatten() {
            // This ends with an error when the sender is dropped, which is the signal.
            while database.changed().await.is_ok() {}
        }
    };
    TypeConfig::timeout(wait, released).await.is_ok()
}

//! A backup of a running node: a snapshot, and a summary of its content. The snapshot is kept while its files are
//! copied.
//!
//! Any member can give one, even a learner. On request it makes a snapshot of its applied state, as a checkpoint that
//! shares its files with the state. It reads the state's hash from the snapshot. The receiver of the files can compare that
//! hash with their content.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use holdfast_ledger::State;
use holdfast_ledger::version::Version;
use openraft::type_config::TypeConfigExt;
use openraft_rt::WatchReceiver as _;

use crate::fault::StorageFault;
use crate::node::{Core, Node, Unavailable};
use crate::runtime;
use crate::snapshot::{FileRecord, SnapshotFiles};
use crate::state::StateStore;
use crate::state::database;
use crate::types::{LogId, TypeConfig};
use crate::version::readable;

/// Memory for rows while a snapshot is read, in bytes.
const CACHE_BYTES_MAX: usize = 1 << 20;
/// The time after which a snapshot is asked for again. openraft ignores the request while it makes an earlier one.
const TRIGGER_INTERVAL: Duration = Duration::from_secs(1);

/// Why there is no backup.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BackupError {
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    #[error("nothing is applied here yet: there is nothing to back up")]
    Nothing,
    #[error("this node's data directory is older than its backups: see `holdfast cluster status`")]
    RolledBack,
    #[error("no snapshot was made in time")]
    TimedOut,
    #[error(transparent)]
    Fault(#[from] StorageFault),
}

/// A summary of a state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StateSummary {
    /// The last entry that it has.
    pub index: u64,
    pub term: u64,
    pub lineage: u16,
    /// The cluster's version. No row has a newer form.
    pub version: Version,
    pub state_hash: u128,
    /// The last event.
    pub event_seq: u64,
    /// Ledger time, in milliseconds since the Unix epoch.
    pub now_ms: u64,
}

impl StateSummary {
    pub(crate) fn of(state: &State<StateStore>, last: LogId) -> StateSummary {
        let meta = state.meta();
        StateSummary {
            index: last.index(),
            term: **last.committed_leader_id(),
            lineage: meta.lineage,
            version: meta.version,
            state_hash: state.state_hash(),
            event_seq: meta.event_seq,
            now_ms: meta.now_ms,
        }
    }
}

/// A snapshot that stays as long as this is held.
#[derive(Debug, Clone)]
pub struct Backup {
    pub cluster_id: u128,
    pub holding: StateSummary,
    files: SnapshotFiles,
}

impl Backup {
    /// Returns the directory of its files, relative to the data directory.
    pub fn directory(&self) -> &str {
        self.files.path()
    }

    /// Returns its files, in the order of their names.
    pub fn files(&self) -> &[FileRecord] {
        &self.files.manifest().files
    }

    /// Reads at most `bytes` bytes of the file number `file` from `offset`, and never more than
    /// [`CHUNK_BYTES_MAX`](crate::snapshot::CHUNK_BYTES_MAX). The result is empty at the file's end.
    pub async fn read(&self, file: usize, offset: u64, bytes: usize) -> io::Result<Bytes> {
        self.files.read(file, offset, bytes).await
    }
}

impl Node {
    /// Makes a snapshot of the applied state, which can be copied while the node continues.
    pub async fn backup(&self) -> Result<Backup, BackupError> {
        take(self.core()).await
    }
}

async fn take(core: &Core) -> Result<Backup, BackupError> {
    core.check_running()?;
    // The store would prefer this backup to the history that the node has lost.
    if core.is_rolled_back() {
        return Err(BackupError::RolledBack);
    }
    let applied = core.state()?.applied_log_id().ok_or(BackupError::Nothing)?;
    let mut metrics = core.raft.metrics();
    let made = async {
        loop {
            core.raft.trigger().snapshot().await.map_err(|_| Unavailable::Stopping)?;
            let made = metrics.wait_until(|metrics| metrics.snapshot >= Some(applied));
            if let Ok(made) = TypeConfig::timeout(TRIGGER_INTERVAL, made).await {
                return made.map(drop).map_err(|_| Unavailable::Stopping);
            }
        }
    };
    let made = TypeConfig::timeout(Duration::from_millis(core.settings.snapshot_timeout_ms), made).await;
    made.map_err(|_| BackupError::TimedOut)??;
    let snapshot = core.raft.get_snapshot().await.map_err(|_| Unavailable::Stopping)?;
    let files = snapshot.ok_or(BackupError::Nothing)?.snapshot;
    let read = files.clone();
    let holding = runtime::blocking(move || summarise(&read)).await?;
    Ok(Backup { cluster_id: core.links.member_id.cluster_id, holding, files })
}

/// Opens a snapshot read-only and summarises its content. Blocks.
fn summarise(files: &SnapshotFiles) -> Result<StateSummary, BackupError> {
    let (state, mark) = database::read_database(files.disk(), files.path(), CACHE_BYTES_MAX, readable())?;
    Ok(StateSummary::of(&state, mark.last_applied.ok_or(BackupError::Nothing)?))
}

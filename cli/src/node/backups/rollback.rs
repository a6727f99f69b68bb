//! Stops a node whose data directory is older than its own backups, as after a return to a snapshot of the server.
//!
//! Such a node would sell the later tickets again, and mix a second history into the archive. So nothing is written to
//! the store before the two were compared. A store that does not respond stops no sale.

use std::path::PathBuf;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_raft::archive::{ArchiveStatus, ArchiveStore, Archiver, Position, SegmentName};
use holdfast_raft::node::{Node, ProblemKind};
use tokio::sync::OnceCell;

use super::client::StoreClient;
use super::steps::Target;
use crate::backup::catalog::time;
use crate::failure::Failure;

/// The comparison of a node with its store. It is made once in the life of the process.
pub struct RollbackGuard {
    node: Node,
    target: Target,
    data: PathBuf,
    is_rolled_back: OnceCell<bool>,
}

impl RollbackGuard {
    pub fn new(node: Node, target: Target, data: PathBuf) -> RollbackGuard {
        RollbackGuard { node, target, data, is_rolled_back: OnceCell::new() }
    }

    /// Fails unless the node is known to have all that the store has.
    pub async fn check(&self) -> Result<(), Failure> {
        match self.is_rolled_back.get_or_try_init(|| self.compare()).await? {
            true => Err(Failure::failed("the data directory is older than the backups")),
            false => Ok(()),
        }
    }

    /// Returns whether the comparison has stopped the node.
    pub fn has_stopped(&self) -> bool {
        self.is_rolled_back.get() == Some(&true)
    }

    async fn compare(&self) -> Result<bool, Failure> {
        let archiver = Archiver::new(ArchiveStatus::new(self.node.clone()), StoreClient::new(self.target.clone()));
        let Some(end) = archiver.lost_history().await.map_err(Failure::failed)? else { return Ok(false) };
        let (place, data, end) = (&self.target.place, self.data.display(), time(end.time_ms));
        let message = format!(
            "Nobody can buy, because {place} has sales up to {end} that this node lacks, as after a return to a \
             snapshot. Stop the node. To get those sales back, move {data} aside and run `holdfast backup restore \
             --from {place} --data {data}`. To give them up, run `holdfast cluster recover --data {data} --backup-to \
             {place} --yes-lose-what-is-missing`."
        );
        tracing::error!("{message}");
        self.node.report_problem(ProblemKind::RolledBack, Some(message));
        Ok(true)
    }
}

/// The store as the archiver gets it: it takes no segment before the comparison.
pub struct GuardedStore {
    pub store: StoreClient,
    pub guard: Arc<RollbackGuard>,
}

impl ArchiveStore for GuardedStore {
    type Error = Failure;

    async fn newest_backup(&self) -> Result<Option<Position>, Failure> {
        self.guard.check().await?;
        self.store.newest_backup().await
    }

    async fn list(&self, from: u64) -> Result<Vec<SegmentName>, Failure> {
        self.store.list(from).await
    }

    async fn get(&self, name: SegmentName) -> Result<Option<Bytes>, Failure> {
        self.store.get(name).await
    }

    async fn put(&self, name: SegmentName, content: Bytes) -> Result<(), Failure> {
        self.guard.check().await?;
        self.store.put(name, content).await
    }
}

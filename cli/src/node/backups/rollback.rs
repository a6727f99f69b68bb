//! Stops a node whose data directory is older than its own backups, as after a return to a snapshot of the server.
//!
//! Such a node would sell the later tickets again, and mix a second history into the archive. So nothing is written to
//! the store before the two were compared. A store that does not respond stops no sale.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_raft::archive::{ArchiveStatus, ArchiveStore, Archiver, Position, SegmentName};
use holdfast_raft::node::{Node, ProblemKind};
use tokio::sync::OnceCell;

use super::client::StoreClient;
use super::steps::Target;
use crate::backup::catalog::time;
use crate::failure::Failure;

/// Interval at which a starting node looks for a quorum, which the comparison needs.
const QUORUM_POLL_INTERVAL: Duration = Duration::from_millis(100);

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

    /// Compares as soon as there is a quorum, which may be long after the start if this node is the first to boot.
    pub async fn check_with_first_quorum(self: Arc<Self>) {
        while !self.node.readiness().commits {
            tokio::time::sleep(QUORUM_POLL_INTERVAL).await;
        }
        // The backups report a store that fails, and repeat the comparison.
        let _ = self.check().await;
    }

    /// Returns whether the comparison has stopped the node.
    pub fn has_stopped(&self) -> bool {
        self.is_rolled_back.get() == Some(&true)
    }

    async fn compare(&self) -> Result<bool, Failure> {
        let archiver = Archiver::new(ArchiveStatus::new(self.node.clone()), StoreClient::new(self.target.clone()));
        let Some(end) = archiver.lost_history().await.map_err(Failure::failed)? else { return Ok(false) };
        let place = self.target.place.to_string();
        let lone_data = (self.node.status().members.len() == 1).then_some(self.data.as_path());
        let message = format!(
            "Nobody can buy, because {place} has sales up to {} that this node lacks, as after a return to a snapshot. {}",
            time(end.time_ms),
            advice(&place, lone_data)
        );
        tracing::error!("{message}");
        self.node.report_problem(ProblemKind::RolledBack, Some(message));
        Ok(true)
    }
}

/// Returns what to do about a rollback. It names the data directory only for a lone node, because each node that is
/// restored begins a separate cluster.
fn advice(place: &str, lone_data: Option<&Path>) -> String {
    let data = lone_data.unwrap_or(Path::new("DIR")).display();
    let choices = format!(
        "To get those sales back, move {data} aside and run `holdfast backup restore --from {place} --data {data}`. To \
         give them up, run `holdfast cluster recover --data {data} --backup-to {place} --yes-lose-what-is-missing`."
    );
    match lone_data {
        Some(_) => format!("Stop the node. {choices}"),
        None => format!(
            "Stop all nodes, and choose only one of them, whose data directory is DIR. {choices} Then start that node, \
             and add the others with empty data directories."
        ),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_is_told_to_restore_only_one_node() {
        let advice = advice("/store", None);
        for step in ["Stop all nodes", "only one", "restore --from /store --data DIR`", "add the others with empty"] {
            assert!(advice.contains(step), "{advice}");
        }
    }
}

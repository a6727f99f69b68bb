//! Stops a node that lacks sales which its store has: its data directory is older than its own backups, as after a
//! return to a snapshot of the server, or the shop was restored elsewhere while the node was down.
//!
//! Such a node would sell the later tickets again, and mix a second history into the archive. So nothing is written to
//! the store before the two were compared. A store that does not respond stops no sale.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use holdfast_raft::archive::{ArchiveStatus, ArchiveStore, Archiver, Position, SegmentName};
use holdfast_raft::node::{Node, ProblemKind};

use super::client::StoreClient;
use super::steps::{Step, Target};
use crate::backup::catalog::time;
use crate::failure::Failure;

/// Interval at which a starting node looks for a quorum, which the comparison needs.
const QUORUM_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The result of the comparison.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Current,
    RolledBack,
    /// Another cluster has replaced this one, whose newest backup was this.
    Replaced(Option<Position>),
}

/// The comparison of a node with its store. It is made once after the start.
pub struct RollbackGuard {
    node: Node,
    target: Target,
    /// The data directory that the advice names. `None`: `holdfast setup` has made the node, and has its own commands.
    data: Option<PathBuf>,
    verdict: Mutex<Option<Verdict>>,
    /// Held during a comparison, which hangs if the store does.
    comparing: tokio::sync::Mutex<()>,
}

impl RollbackGuard {
    pub fn new(node: Node, target: Target, data: Option<PathBuf>) -> RollbackGuard {
        RollbackGuard { node, target, data, verdict: Mutex::default(), comparing: Default::default() }
    }

    fn verdict(&self) -> MutexGuard<'_, Option<Verdict>> {
        self.verdict.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Fails unless the node is known to have all that the store has.
    pub async fn check(&self) -> Result<(), Failure> {
        let _comparing = self.comparing.lock().await;
        if self.verdict().is_none() {
            let verdict = self.compare().await?;
            *self.verdict() = Some(verdict);
        }
        if self.has_stopped() { Err(Failure::failed("the store has sales that this node lacks")) } else { Ok(()) }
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
        self.verdict().is_some_and(|verdict| verdict != Verdict::Current)
    }

    /// Repeats the comparison of a node that seemed replaced, if another member has made a backup since. The node was
    /// then restarted just after a rehearsal, before its leader had noticed that.
    pub async fn reconsider(&self, store: &StoreClient) {
        let Some(Verdict::Replaced(backup)) = *self.verdict() else { return };
        if store.newest_backup().await.is_ok_and(|newest| newest.map(|it| it.index) > backup.map(|it| it.index)) {
            tracing::info!("this cluster has made a backup, so it was not replaced");
            *self.verdict() = None;
            self.node.report_problem(ProblemKind::RolledBack, None);
            // The backups repeat a comparison that fails.
            let _ = self.check().await;
        }
    }

    async fn compare(&self) -> Result<Verdict, Failure> {
        let (place, store) = (&self.target.place, StoreClient::new(self.target.clone()));
        let backup = store.newest_backup().await?;
        if let Some(successor) = store.call::<Option<String>>(Step::Successor).await? {
            self.stop(replaced(place, &successor, self.data.is_none()));
            return Ok(Verdict::Replaced(backup));
        }
        let archiver = Archiver::new(ArchiveStatus::new(self.node.clone()), store);
        let Some(end) = archiver.lost_history().await.map_err(Failure::failed)? else { return Ok(Verdict::Current) };
        self.stop(format!(
            "Nobody can buy, because {place} has sales up to {} that this node lacks, as after a return to a snapshot. {}",
            time(end.time_ms),
            advice(place, self.data.as_deref(), self.node.status().members.len() == 1)
        ));
        Ok(Verdict::RolledBack)
    }

    fn stop(&self, message: String) {
        tracing::error!("{message}");
        self.node.report_problem(ProblemKind::RolledBack, Some(message));
    }
}

/// Describes a cluster that was replaced. A restore would only make a third one.
fn replaced(place: &str, successor: &str, is_of_setup: bool) -> String {
    let undo = if is_of_setup { "`holdfast setup undo` on its machine, or else " } else { "" };
    format!(
        "Nobody can buy here, because cluster {successor} has replaced this one, and has backups in {place}. If the shop \
         has moved, stop this server for good. If that cluster was a rehearsal and has ended, run {undo}`holdfast backup \
         prune --from {place} --cluster {successor} --keep 0`. Then restart this node."
    )
}

/// Returns what to do about a rollback. It names the data directory only for a lone node, because each node that is
/// restored begins a separate cluster.
fn advice(place: &str, data: Option<&Path>, is_lone: bool) -> String {
    let Some(data) = data else {
        return "Run `systemctl stop holdfast` on all machines of the shop, and `holdfast setup --restore` on one."
            .into();
    };
    let data = if is_lone { data } else { Path::new("DIR") }.display();
    let choices = format!(
        "To get those sales back, move {data} aside and run `holdfast backup restore --from {place} --data {data}`. To \
         give them up, run `holdfast cluster recover --data {data} --backup-to {place} --yes-lose-what-is-missing`."
    );
    match is_lone {
        true => format!("Stop the node. {choices}"),
        false => format!(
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
        let advice = advice("/store", Some(Path::new("/data")), false);
        for step in ["Stop all nodes", "only one", "restore --from /store --data DIR`", "add the others with empty"] {
            assert!(advice.contains(step), "{advice}");
        }
    }

    #[test]
    fn a_machine_of_setup_is_told_to_restore_with_setup() {
        let advice = advice("/store", None, true);
        assert!(advice.contains("`holdfast setup --restore`") && !advice.contains("backup restore"), "{advice}");
    }
}

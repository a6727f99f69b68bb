//! Stops a node that lacks sales which its store has: its data directory is older than its own backups, as after a
//! return to a snapshot of the server, or the shop was restored elsewhere.
//!
//! Such a node would sell the later tickets again, and mix a second history into the archive. So nothing is written to
//! the store before the two were compared. A store that does not respond stops no sale.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use holdfast_api::app::backup_status::BackupStatus;
use holdfast_raft::archive::{ArchiveStatus, ArchiveStore, Archiver, Position, SegmentName};
use holdfast_raft::node::{Node, ProblemKind};
use tokio::sync::SetOnce;

use super::client::StoreClient;
use super::steps::{Step, Target};
use crate::backup::catalog::time;
use crate::backup::takeover::{self, Notice};
use crate::data_dir::write_once;
use crate::failure::Failure;

/// Interval at which a starting node looks for a quorum, which the comparison needs.
const QUORUM_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The file in the data directory that names the node's cluster and its successor, once it was replaced.
const REPLACED: &str = "replaced";

#[derive(Debug, PartialEq, Eq)]
enum Standing {
    Sells,
    /// This cluster had replaced the node before its start, and the store has not revoked that yet.
    WasReplacedBy(String),
    /// The node takes no writes until its next start.
    Stopped,
}

/// The comparison of a node with its store. Its log is compared once after the start, and its notice is read regularly.
pub struct RollbackGuard {
    node: Node,
    target: Target,
    data: PathBuf,
    /// Whether `holdfast setup` has made the node, which then has its own commands.
    is_of_setup: bool,
    status: Arc<BackupStatus>,
    standing: Mutex<Standing>,
    has_responded: SetOnce<()>,
    /// Held during a comparison, which hangs if the store does.
    is_compared: tokio::sync::Mutex<bool>,
}

impl RollbackGuard {
    pub fn new(
        node: Node,
        target: Target,
        data: PathBuf,
        is_of_setup: bool,
        status: Arc<BackupStatus>,
    ) -> RollbackGuard {
        let remembered = std::fs::read_to_string(data.join(REPLACED)).unwrap_or_default();
        let successor = remembered.split_once(' ').filter(|(own, _)| *own == target.cluster_id).map(|(_, it)| it);
        let standing = Mutex::new(successor.map_or(Standing::Sells, |it| Standing::WasReplacedBy(it.into())));
        let (has_responded, is_compared) = Default::default();
        RollbackGuard { node, target, data, is_of_setup, status, standing, has_responded, is_compared }
    }

    fn standing(&self) -> MutexGuard<'_, Standing> {
        self.standing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Fails unless the node is known to have all that the store has.
    pub async fn check(&self) -> Result<(), Failure> {
        let mut is_compared = self.is_compared.lock().await;
        if !*is_compared && !self.has_stopped() {
            self.compare().await?;
            *is_compared = true;
        }
        if self.has_stopped() { Err(Failure::failed("the store has sales that this node lacks")) } else { Ok(()) }
    }

    /// Stops a node that was replaced before its start, for as long as the store does not respond.
    pub fn stop_if_it_was_replaced(&self) {
        if let Standing::WasReplacedBy(successor) = &*self.standing() {
            self.report(replaced(&self.target.place, successor, self.is_of_setup));
        }
    }

    /// Resolves once the store has responded.
    pub async fn store_responds(&self) {
        self.has_responded.wait().await;
    }

    /// Compares as soon as there is a quorum, which may be long after the start if this node is the first to boot.
    pub async fn check_with_first_quorum(self: Arc<Self>) {
        while !self.node.readiness().commits {
            tokio::time::sleep(QUORUM_POLL_INTERVAL).await;
        }
        // The backups report a store that fails, and repeat the comparison.
        let _ = self.check().await;
    }

    /// Returns whether the store has stopped the node.
    pub fn has_stopped(&self) -> bool {
        *self.standing() == Standing::Stopped
    }

    /// Responds to the questions of restores, until the node is stopped. The backups report a store that fails.
    pub async fn follow_notices(self: Arc<Self>, store: StoreClient) {
        let mut responded_to = None;
        loop {
            let notice = self.read_notice(&store).await;
            if self.has_stopped() {
                return;
            }
            if let Ok(notice) = notice
                && responded_to.as_ref() != Some(&notice)
                && store.call::<()>(Step::Respond).await.is_ok()
            {
                responded_to = Some(notice);
            }
            tokio::time::sleep(takeover::POLL_INTERVAL).await;
        }
    }

    /// Reads the notice whenever a sale waits for that. `store` has a worker of its own, because other requests may hang.
    pub async fn read_for_sales(self: Arc<Self>, store: StoreClient) {
        loop {
            self.status.contact.serve(self.read_notice(&store)).await;
        }
    }

    /// Reads the cluster's notice, and stops the node if it names a successor.
    async fn read_notice(&self, store: &StoreClient) -> Result<Option<Notice>, Failure> {
        let begun_ms = self.node.agreed_time_ms();
        let (notice, path) = (store.call(Step::Notice).await?, self.data.join(REPLACED));
        let _ = self.has_responded.set(());
        let remembered = if let Some(Notice::ReplacedBy(successor)) = &notice {
            self.stop(replaced(&self.target.place, successor, self.is_of_setup));
            let content = format!("{} {successor}", self.target.cluster_id);
            tokio::task::spawn_blocking(move || write_once(&path, content.as_bytes())).await
        } else if self.resume() {
            tokio::task::spawn_blocking(move || std::fs::remove_file(path)).await
        } else {
            self.status.contact.observe(begun_ms);
            return Ok(notice);
        };
        if let Ok(Err(error)) = remembered {
            tracing::warn!(%error, "after a restart, only the store knows whether this cluster is replaced");
        }
        Ok(notice)
    }

    async fn compare(&self) -> Result<(), Failure> {
        let (place, store) = (&self.target.place, StoreClient::new(self.target.clone()));
        self.read_notice(&store).await?;
        if self.has_stopped() {
            return Ok(());
        }
        if let Some(successor) = store.call::<Option<String>>(Step::Successor).await? {
            self.stop(replaced(place, &successor, self.is_of_setup));
            return Ok(());
        }
        let archiver = Archiver::new(ArchiveStatus::new(self.node.clone()), store);
        if let Some(end) = archiver.lost_history().await.map_err(Failure::failed)? {
            let data = (!self.is_of_setup).then_some(self.data.as_path());
            self.stop(format!(
                "Nobody can buy, because {place} has sales up to {} that this node lacks, as after a return to a \
                 snapshot. {}",
                time(end.time_ms),
                advice(place, data, self.node.status().members.len() == 1)
            ));
        }
        Ok(())
    }

    fn stop(&self, message: String) {
        let mut standing = self.standing();
        if std::mem::replace(&mut *standing, Standing::Stopped) != Standing::Stopped {
            self.report(message);
        }
    }

    fn report(&self, message: String) {
        tracing::error!("{message}");
        self.node.report_problem(ProblemKind::RolledBack, Some(message));
    }

    /// Lets a node that was replaced before its start take writes. Returns whether it was one.
    fn resume(&self) -> bool {
        let mut standing = self.standing();
        let was_replaced = matches!(*standing, Standing::WasReplacedBy(_));
        if was_replaced {
            *standing = Standing::Sells;
            self.node.report_problem(ProblemKind::RolledBack, None);
        }
        was_replaced
    }
}

/// Describes a cluster that was replaced. A restore would only make a third one.
fn replaced(place: &str, successor: &str, is_of_setup: bool) -> String {
    let undo = if is_of_setup { "`holdfast setup undo` on its machine, or else " } else { "" };
    format!(
        "Nobody can buy here, because cluster {successor} has replaced this one in {place}. If the shop has moved, stop \
         this server for good. To give up that cluster and its sales instead, stop it, and run {undo}`holdfast backup \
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

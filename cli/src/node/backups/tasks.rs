//! The tasks of a node that has a backup store: the schedule of backups, the log archive, and the watches over its lag.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use holdfast_api::app::store_contact;
use holdfast_raft::archive::{ArchiveStatus, Archiver};
use holdfast_raft::node::Node;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;

use super::client::StoreClient;
use super::health::Health;
use super::job::{self, Schedule};
use super::rollback::{GuardedStore, RollbackGuard};
use super::steps::Target;
use crate::failure::Failure;

/// The timeout of the archiver's requests. A request that hangs delays all later segments.
const ARCHIVE_TIMEOUT: Duration = Duration::from_secs(20);
/// The interval at which a backup outside the schedule checks whether the log archive has begun.
const ARCHIVE_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The timeout of a request for the cluster's notice. A request that hangs delays the stop of a replaced node.
const NOTICE_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a starting node waits for the first response of its store before it serves.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a stopping node waits for its last upload.
const LAST_UPLOAD_TIMEOUT: Duration = Duration::from_secs(3);

/// The running tasks. Dropping this ends them.
pub struct Backups {
    others: JoinSet<()>,
    /// Empty if the archive is turned off.
    archiver: JoinSet<()>,
    stop: oneshot::Sender<()>,
    guard: Arc<RollbackGuard>,
    archive: ArchiveStatus,
    requests: mpsc::Sender<job::Request>,
}

impl Backups {
    /// Starts the tasks. Drills restore into a directory below `data`. `is_of_setup`: `holdfast setup` has made the node.
    pub fn start(
        node: Node,
        schedule: Schedule,
        data: PathBuf,
        is_of_setup: bool,
        status: Arc<holdfast_api::app::backup_status::BackupStatus>,
    ) -> Backups {
        let (health, archive) = (Health::new(node.clone()), ArchiveStatus::new(node.clone()));
        let target = job::target(&node, &schedule, &data);
        let compared = Target { timeout: ARCHIVE_TIMEOUT.min(target.timeout), ..target.clone() };
        let guard = Arc::new(RollbackGuard::new(node.clone(), compared, data.clone(), is_of_setup, status.clone()));
        let store = StoreClient::new(target);
        let (mut others, mut archiver, (stop, stopped)) = (JoinSet::new(), JoinSet::new(), oneshot::channel());
        if let Some(interval) = schedule.archive_interval {
            let uploads = Archiver::new(
                archive.clone(),
                GuardedStore { store: store.another(ARCHIVE_TIMEOUT), guard: guard.clone() },
            );
            archiver.spawn(uploads.run(interval, async move { _ = stopped.await }));
            others.spawn(health.clone().watch_archive(archive.clone(), interval));
        }
        others.spawn(health.clone().watch_as_follower(store.another(ARCHIVE_TIMEOUT), schedule.clone()));
        others.spawn(guard.clone().follow_notices(store.another(NOTICE_TIMEOUT)));
        others.spawn(guard.clone().read_for_sales(store.another(store_contact::ATTEMPT_TIMEOUT)));
        others.spawn(guard.clone().check_with_first_quorum());
        let (requests, requested) = mpsc::channel(1);
        others.spawn(job::run(
            node,
            (schedule, requested),
            data,
            GuardedStore { store, guard: guard.clone() },
            health,
            archive.clone(),
            status,
        ));
        Backups { others, archiver, stop, guard, archive, requests }
    }

    /// Makes a backup outside the schedule. Fails unless the store has shown that the node was neither put back nor
    /// replaced.
    pub async fn back_up_now(&self) -> Result<(), Failure> {
        self.await_comparison().await;
        self.guard.check().await?;
        // An archive that began after this backup would not continue it.
        let begun = async {
            while !self.archiver.is_empty() && !self.archive.has_begun() {
                tokio::time::sleep(ARCHIVE_POLL_INTERVAL).await;
            }
        };
        if tokio::time::timeout(ARCHIVE_TIMEOUT, begun).await.is_err() {
            return Err(Failure::failed(self.archive.failure().unwrap_or("the log archive has not begun".into())));
        }
        let (request, result) = oneshot::channel();
        // A schedule that has ended drops the request.
        let _ = self.requests.send(request).await;
        result.await.unwrap_or_else(|_| Err(Failure::failed("this node makes no more backups")))
    }

    /// Waits for the comparison with the store, unless that does not respond. If the comparison fails, it is repeated
    /// before anything is uploaded.
    pub async fn await_comparison(&self) {
        let is_silent = async { tokio::time::timeout(RESPONSE_TIMEOUT, self.guard.store_responds()).await.is_err() };
        tokio::select! {
            biased;
            _ = self.guard.check() => {}
            true = is_silent => {}
        }
        self.guard.stop_if_it_was_replaced();
    }

    /// Uploads the last entries, so that a restore after a clean stop loses nothing.
    pub async fn stop(self) {
        let Backups { others, mut archiver, stop, archive, .. } = self;
        drop((others, stop));
        if tokio::time::timeout(LAST_UPLOAD_TIMEOUT, archiver.join_next()).await.is_err() {
            tracing::warn!("the last entries are not archived: the backup store did not respond in time");
        } else if let Some(failure) = archive.failure() {
            tracing::warn!("the last entries are not archived: {failure}");
        }
    }
}

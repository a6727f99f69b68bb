//! The schedule of backups: the leader makes them, and another voter drills them.
//!
//! Every node surveys the store regularly, and considers only its own cluster's backups. Backups may come faster than
//! drills end, so each drill takes the newest backup. Its result is recorded in the store, where all nodes read it.
//!
//! The leader also makes a backup whenever the log archive needs one: at its beginning, and after a gap. It retries a
//! failed backup, and replaces one whose drill has failed.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_raft::archive::ArchiveStatus;
use holdfast_raft::node::Node;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;

use super::client::StoreClient;
use super::drills::{self, DRILL_MAX};
use super::health::{Cause, Health};
use super::rollback::{GuardedStore, RollbackGuard};
use super::steps::{Step, Survey, Target};
use super::turns::{self, Silence};
use crate::backup::described;
use crate::backup::store::{TIMEOUT, now_ms};
use crate::data_dir::write_once;
use crate::failure::{Exit, Failure};

/// How long a node waits at most before it makes the cluster's first backup, if no log archive asks for it sooner.
const FIRST_WAIT: Duration = Duration::from_secs(600);
/// The longest time between two surveys of the store. A problem is to begin and to end within a minute.
const SURVEY_INTERVAL: Duration = Duration::from_secs(50);
/// The shortest time between a backup and one for the log archive. After a failure, it is the interval of surveys.
const GAP_BACKOFF: Duration = Duration::from_secs(10);
/// The interval at which the leader checks whether the log archive needs a backup.
const GAP_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The shortest timeout of a request to the store. It is the interval between backups, up to the store's default.
const TIMEOUT_MIN: Duration = Duration::from_secs(10);
/// Another cluster is treated as running for this long after its last backup, or for two intervals.
const OTHER_RUNS: Duration = Duration::from_secs(86_400);
/// The file in the data directory that names the store, once this node has seen a backup there.
const ESTABLISHED: &str = "backup-store";

/// The schedule of backups.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Schedule {
    pub to: String,
    pub interval: Duration,
    /// How many good backups are kept; `None`: all.
    pub keep: Option<usize>,
    /// The interval between two uploads to the log archive; `None`: there is no archive.
    pub archive_interval: Option<Duration>,
}

/// A request for a backup outside the schedule, which gets the result.
pub type Request = oneshot::Sender<Result<(), Failure>>;

struct Job {
    node: Node,
    schedule: Schedule,
    data: PathBuf,
    store: StoreClient,
    health: Health,
    archive: ArchiveStatus,
    status: Arc<holdfast_api::app::backup_status::BackupStatus>,
    guard: Arc<RollbackGuard>,
    /// When this node has last replaced a backup whose drill had failed.
    replaced: Option<Instant>,
    /// The log archive gets no backup before this time.
    gap_backoff_ends: Instant,
    started_ms: u64,
    /// The last survey that succeeded.
    survey: Survey,
    /// This node's last attempt at a backup.
    attempted: Option<Instant>,
    /// The drill in progress, if any. It ends with the backup's name and the result.
    drilling: JoinSet<(String, Result<bool, Failure>)>,
    /// The last backup that this node has drilled itself.
    drilled: Option<String>,
    silence: Silence,
}

/// Returns the store in which the node of this data directory has seen backups.
pub fn known_store(data: &Path) -> Option<String> {
    std::fs::read_to_string(data.join(ESTABLISHED)).ok()
}

pub fn target(node: &Node, schedule: &Schedule, data: &Path) -> Target {
    Target {
        place: schedule.to.clone(),
        cluster_id: format!("{:032x}", node.status().cluster_id),
        timeout: schedule.interval.clamp(TIMEOUT_MIN, TIMEOUT),
        is_established: known_store(data).is_some_and(|place| place == schedule.to),
    }
}

/// Makes or drills backups until it is dropped or the node is stopped. Drills restore into a directory below `data`.
pub async fn run(
    node: Node,
    (schedule, mut requests): (Schedule, mpsc::Receiver<Request>),
    data: PathBuf,
    GuardedStore { store, guard }: GuardedStore,
    health: Health,
    archive: ArchiveStatus,
    status: Arc<holdfast_api::app::backup_status::BackupStatus>,
) {
    drills::remove_scratch(&data);
    let interval = schedule.interval;
    let mut job = Job {
        node,
        schedule,
        data,
        store,
        health: health.clone(),
        archive,
        status,
        guard,
        replaced: None,
        gap_backoff_ends: Instant::now(),
        started_ms: now_ms(),
        survey: Survey::default(),
        attempted: None,
        drilling: JoinSet::new(),
        drilled: None,
        silence: Silence::from_now(),
    };
    loop {
        let drilled = tokio::select! {
            biased;
            Some(request) = requests.recv() => {
                let _ = request.send(job.back_up().await);
                None
            }
            Some(Ok(drilled)) = job.drilling.join_next() => Some(drilled),
            () = tokio::time::sleep(interval.min(SURVEY_INTERVAL)) => None,
            () = backup_needed(&job.archive, job.gap_backoff_ends) => None,
        };
        health.running(interval, job.advance(drilled)).await;
        if job.guard.has_stopped() {
            return health.stopped();
        }
    }
}

/// Resolves when the log archive needs a backup, but not before `earliest`.
async fn backup_needed(archive: &ArchiveStatus, earliest: Instant) {
    tokio::time::sleep(earliest.saturating_duration_since(Instant::now())).await;
    while !archive.needs_backup() {
        tokio::time::sleep(GAP_POLL_INTERVAL).await;
    }
}

impl Job {
    /// Does everything that is due at the store.
    async fn advance(&mut self, drilled: Option<(String, Result<bool, Failure>)>) {
        if self.guard.has_stopped() {
            return;
        }
        if let Some((backup, result)) = drilled {
            self.finish_drill(backup, result).await;
        }
        let mut is_readable = self.survey().await;
        if is_readable && let Err(failure) = self.archive.review(&self.store).await {
            tracing::warn!(%failure, "the log archive cannot be listed");
        }
        if is_readable && self.guard.check().await.is_err() && self.guard.has_stopped() {
            return;
        }
        let is_wanted = self.health.has_failed(Cause::Backup) || self.needs_replacement();
        let is_urgent = self.archive.needs_backup() || self.leads() && is_wanted;
        if self.is_backup_due() || is_urgent && Instant::now() >= self.gap_backoff_ends {
            // A failure is reported as a problem.
            let _ = self.back_up().await;
            is_readable = self.survey().await;
        } else if self.health.has_failed(Cause::Prune) {
            self.prune().await;
        }
        if is_readable {
            self.start_drill();
        }
    }

    /// Surveys the store and publishes the result. Returns whether it could be read.
    async fn survey(&mut self) -> bool {
        let recent_ms = now_ms().saturating_sub(OTHER_RUNS.max(self.schedule.interval * 2).as_millis() as u64);
        let step = Step::Survey { started_ms: self.started_ms, recent_ms };
        let survey = self.store.call::<Survey>(step).await;
        self.health.store(survey.as_ref().err());
        let Ok(survey) = survey else { return false };
        if let Some(written_ms) = survey.written_ms {
            metrics::gauge!("holdfast_backup_timestamp_seconds").set(written_ms as f64 / 1_000.0);
            self.status.observe(written_ms);
            self.establish().await;
            if self.attempted.is_some_and(|attempted| since(written_ms) < attempted.elapsed()) {
                self.health.backup_succeeded();
            }
        }
        // The next backup comes an interval later, and its drill may begin again on another node.
        show_drill(current_drill(&survey, (self.schedule.interval + DRILL_MAX) * 2));
        self.health.other_clusters(&self.schedule.to, &self.survey, &survey);
        self.health.drill(survey.failed_drill().filter(|_| self.leads()));
        self.silence.observe(survey.drill.as_ref().map(|drill| drill.backup.as_str()));
        self.survey = survey;
        true
    }

    /// Remembers, also across restarts, that the store has backups.
    async fn establish(&mut self) {
        if !self.store.establish() {
            return;
        }
        let (path, place) = (self.data.join(ESTABLISHED), self.schedule.to.clone());
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || write_once(&path, place.as_bytes())).await {
            tracing::warn!(%error, "after a restart, this node will not notice a missing backup directory");
        }
    }

    fn leads(&self) -> bool {
        let status = self.node.status();
        status.leader == Some(status.node_id)
    }

    /// Returns whether the newest backup has failed its drill. The state itself may be the cause, so only one backup
    /// is replaced in an interval.
    fn needs_replacement(&self) -> bool {
        self.survey.failed_drill().is_some_and(|failed| self.survey.newest.as_deref() == Some(failed))
            && self.replaced.is_none_or(|at| at.elapsed() >= self.schedule.interval)
    }

    /// Returns whether this node leads and the newest backup is old. So restarts and new leaders delay none.
    fn is_backup_due(&self) -> bool {
        let interval = self.schedule.interval;
        let is_old = match self.survey.written_ms {
            Some(written_ms) => since(written_ms) >= interval,
            // An early first backup shows whether the settings are right.
            None => since(self.started_ms) >= interval.min(FIRST_WAIT),
        };
        is_old && self.leads() && self.attempted.is_none_or(|at| at.elapsed() >= interval)
    }

    /// Makes a backup and removes old ones.
    async fn back_up(&mut self) -> Result<(), Failure> {
        let began = Instant::now();
        self.attempted = Some(began);
        let copied = self.copy().await;
        let backoff = if copied.is_ok() { GAP_BACKOFF } else { SURVEY_INTERVAL };
        self.gap_backoff_ends = Instant::now() + backoff.min(self.schedule.interval);
        let name = copied.inspect_err(|failure| self.health.backup_failed(failure))?;
        if self.survey.failed_drill().is_some() {
            // Without new entries, the backup has the name of the one that it replaces.
            (self.replaced, self.drilled) = (Some(began), None);
        }
        self.health.backup_succeeded();
        self.establish().await;
        metrics::gauge!("holdfast_backup_seconds").set(began.elapsed().as_secs_f64());
        tracing::info!(backup = %name, store = self.schedule.to, seconds = began.elapsed().as_secs(), "the state is backed up");
        self.prune().await;
        Ok(())
    }

    async fn prune(&self) {
        let Some(keep) = self.schedule.keep.filter(|_| self.leads()) else { return self.health.pruned(None) };
        self.health.pruned(self.store.call::<usize>(Step::Prune { keep }).await.err());
    }

    async fn copy(&mut self) -> Result<String, Failure> {
        self.guard.check().await?;
        // The snapshot's files stay for as long as this is held.
        let backup = self.node.backup().await.map_err(|error| Failure::failed(format!("no snapshot: {error}")))?;
        let (directory, manifest) = (self.data.join(backup.directory()), Box::new(described(&backup).await?));
        let position = manifest.position();
        self.store
            .call(Step::Copy { directory, manifest, repairs: self.survey.failed_drill().is_some() })
            .await
            .inspect(|_| self.archive.backed_up(position))
    }

    /// Starts a drill of the newest backup if it has had none, and it is this node's turn.
    fn start_drill(&mut self) {
        let is_its_turn = turns::before(&self.node.status())
            .is_some_and(|before| self.silence.duration() >= (self.schedule.interval + DRILL_MAX) * before);
        let Some(backup) = self.survey.newest.clone().filter(|_| is_its_turn && self.drilling.is_empty()) else {
            return;
        };
        let has_result = self.survey.drill.as_ref().is_some_and(|drill| drill.backup == backup);
        if has_result || self.drilled.as_ref() == Some(&backup) {
            return;
        }
        self.drilled = Some(backup.clone());
        let (node, from, data) = (self.node.clone(), self.schedule.to.clone(), self.data.clone());
        self.drilling.spawn(async move {
            let result = drills::run(&node, &from, &backup, &data).await;
            (backup, result)
        });
    }

    /// Records the result of a drill for all nodes.
    async fn finish_drill(&mut self, backup: String, result: Result<bool, Failure>) {
        match &result {
            // Another voter drills this backup.
            Ok(false) => self.drilled = None,
            Err(failure) if failure.exit != Exit::Failed => {
                tracing::warn!(%failure, backup, "the backup cannot be drilled here");
            }
            _ => {
                let step = Step::RecordDrill { backup: backup.clone(), holds: result.is_ok() };
                match self.store.call::<bool>(step).await {
                    Ok(true) => {}
                    // The leader has pruned this backup meanwhile, so the result says nothing.
                    Ok(false) => return,
                    Err(failure) => tracing::warn!(%failure, "the result of the drill is not recorded"),
                }
                match result {
                    Ok(_) => tracing::info!(backup, "the backup can be restored"),
                    Err(failure) => tracing::error!(%failure, backup, "the drill did not restore the backup"),
                }
            }
        }
    }
}

fn since(time_ms: u64) -> Duration {
    Duration::from_millis(now_ms().saturating_sub(time_ms))
}

/// Returns the result of the last drill. A good result that is older than `recent` is valid only for the newest backup,
/// because it proves nothing about later ones.
fn current_drill(survey: &Survey, recent: Duration) -> Option<bool> {
    let drill = survey.drill.as_ref()?;
    let is_recent = since(drill.time_ms) <= recent;
    (!drill.holds || is_recent || survey.newest.as_ref() == Some(&drill.backup)).then_some(drill.holds)
}

/// Shows the result of a drill. Without one it shows NaN, which is neither good nor bad for alerts.
fn show_drill(holds: Option<bool>) {
    metrics::gauge!("holdfast_backup_drill_holds").set(holds.map_or(f64::NAN, |holds| f64::from(u8::from(holds))));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::marks::DrillResult;

    #[test]
    fn an_old_good_drill_says_nothing_about_later_backups() {
        let current = |newest: &str, holds, recent_s| {
            let drill = Some(DrillResult { backup: "first".into(), holds, time_ms: now_ms() - 1_000_000 });
            current_drill(
                &Survey { newest: Some(newest.into()), drill, ..Survey::default() },
                Duration::from_secs(recent_s),
            )
        };
        assert_eq!(current_drill(&Survey::default(), Duration::MAX), None);
        assert_eq!((current("first", true, 1), current("first", false, 1)), (Some(true), Some(false)));
        assert_eq!((current("second", true, 1), current("second", false, 1)), (None, Some(false)));
        assert_eq!(current("second", true, 100_000), Some(true));
    }
}

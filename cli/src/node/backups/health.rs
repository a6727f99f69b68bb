//! The health of this node's scheduled backups and log archive. A problem is logged when it changes, and listed among
//! the node's problems while it lasts. `cluster status` and the metrics show that list.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use holdfast_raft::archive::{ArchiveStatus, Behind, FollowerCheck};
use holdfast_raft::node::{Node, ProblemKind};

use super::client::StoreClient;
use super::job::Schedule;
use super::steps::Survey;
use crate::backup::catalog::time;
use crate::failure::Failure;

/// The interval between two updates of the metric for a running backup.
const UPDATE_INTERVAL: Duration = Duration::from_secs(1);
/// The shortest interval between two warnings about one slow backup.
const REMINDER_INTERVAL: Duration = Duration::from_secs(60);
/// The log archive is a problem if it is behind by this much more than its interval.
const LAG_MAX: Duration = Duration::from_secs(10);
/// The interval at which a follower checks that its store gets the writes. It allows for one more, and for an election.
const FOLLOWER_INTERVAL: Duration = Duration::from_secs(10);
/// Without a log archive, a follower gives a backup that is due this long.
const BACKUP_MAX: Duration = Duration::from_secs(600);

/// The reasons why no backups are made, the most informative first, and why the store is behind.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    Store,
    Backup,
    Slow,
    Prune,
    Archive,
    Leader,
}

/// The health of one node's backups. Clones share it.
#[derive(Clone)]
pub struct Health {
    node: Node,
    causes: Arc<Mutex<BTreeMap<Cause, String>>>,
}

impl Health {
    pub fn new(node: Node) -> Health {
        Health { node, causes: Arc::default() }
    }

    /// Sets or clears a cause, and returns whether it has changed.
    fn set(&self, cause: Cause, message: Option<String>) -> bool {
        let mut causes = self.causes.lock().unwrap_or_else(PoisonError::into_inner);
        let before = match &message {
            Some(message) => causes.insert(cause, message.clone()),
            None => causes.remove(&cause),
        };
        let of_backups = causes.range(..Cause::Archive).next().map(|(_, message)| message);
        let reported =
            of_backups.into_iter().chain(causes.range(Cause::Archive..).map(|(_, message)| message)).cloned();
        let reported = reported.reduce(|first, next| format!("{first}; {next}"));
        let reported = reported.map(|it| {
            format!(
                "Buyers notice nothing yet, but the node's backups fail: {it}. Check the store with `holdfast doctor`."
            )
        });
        self.node.report_problem(ProblemKind::BackupsFail, reported);
        before != message
    }

    pub fn has_failed(&self, cause: Cause) -> bool {
        self.causes.lock().unwrap_or_else(PoisonError::into_inner).contains_key(&cause)
    }

    /// Ends the failures of a node that has stopped selling, and makes no more backups.
    pub fn stopped(&self) {
        for cause in [Cause::Store, Cause::Backup, Cause::Prune] {
            self.set(cause, None);
        }
    }

    /// Reports whether old backups could be removed.
    pub fn pruned(&self, failure: Option<Failure>) {
        let message = failure.map(|failure| format!("old backups stay, and with them erased personal data: {failure}"));
        if self.set(Cause::Prune, message.clone())
            && let Some(message) = message
        {
            tracing::warn!("{message}");
        }
    }

    /// Reports the backup whose drill was the last one, if that has failed.
    pub fn drill(&self, failed: Option<&str>) {
        let message = failed.map(|backup| format!(
            "Sales may be lost with this server, because a drill could not restore backup {backup}. The leader makes \
             a new one; if this lasts, `holdfast backup drill` names the cause."
        ));
        self.node.report_problem(ProblemKind::DrillFailed, message);
    }

    /// Reports whether the store can be read.
    pub fn store(&self, failure: Option<&Failure>) {
        if self.set(Cause::Store, failure.map(|failure| format!("it cannot read the backup store: {failure}"))) {
            match failure {
                Some(failure) => tracing::warn!(%failure, "the backup store cannot be read"),
                None => tracing::info!("the backup store can be read again"),
            }
        }
    }

    pub fn backup_failed(&self, failure: &Failure) {
        metrics::counter!("holdfast_backups_failed_total").increment(1);
        tracing::error!(%failure, "the scheduled backup failed");
        self.set(Cause::Backup, Some(format!("its last backup failed: {failure}")));
    }

    /// Reports that this node or another has made a backup since the last failure.
    pub fn backup_succeeded(&self) {
        self.set(Cause::Backup, None);
    }

    /// Reports the other running clusters that use the store, if they differ from those `before`.
    pub fn other_clusters(&self, place: &str, before: &Survey, survey: &Survey) {
        metrics::gauge!("holdfast_backup_other_clusters").set(survey.others.len() as f64);
        let message = sharing(place, survey);
        if message == sharing(place, before) {
            return;
        }
        match &message {
            Some(message) => tracing::error!("{message}"),
            None => tracing::info!("no other cluster backs up to {place} any more"),
        }
        self.node.report_problem(ProblemKind::BackupStoreShared, message);
    }

    /// Keeps the metric of the archive's lag current, and reports a lag that its `interval` does not explain.
    pub async fn watch_archive(self, archive: ArchiveStatus, interval: Duration) {
        let mut was_behind = false;
        loop {
            let lag = archive.lag();
            metrics::gauge!("holdfast_archive_lag_seconds").set(lag.as_secs_f64());
            let message = (lag > interval + LAG_MAX && self.node.readiness().storage).then(|| {
                let cause = match archive.failure() {
                    Some(_) if self.has_failed(Cause::Store) => "it waits for the store".into(),
                    Some(failure) => failure,
                    None if archive.needs_backup() => "it waits for the backup that it continues".into(),
                    None => "the store is slow".into(),
                };
                format!("its log archive is {} s behind, and a restore would lose that much: {cause}", lag.as_secs())
            });
            match (was_behind, &message) {
                (false, Some(message)) => tracing::warn!("{message}"),
                (true, None) => tracing::info!("the log archive is no longer behind on this node"),
                _ => {}
            }
            was_behind = message.is_some();
            self.set(Cause::Archive, message);
            tokio::time::sleep(UPDATE_INTERVAL).await;
        }
    }

    /// Reports a store that does not get the cluster's writes while this node follows.
    pub async fn watch_as_follower(self, store: StoreClient, schedule: Schedule) {
        let interval = schedule.archive_interval.unwrap_or(schedule.interval * 2 + BACKUP_MAX);
        let mut check = FollowerCheck::new(self.node.clone(), interval + LAG_MAX + FOLLOWER_INTERVAL);
        loop {
            // The survey reports a store that cannot be read.
            let message = check.run(&store).await.ok().flatten().map(|behind| lacking(&schedule.to, behind));
            if let Some(message) = message.as_ref().filter(|_| !self.has_failed(Cause::Leader)) {
                tracing::warn!("{message}");
            }
            self.set(Cause::Leader, message);
            tokio::time::sleep(FOLLOWER_INTERVAL).await;
        }
    }

    /// Runs `work` as the running backup, and warns while it takes longer than the `interval` between two.
    pub async fn running(&self, interval: Duration, work: impl Future<Output = ()>) {
        let (began, mut warn_after) = (Instant::now(), interval);
        let mut work = std::pin::pin!(work);
        while tokio::time::timeout(UPDATE_INTERVAL, &mut work).await.is_err() {
            let elapsed = began.elapsed();
            metrics::gauge!("holdfast_backup_running_seconds").set(elapsed.as_secs_f64());
            let slow =
                format!("a backup has been running for {} s, and one is due every {interval:?}", elapsed.as_secs());
            if elapsed > warn_after {
                tracing::warn!("{slow}");
                warn_after += interval.max(REMINDER_INTERVAL);
            }
            self.set(Cause::Slow, (elapsed > interval).then_some(slow));
        }
        metrics::gauge!("holdfast_backup_running_seconds").set(0.0);
        self.set(Cause::Slow, None);
    }
}

/// Describes a follower's store that is behind, and the leader's setting that causes it.
fn lacking(place: &str, Behind { lag, leader, leader_has_store }: Behind) -> String {
    let cause = match leader_has_store {
        Some(false) => "has no --backup-to",
        Some(true) => "cannot write there, or its --backup-to is another store, as a local directory is",
        None => "cannot write there, or its --backup-to is missing or another store",
    };
    format!("{place} lacks the sales of at least {} s, because the leader, node {leader}, {cause}", lag.as_secs())
}

/// Describes the other running clusters in the store, if there are any.
fn sharing(place: &str, survey: &Survey) -> Option<String> {
    let forget = |cluster| format!("`holdfast backup prune --from {place} --cluster {cluster} --keep 0`");
    if let Some((parent, since_ms)) = &survey.running_parent {
        return Some(format!(
            "Tickets may be sold twice, because this shop was restored from cluster {parent}, which has written \
             since. Its sales from {} on are missing here. Stop the old server, and run `holdfast payments \
             reconcile`. Once you need its backups no more, run {}.",
            time(*since_ms),
            forget(parent)
        ));
    }
    if let Some(child) = &survey.running_child {
        return Some(format!(
            "Tickets may be sold twice, because this shop was restored elsewhere, and another cluster backs up to \
             {place}: {child}. If the shop has moved, stop this server. Otherwise stop that one, and run {}.",
            forget(child)
        ));
    }
    let others = survey.others.join(", ");
    (!others.is_empty()).then(|| format!("another cluster backs up to {place}: {others}; give each its own store"))
}

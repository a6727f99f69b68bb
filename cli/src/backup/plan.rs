//! What a restore or a drill is to restore: a backup, and how much of the log archive after it.

use holdfast_events::wire::time::{parse_rfc3339, rfc3339};
use holdfast_raft::archive::{ArchiveStore, Break, Position, Reach, Until};

use super::archive::Archive;
use super::catalog::{self, Catalog};
use super::manifest::Manifest;
use super::store::{Store, now_ms};
use crate::failure::{ErrorCode, Exit, Failure};
use crate::versions;

/// The operator's choice.
#[derive(Debug, Clone, Copy, Default)]
pub struct Wanted<'a> {
    pub backup: Option<&'a str>,
    pub cluster: Option<&'a str>,
    pub until: Option<Until>,
}

pub struct Plan {
    /// The name of the backup.
    pub name: String,
    pub manifest: Manifest,
    /// `None`: exactly the backup.
    pub until: Option<Until>,
    pub catalog: Catalog,
}

/// Parses the value of `--until`.
pub fn parse_until(text: &str) -> Result<Until, String> {
    let text = text.trim();
    let time = || parse_rfc3339(text).map(Until::Time);
    let until = if text.eq_ignore_ascii_case("end") { Some(Until::End) } else { text.parse().ok().map(Until::Index) };
    until.or_else(time).ok_or_else(|| {
        "expected a time with seconds and a zone, such as 2027-03-01T19:30:00Z or 2027-03-01T20:30:00+01:00; \
         a log index in decimal digits; or `end`"
            .into()
    })
}

/// Describes a position with its exact time, so that either number can be given to `--until`.
pub fn describe(position: Position) -> String {
    format!("{} (log entry {})", rfc3339(position.time_ms).as_str(), position.index)
}

impl Plan {
    /// Chooses the backup.
    pub async fn make(store: &Store, wanted: Wanted<'_>) -> Result<Plan, Failure> {
        let catalog = Catalog::read(store).await?;
        let name = match wanted.backup {
            Some(name) => name.to_string(),
            None => choose_backup(store, &catalog, wanted).await?,
        };
        let (name, manifest) = catalog::select(store, Some(&name), None).await?;
        manifest.check_version(versions::known())?;
        let until = wanted.until.or(wanted.backup.is_none().then_some(Until::End));
        if until.is_some_and(|until| !until.includes(manifest.position())) {
            return Err(Failure::usage(format!(
                "--until: backup {name} is later, of {}",
                describe(manifest.position())
            )));
        }
        if let Some(Until::Time(time_ms)) = until
            && time_ms > now_ms()
        {
            tracing::warn!("--until is in the future, so nothing is left out. A time that ends with Z is in UTC");
        }
        Ok(Plan { name, manifest, until, catalog })
    }

    /// Fails if the names of the segments already show that the target cannot be reached.
    pub async fn check_reach(&self, store: &Store) -> Result<(), Failure> {
        let Some(until) = self.until else { return Ok(()) };
        let archive = self.archive(store);
        let reach = Reach::in_store(&archive, self.manifest.position()).await?;
        match reach.break_before(until, archive.newest_backup().await?) {
            Some(cause) => Err(self.incomplete(store, reach.end, &cause)),
            None => Ok(()),
        }
    }

    /// Returns the backup's cluster as the catalog names it.
    pub fn cluster(&self) -> &str {
        self.catalog.owner(&self.name).unwrap_or(&self.manifest.cluster_id)
    }

    pub fn archive<'a>(&'a self, store: &'a Store) -> Archive<'a> {
        Archive { store, catalog: &self.catalog, cluster: self.cluster() }
    }

    /// Returns the failure of a replay that cannot get beyond `reached`.
    pub fn incomplete(&self, store: &Store, reached: Position, cause: &Break) -> Failure {
        let exit = if *cause == Break::Ends { Exit::CannotStart } else { Exit::Damaged };
        let (place, cluster_id, name) = (store.name(), &self.manifest.cluster_id, &self.name);
        let message = format!(
            "{place}/archive/{cluster_id}: {cause}. Backup {name} can be restored up to {}. To accept the loss of \
             everything after that, run this again with --until {}",
            describe(reached),
            reached.index,
        );
        Failure::new(exit, message)
    }
}

/// Returns the name of the newest backup that is not beyond the target.
async fn choose_backup(store: &Store, catalog: &Catalog, wanted: Wanted<'_>) -> Result<String, Failure> {
    let newest = catalog.newest(store, wanted.cluster)?;
    let Some(cluster) = newest.owner.as_deref() else { return Ok(newest.name.clone()) };
    if wanted.cluster.is_none() {
        check_ancestors_ended(store, catalog, cluster).await?;
    }
    let Some(until) = wanted.until.filter(|until| *until != Until::End) else { return Ok(newest.name.clone()) };
    let is_before = |entry: &&catalog::Entry| entry.summary.as_ref().is_ok_and(|it| until.includes(it.position()));
    let entry = catalog.of(cluster).rfind(is_before).ok_or_else(|| {
        let oldest = catalog.summaries(cluster).next().map(|summary| describe(summary.position()));
        let oldest = oldest.map(|oldest| format!(": the oldest is of {oldest}")).unwrap_or_default();
        let mut message = format!("--until: cluster {cluster} has no backup from before that{oldest}");
        if let Some(origin) = catalog.superseded_ancestors(cluster).first() {
            message += &format!(". It was restored from another one: try --cluster {}", origin.parent.cluster_id);
        }
        Failure::cannot_start(message)
    })?;
    Ok(entry.name.clone())
}

/// Fails if a cluster that `cluster` was restored from has archived writes since, and was not taken over. Then
/// `cluster` may be a rehearsal, although the other one has not made its next backup yet.
async fn check_ancestors_ended(store: &Store, catalog: &Catalog, cluster: &str) -> Result<(), Failure> {
    for origin in catalog.superseded_ancestors(cluster) {
        let parent = &origin.parent.cluster_id;
        if !catalog.is_taken_over(parent) && catalog.has_parent_written(store, origin, 0).await? {
            let message = format!(
                "{}: cluster {cluster} was restored from cluster {parent}, which has archived writes since; choose one \
                 with --cluster",
                store.name()
            );
            return Err(Failure::coded(Exit::Usage, ErrorCode::OtherCluster, message));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, SystemTime};

    use super::*;
    use crate::backup::create;
    use crate::backup::fixtures::{A, B, date, empty_store, manifest, put, put_segment, restore};
    use crate::backup::source::Source;

    async fn planned(store: &Store, backup: Option<&str>, until: Option<Until>) -> Result<String, Failure> {
        let plan = Plan::make(store, Wanted { backup, cluster: None, until }).await?;
        plan.check_reach(store).await.map(|()| plan.name)
    }

    #[test]
    fn until_takes_a_time_an_index_or_the_end() {
        for time in ["1970-01-01T00:00:01.5Z", "1970-01-01 01:00:01.500+01:00", " 1970-01-01t00:00:01.500z "] {
            assert_eq!(parse_until(time), Ok(Until::Time(1_500)), "{time}");
        }
        assert_eq!((parse_until("4711"), parse_until("END")), (Ok(Until::Index(4_711)), Ok(Until::End)));
        for wrong in ["", "19:30", "2027-03-01", "2027-03-01T19:30:00", "-1", "00000000007b"] {
            assert!(parse_until(wrong).is_err_and(|error| error.contains("zone")), "{wrong}");
        }
    }

    #[tokio::test]
    async fn the_newest_backup_before_the_target_is_chosen() {
        let (_dir, store) = empty_store().await;
        let (first, second) = (put(&store, A, 0, 10, &[]).await, put(&store, A, 0, 50, &[]).await);
        for (first, last) in [(8, 20), (31, 60)] {
            put_segment(&store, A, first, last).await;
        }
        assert_eq!(planned(&store, None, None).await, Ok(second.clone()));
        assert_eq!(planned(&store, None, Some(Until::Time(55))).await, Ok(second.clone()));
        assert_eq!(planned(&store, None, Some(Until::Index(20))).await, Ok(first.clone()));
        assert_eq!(planned(&store, Some(&first), None).await, Ok(first.clone()), "it needs no archive");

        for (backup, until) in [(None, Until::Time(40)), (Some(first.as_str()), Until::End)] {
            let gap = planned(&store, backup, Some(until)).await.unwrap_err();
            let parts = ["entries 21 to 30", "1970-01-01T00:00:00.020Z", "--until 20"];
            assert!(gap.exit == Exit::Damaged && parts.iter().all(|part| gap.message.contains(part)), "{gap}");
        }
        let exit = async |backup, index| planned(&store, backup, Some(Until::Index(index))).await.unwrap_err().exit;
        assert_eq!((exit(None, 9).await, exit(None, 61).await), (Exit::CannotStart, Exit::CannotStart));
        assert_eq!(exit(Some(&second), 20).await, Exit::Usage);
    }

    #[tokio::test]
    async fn a_cluster_that_still_archives_is_not_superseded_by_a_rehearsal() {
        let (dir, store) = empty_store().await;
        put(&store, A, 0, 10, &[]).await;
        put_segment(&store, A, 11, 20).await;
        let rehearsal = put(&store, B, restore(&store, A, B).await, 21, &[]).await;
        assert_eq!(planned(&store, None, None).await, Ok(rehearsal));
        date(&dir.path().join("archive").join(A), SystemTime::now() + Duration::from_secs(60));
        assert_eq!(planned(&store, None, None).await.unwrap_err().code, ErrorCode::OtherCluster);
        date(&dir.path().join("backups"), SystemTime::now() + Duration::from_secs(120));
        assert_eq!(
            planned(&store, None, None).await.unwrap_err().code,
            ErrorCode::OtherCluster,
            "a later backup hides nothing"
        );
    }

    #[tokio::test]
    async fn an_empty_cluster_with_the_old_id_does_not_own_the_old_segments() {
        let (dir, store) = empty_store().await;
        put(&store, A, 0, 5, &[]).await;
        put_segment(&store, A, 6, 100).await;
        let manifest = Manifest { ledger_ms: 2_000, ..manifest(A, 0, 7, &[]) }.sealed();
        create::copy(&Source::Local { directory: dir.path().into(), manifest }, &store).await.unwrap();
        for (cluster, segments) in [(A.to_string(), 0), (format!("{A}-before-2000"), 1)] {
            let plan = Plan::make(&store, Wanted { cluster: Some(&cluster), ..Wanted::default() }).await.unwrap();
            assert_eq!(plan.archive(&store).list(0).await.unwrap().len(), segments, "{cluster}");
        }
    }
}
